/**
 * Generates the tc commands that limit the bandwidth of directed links, and parses tc's output. The sender gets one HTB
 * class per limited peer, and all other traffic bypasses the classes. Jepsen limits whole nodes with netem, but HTB and
 * u32 also exist in kernels without netem.
 */
import { EnvironmentError } from '../../../core/errors.ts'
import { CUT_PROBE_PORT, QUALITY_PROBE_PORT } from '../probe-ports.ts'

/** The only network interface of a node's container, apart from lo. */
const DEVICE = 'eth0'
/** A limited link queues 400 ms of traffic, as in Jepsen's tc command, but always has room for a few packets. */
const QUEUE_SECONDS = 0.4
const QUEUE_BYTES_MIN = 32_000
/**
 * The burst size is two full packets, or 5 ms of traffic on a fast link, since timers are no finer than that under
 * load.
 */
const BURST_BYTES_MIN = 3_200
const BURST_SECONDS = 0.005

export type Limit = { readonly address: string; readonly bitsPerSecond: number }

/**
 * Returns the input for `tc -batch` that sets these limits on an interface without a qdisc. It is empty if there are no
 * limits.
 */
export function rateBatch(limits: readonly Limit[]): string {
  if (limits.length === 0) return ''
  const past = [CUT_PROBE_PORT, QUALITY_PROBE_PORT].map(
    (port) =>
      `filter add dev ${DEVICE} parent 1: protocol ip prio 1 u32 match ip protocol 17 0xff match ip dport ${port} 0xffff flowid 1:0`,
  )
  const classes = limits.flatMap(({ address, bitsPerSecond }, i) => {
    const id = `1:${(i + 1).toString(16)}`
    const bytesPerSecond = bitsPerSecond / 8
    const burst = Math.round(Math.max(BURST_BYTES_MIN, bytesPerSecond * BURST_SECONDS))
    const queue = Math.round(Math.max(QUEUE_BYTES_MIN, bytesPerSecond * QUEUE_SECONDS))
    return [
      `class add dev ${DEVICE} parent 1: classid ${id} htb rate ${bitsPerSecond}bit burst ${burst} cburst ${burst}`,
      `qdisc add dev ${DEVICE} parent ${id} bfifo limit ${queue}`,
      `filter add dev ${DEVICE} parent 1: protocol ip prio 2 u32 match ip dst ${address}/32 flowid ${id}`,
    ]
  })
  return [`qdisc add dev ${DEVICE} root handle 1: htb default 0`, ...past, ...classes, ''].join('\n')
}

/** Returns the command that replaces all of a node's limits with those of the batch. */
export function rateCommand(batch: string): readonly string[] {
  const script = `tc qdisc del dev ${DEVICE} root 2>/dev/null; [ -z "$1" ] || printf %s "$1" | tc -batch -`
  return ['bash', '-c', script, 'rate', batch]
}

export const LIST_CLASSES: readonly string[] = ['tc', '-j', '-s', 'class', 'show', 'dev', DEVICE]

/** An active bandwidth limit. `heldBack` is a count that grows whenever the limit delays or drops a packet. */
export type LimitClass = { readonly bitsPerSecond: number; readonly heldBack: number }

type ListedClass = {
  readonly class: string
  readonly rate: number
  readonly stats?: { readonly overlimits: number; readonly drops: number; readonly backlog: number }
}

/**
 * Parses the output of `tc -j -s class show` into the active limits, in batch order. The backlog is counted too,
 * because kernels before 5.12 do not count a class's `overlimits`.
 */
export function parseClasses(text: string): readonly LimitClass[] {
  if (text.trim() === '') return []
  try {
    const classes = JSON.parse(text) as readonly ListedClass[]
    return classes
      .filter((each) => each.class === 'htb')
      .map(({ rate, stats }) => ({
        bitsPerSecond: rate * 8,
        heldBack: (stats?.overlimits ?? 0) + (stats?.drops ?? 0) + (stats?.backlog ?? 0),
      }))
  } catch (cause) {
    throw new EnvironmentError('RATE_FAILED', `tc printed what is not its JSON: ${text.slice(0, 200)}`, { cause })
  }
}
