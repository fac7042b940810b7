/** Decides whether this machine can run one more cluster beside those of an exploration. Overload would cost conclusions. */
import { LoadWatch, overloadText } from '../runtime/host/busy-share.ts'

/** This is long enough to include a cluster's start or its checks, which cost more than its main phase. */
const PERIOD_MS = 25_000
/** A further cluster starts while those that run use at most this share of the processors. Their peaks then take turns. */
const SHARE_MAX = 0.8
/** The load counts only if all clusters have run for nearly the whole period, so that their number grows one at a time. */
const UNMEASURED_MAX = 0.2
/** The load average also counts threads that wait for a slow disk, so it proves an overload only if the processors are this busy. */
const SATURATED = 0.9
/** After an overload, one cluster fewer runs for this long. The load average lags, so it is not read again until then. */
const BACK_OFF_MS = 120_000

export class ClusterCapacity {
  readonly #load: Pick<LoadWatch, 'look'>
  readonly #capacityFor: (prefix: string) => Promise<number>
  /** How many clusters fit by the engine's memory and subnets. It is 1 until the first cluster has been weighed. */
  #fitting = 1
  #isWeighed = false
  #backOff = { clusters: 0, untilMs: 0 }

  constructor(
    load: Pick<LoadWatch, 'look'> = new LoadWatch(PERIOD_MS),
    capacityFor: (prefix: string) => Promise<number> = capacityOfEngine,
  ) {
    this.#load = load
    this.#capacityFor = capacityFor
  }

  /** `prefix` begins the name of a cluster that has just started. */
  async weigh(prefix: string): Promise<void> {
    if (this.#isWeighed) return
    this.#isWeighed = true
    this.#fitting = await this.#capacityFor(prefix).catch(() => 1)
  }

  /** Other work on the machine counts as a cost of the clusters, so a busy machine gets no further one. */
  hasCapacity(running: number): boolean {
    const { share = 1, clusters = 0 } = this.#load.look(running) ?? {}
    const nowMs = performance.now()
    // Some clients overload the machine only during faults, so one overload lowers the number of clusters for a while.
    if (running > 1 && share >= SATURATED && nowMs >= this.#backOff.untilMs && overloadText() !== undefined)
      this.#backOff = { clusters: running - 1, untilMs: nowMs + BACK_OFF_MS }
    const allowed = nowMs < this.#backOff.untilMs ? this.#backOff.clusters : Infinity
    const isMeasured = running - clusters <= UNMEASURED_MAX
    // On saturated processors, two clusters still make more draws than one, but a third would only slow them down.
    const hasRoom = (share / clusters) * running <= SHARE_MAX && (share < SATURATED || running < 2)
    return running < Math.min(this.#fitting, allowed) && isMeasured && hasRoom
  }
}

/** Only memory and subnets count here, because `hasCapacity` measures how busy the processors really are. */
async function capacityOfEngine(prefix: string): Promise<number> {
  return (await import('../runtime/docker/capacity.ts')).capacityFor(prefix, false)
}
