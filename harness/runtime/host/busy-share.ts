/** Measures how busy this machine's processors are. */
import { availableParallelism, cpus } from 'node:os'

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

function ticks(): { readonly busy: number; readonly all: number } {
  let [busy, all] = [0, 0]
  for (const { times } of cpus()) {
    const used = times.user + times.nice + times.sys + times.irq
    busy += used
    all += used + times.idle
  }
  return { busy, all }
}
