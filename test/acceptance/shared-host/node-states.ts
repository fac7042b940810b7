/**
 * Samples the state of a run's nodes from outside, through the engine and the kernel, to see what faults have changed.
 */
import { spawnSync } from 'node:child_process'

const STATE =
  '{{.State.Running}} {{.State.Paused}} {{.State.StartedAt}} {{.HostConfig.CpuQuota}} {{.HostConfig.NanoCpus}}'
/** This command lists a node's firewall rules and queues. It omits packet counters, which change without any fault. */
const NETWORK = `nft --stateless list ruleset; iptables-save | grep -v '^[#:]'; tc qdisc show; tc class show dev eth0 | cut -d ' ' -f 1-12`

/**
 * Returns the container names of the three nodes that the ordeal process with this pid runs, or an empty list while it
 * has no network.
 */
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

/**
 * Returns true if the fault could change this part (`server` or `network`) of the node. A network fault may add rules
 * at any node.
 */
export function mayChange({ type, nodes }, node, part) {
  if (OF_SERVERS.includes(type)) return part === 'server' && nodes.includes(node)
  return part === 'network' && !/clock|^wall-/.test(type)
}

/** A fault may take effect this much earlier or later than its run's record says. */
const MARGIN_MS = 1_500

/**
 * Looks for changes of a node that its own run does not explain. It considers each pair of consecutive samples during
 * which the run had no fault. `quiet` counts these pairs, `duringOtherFault` counts those in which a fault of the other
 * run began or ended, and `changed` lists those whose states differ.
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

/** Returns the wall-clock times at which each fault of a run was planned and healed. */
function timesOf({ zeroAt, durationNs, faults }) {
  const at = (timeNs) => Date.parse(zeroAt) + timeNs / 1e6
  return faults.map(({ phases }) => ({ fromMs: at(phases.planned), toMs: at(phases.healed ?? durationNs) }))
}
