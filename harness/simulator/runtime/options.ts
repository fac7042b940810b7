/**
 * Defines all parameters of the simulator, modelled on TigerBeetle's packet simulator. Together with the seed and the
 * system's settings, they fix a run bit for bit.
 */
import type { Settings } from '../../contracts/options.ts'
import { refuseUnknown } from '../../core/nearest.ts'
import { checkLatency, type Latency } from './latency.ts'
import type { SimObserver } from './observer.ts'

export type SimNetworkOptions = Latency & {
  /**
   * The delivery order on a directed link:
   * - `fifo`: messages arrive in the order sent, as on TCP, so a late message holds up those behind it.
   * - `any`: each message arrives after its own latency, as datagrams do.
   */
  readonly order: 'fifo' | 'any'
  /** The links that have their own latency, by names such as 'n1->n3', for simulating distant nodes. */
  readonly far: { readonly [link: string]: Latency }
}

/**
 * The latency of a disk sync. A node's syncs run concurrently, but finish in the order in which they were requested.
 */
export type SimDiskOptions = Latency & {
  /** The size of the unit that the disk writes atomically. By default it is drawn from 512 B to 4 KiB. */
  readonly sectorBytes?: number
}

export type ClockOptions = {
  /** Each node's monotonic clock starts at a random value up to this maximum. */
  readonly offsetUsMax: number
}

export type SimOptions = {
  /** The number of nodes. They are named n1, n2 and so on. */
  readonly nodes: number
  /** Every setting of the system, with defaults filled in. */
  readonly settings: Settings
  /** The integer seed that determines all of the simulator's random choices. */
  readonly seed: number
  /** The links between nodes. By default they are FIFO, with a latency of at least 200 us and 600 us on average. */
  readonly network?: Partial<SimNetworkOptions>
  /**
   * The one-way latency between a client and its node, which partitions never cut. The default is at least 100 us and
   * 300 us on average.
   */
  readonly clients?: Partial<Latency>
  /** The nodes' disks. By default a sync takes at least 100 us and 500 us on average. */
  readonly disk?: Partial<SimDiskOptions>
  /** The nodes' monotonic clocks. By default they start with offsets of up to 1000 s. */
  readonly clocks?: Partial<ClockOptions>
  /** The delay after which a simulated supervisor restarts a process that exited by itself. The default is 1 s. */
  readonly restartAfterExitUs?: number | 'never'
  /**
   * If true (the default), the Raft messages between nodes are recorded. The cluster's `messages` can then search them,
   * and the Raft checkers receive them.
   */
  readonly keepTrace?: boolean
  /** An observer that is notified of every simulator event, in order. */
  readonly observe?: SimObserver
  /** The most events that may be queued at once. The default is 4 000 000. */
  readonly eventQueueMax?: number
}

const OPTIONS: { readonly [name in keyof SimOptions]-?: 1 } = {
  nodes: 1,
  settings: 1,
  seed: 1,
  network: 1,
  clients: 1,
  disk: 1,
  clocks: 1,
  restartAfterExitUs: 1,
  keepTrace: 1,
  observe: 1,
  eventQueueMax: 1,
}

/** Throws UsageError UNKNOWN_OPTION for an unknown simulator option, including those in nested groups. */
export function refuseUnknownKnobs(options: SimOptions): void {
  refuseUnknown('a simulated cluster', options, OPTIONS)
  const { network = {}, clients = {}, disk = {}, clocks = {} } = options
  const latency = { latencyUsMin: 1, latencyUsMean: 1 } as const
  refuseUnknown("a simulated cluster's network", network, { ...latency, order: 1, far: 1 })
  refuseUnknown("a simulated cluster's clients", clients, latency)
  refuseUnknown("a simulated cluster's disk", disk, { ...latency, sectorBytes: 1 })
  refuseUnknown("a simulated cluster's clocks", clocks, { offsetUsMax: 1 })
}

const NETWORK_DEFAULTS: SimNetworkOptions = { latencyUsMin: 200, latencyUsMean: 600, order: 'fifo', far: {} }
const CLIENT_DEFAULTS: Latency = { latencyUsMin: 100, latencyUsMean: 300 }
const DISK_DEFAULTS: SimDiskOptions = { latencyUsMin: 100, latencyUsMean: 500 }
const CLOCK_DEFAULTS: ClockOptions = { offsetUsMax: 1_000_000_000 }
export const RESTART_AFTER_EXIT_US = 1_000_000

export function networkOptions(given: Partial<SimNetworkOptions> = {}): SimNetworkOptions {
  const options = { ...NETWORK_DEFAULTS, ...given }
  checkLatency('network', options)
  for (const [link, latency] of Object.entries(options.far)) checkLatency(link, latency)
  return options
}

export function clientOptions(given: Partial<Latency> = {}): Latency {
  const options = { ...CLIENT_DEFAULTS, ...given }
  checkLatency('clients', options)
  return options
}

export function diskOptions(given: Partial<SimDiskOptions> = {}): SimDiskOptions {
  const options = { ...DISK_DEFAULTS, ...given }
  checkLatency('disk', options)
  return options
}

export function clockOptions(given: Partial<ClockOptions> = {}): ClockOptions {
  return { ...CLOCK_DEFAULTS, ...given }
}
