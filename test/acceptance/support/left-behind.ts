/**
 * Finds what a run leaves behind on the machine, by listing the host's resources before and after it. The firewall
 * rules of faults live in the nodes' network namespaces, so leaked rules show up as a leaked interface or mount. This
 * needs root, nftables, iptables and iproute2. If a resource cannot be listed, the case fails.
 */
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { setTimeout as later } from 'node:timers/promises'

/** This environment variable marks the command, and thereby every process that the command starts on the host. */
const MARK = 'ORDEAL_ACCEPTANCE'
/**
 * After a run, the host's resources are listed again for up to this long while leftovers remain. The container engine
 * deletes the last network interface some time after it has confirmed the removal.
 */
const SETTLE_MS = 15_000
/** At most this many leftovers of one kind are listed by name. */
const SHOWN_MAX = 10
/** The engine runs one of these processes for each container or published port. */
const ENGINE_PARTS = /^(containerd-shim|docker-proxy|runc)/

/**
 * Each function lists the host's resources of one kind, one line per resource, without counters that change by
 * themselves.
 */
const LISTED = {
  containers: () => lines('docker', ['ps', '--all', '--format', '{{.ID}} {{.Names}}']),
  networks: () => lines('docker', ['network', 'ls', '--format', '{{.ID}} {{.Name}}']),
  volumes: () => lines('docker', ['volume', 'ls', '--format', '{{.Name}}']),
  nft: () => rules('nft', ['--stateless', 'list', 'ruleset']),
  // iptables-save covers all tables: raw, mangle, nat and filter.
  iptables: () => rules('iptables-save', []),
  ip6tables: () => rules('ip6tables-save', []),
  qdiscs: () => lines('tc', ['qdisc', 'show']),
  interfaces: () => lines('ip', ['-brief', 'link']).map((line) => line.split(/[ @]/)[0]),
  mounts: () => lines('cut', ['-d', ' ', '-f', '5', '/proc/self/mountinfo']),
}

/**
 * Runs the action between two listings. The action receives environment variables that it must pass to the processes
 * that it starts. Returns the action's `answer` and, by kind, the number of resources before, the resources `left`
 * behind, and the number that are `gone` because other work on the machine ended.
 */
export async function withListings(action) {
  const mark = `${process.pid}-${Date.now()}`
  const before = listing(mark)
  const answer = await action({ [MARK]: mark })
  const end = Date.now() + SETTLE_MS
  let difference = differenceOf(before, listing(mark))
  while (Object.keys(difference.left).length > 0 && Date.now() < end) {
    await later(500)
    difference = differenceOf(before, listing(mark))
  }
  const { left, gone } = difference
  return { answer, listed: byKind(before, counted), left: byKind(left, shortened), gone: byKind(gone, counted) }
}

const byKind = (listing, of) => Object.fromEntries(Object.entries(listing).map(([kind, things]) => [kind, of(things)]))
const counted = (things) => things.length
const shortened = (things) =>
  things.length <= SHOWN_MAX ? things : [...things.slice(0, SHOWN_MAX), `and ${things.length - SHOWN_MAX}`]

/**
 * Returns, by kind, the lines that are new in `after` and those that are gone from `before`. Duplicate lines are
 * counted separately.
 */
export function differenceOf(before, after) {
  const more = (these, than) =>
    Object.fromEntries(
      Object.entries(these)
        .map(([kind, things]) => [kind, without(things, than[kind])])
        .filter(([, things]) => things.length > 0),
    )
  return { left: more(after, before), gone: more(before, after) }
}

function without(things, known) {
  const rest = new Map()
  for (const thing of known) rest.set(thing, (rest.get(thing) ?? 0) + 1)
  return things.filter((thing) => {
    const times = rest.get(thing) ?? 0
    rest.set(thing, times - 1)
    return times < 1
  })
}

function listing(mark) {
  const things = Object.entries(LISTED).map(([kind, list]) => [kind, list()])
  return { ...Object.fromEntries(things), processes: processesOf(mark) }
}

function lines(command, args) {
  const text = execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] })
  return text.split('\n').filter((line) => line !== '')
}

/**
 * Lists firewall rules without comments and without the counters of iptables, such as `[12:345]` in `:INPUT ACCEPT
 * [12:345]`.
 */
function rules(command, args) {
  return lines(command, args)
    .filter((line) => !line.startsWith('#'))
    .map((line) => line.replace(/ \[\d+:\d+\]$/, ''))
}

/**
 * Returns 'PID COMMAND' for each process that carries the mark, runs in a container, or is an engine process that
 * serves a container.
 */
function processesOf(mark) {
  const own = readlinkSync('/proc/self/ns/pid')
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const read = (file) => readFileSync(`/proc/${pid}/${file}`, 'utf8')
        const isOfRun =
          read('environ').split('\0').includes(`${MARK}=${mark}`) ||
          readlinkSync(`/proc/${pid}/ns/pid`) !== own ||
          ENGINE_PARTS.test(read('comm'))
        return isOfRun ? [`${pid} ${read('cmdline').replaceAll('\0', ' ').trim().slice(0, 120)}`] : []
      } catch {
        return [] // The process ended while it was being read.
      }
    })
}
