/** Measures how busy this machine's processors are. */
import { availableParallelism, cpus, loadavg } from 'node:os'

/** With this many threads waiting for each processor, a healthy server or client may miss every deadline. */
const OVERLOAD_PER_PROCESSOR = 5

/** Returns a clause that gives the load of the last minute, if that overloaded the machine. */
export function overloadText(): string | undefined {
  const [load = 0] = loadavg()
  const processors = cpus().length
  if (processors === 0 || load < OVERLOAD_PER_PROCESSOR * processors) return undefined
  return `its load was ${Math.round(load)} on ${processors === 1 ? 'one processor' : `${processors} processors`}`
}

/** Returns a function that gives the share of the processors' time, from 0 to 1, that was in use since this call. */
export function watchBusyShare(): () => number {
  // If this process may use only some of the processors, the idle ones are of no help, and the worst is assumed.
  if (availableParallelism() < cpus().length) return () => 1
  const before = ticks()
  return () => {
    const { busy, all } = ticks()
    return all > before.all ? (busy - before.busy) / (all - before.all) : 0
  }
}

type Sample = ReturnType<typeof ticks> & { readonly atMs: number; readonly clusterMs: number }

/** How busy the processors were in a period, and how many clusters ran on average. */
export type RecentLoad = { readonly share: number; readonly clusters: number }

/** Keeps the recent load of the processors. Work of low priority gives way to a cluster, so it does not count. */
export class LoadWatch {
  readonly #periodMs: number
  #samples: readonly Sample[] = []

  constructor(periodMs: number) {
    this.#periodMs = periodMs
  }

  /** `running` clusters have run since the last call. Returns the load of the last period, or undefined before a whole one has passed. */
  look(running: number): RecentLoad | undefined {
    const atMs = performance.now()
    const last = this.#samples.at(-1)
    const now = { ...ticks(), atMs, clusterMs: last ? last.clusterMs + running * (atMs - last.atMs) : 0 }
    const first = this.#samples.findLast((each) => each.atMs <= atMs - this.#periodMs)
    this.#samples = [...this.#samples.filter((each) => each.atMs >= (first?.atMs ?? 0)), now]
    if (first === undefined) return undefined
    const share = (now.busy - now.niced - (first.busy - first.niced)) / Math.max(1, now.all - first.all)
    return { share, clusters: (now.clusterMs - first.clusterMs) / (atMs - first.atMs) }
  }
}

function ticks(): { readonly busy: number; readonly niced: number; readonly all: number } {
  let [busy, niced, all] = [0, 0, 0]
  for (const { times } of cpus()) {
    const used = times.user + times.nice + times.sys + times.irq
    busy += used
    niced += times.nice
    all += used + times.idle
  }
  return { busy, niced, all }
}
