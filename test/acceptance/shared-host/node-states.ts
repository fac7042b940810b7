/** What faults change about the nodes of a run, listed from outside by the engine and by the kernel. */
import { spawnSync } from 'node:child_process'

const STATE =
  '{{.State.Running}} {{.State.Paused}} {{.State.StartedAt}} {{.HostConfig.CpuQuota}} {{.HostConfig.NanoCpus}}'
/** Without counters. */
const NETWORK = `nft --stateless list ruleset; iptables-save | grep -v '^[#:]'; tc qdisc show; tc class show dev eth0 | cut -d ' ' -f 1-12`

/** Names of the containers of a run that has output so much on stderr. */
export function nodesOf(pid) {
  const network = stdoutOf('docker', ['network', 'ls', '--filter', `label=ordeal.pid=${pid}`, '--format', '{{.Name}}'])
  return network === '' ? [] : ['n1', 'n2', 'n3'].map((node) => `${network}-${node}`)
}

export function stateOf(node) {
  const server = stdoutOf('docker', ['inspect', '--format', STATE, node])
  const pid = stdoutOf('docker', ['inspect', '--format', '{{.State.Pid}}', `${node}-net`])
  return {
    node,
    server,
    network: /^[1-9]/.test(pid) ? stdoutOf('nsenter', ['-t', pid, '-n', 'sh', '-c', NETWORK]) : 'none',
  }
}

function stdoutOf(command, args) {
  return spawnSync(command, args, { encoding: 'utf8' }).stdout.trim()
}

const OF_SERVERS = ['kill', 'pause', 'restart-storm', 'rolling-restart', 'cpu']

/** Whether this fault could change the `server` or the `network` of the node. Cuts are rules at all nodes that they concern. */
export function mayChange({ type, nodes }, node, part) {
  if (OF_SERVERS.includes(type)) return part === 'server' && nodes.includes(node)
  return part === 'network' && !/clock|^wall-/.test(type)
}

/** Between a step and when its run says it was done. */
const MARGIN_MS = 1_500

/**
 * Listings of a run's nodes in their order, two by two, of which the first began and the second ended while the run itself
 * changed nothing, by its record: how many pairs there were (`quiet`), between how many of them a fault of the `other` run began
 * or ended (`duringOtherFault`), and where the nodes were not the same (`changed`).
 */
export function changesWithoutCause(record, other, listings) {
  const zeroMs = Date.parse(record.zeroAt)
  const endMs = zeroMs + record.durationNs / 1e6
  const own = timesOf(record)
  const others = timesOf(other).flatMap(({ fromMs, toMs }) => [fromMs, toMs])
  const result = { quiet: 0, duringOtherFault: 0, changed: [] }
  for (const [i, after] of listings.entries()) {
    const before = listings[i - 1]
    if (before === undefined || before.fromMs < zeroMs || after.toMs > endMs) continue
    if (own.some(({ fromMs, toMs }) => fromMs - MARGIN_MS < after.toMs && toMs + MARGIN_MS > before.fromMs)) continue
    result.quiet += 1
    if (others.some((timeMs) => timeMs > before.toMs && timeMs < after.fromMs)) result.duringOtherFault += 1
    if (before.state !== after.state)
      result.changed.push({ atMs: after.toMs - zeroMs, before: before.state, after: after.state })
  }
  return result
}

/** When each fault of a run was begun and when it was healed, by the wall clock. */
function timesOf({ zeroAt, durationNs, faults }) {
  const at = (timeNs) => Date.parse(zeroAt) + timeNs / 1e6
  return faults.map(({ phases }) => ({ fromMs: at(phases.planned), toMs: at(phases.healed ?? durationNs) }))
}
