/** Names the stages that took the wall time of a run, or of an attempt of a directed scenario. */
import type { ScriptTimings } from '../harness/core/results/script-record.ts'
import type { RunTimings } from '../harness/core/results/timings.ts'
import { seconds } from './format.ts'

type Timings = RunTimings & ScriptTimings

const NAMES: { readonly [field in keyof Timings]: string } = {
  imagesMs: 'Images',
  startMs: 'Start of the cluster',
  scriptMs: 'Script',
  mainMs: 'Main phase',
  recoveryMs: 'Healing and recovery',
  finalMs: 'Final reads',
  evidenceMs: 'Evidence',
  removalMs: 'Removal',
  checksMs: 'Checks',
}

/** Returns the name and the time of each stage, in the order in which they happened. */
export function stageTimes(timings: Partial<Timings>): readonly (readonly [name: string, time: string])[] {
  return Object.entries(NAMES).flatMap(([field, name]) => {
    const timeMs = timings[field as keyof Timings]
    return timeMs === undefined ? [] : [[name, seconds(timeMs * 1e6, 1)] as const]
  })
}

export function totalTime(timings: RunTimings): string {
  return seconds(Object.values(timings).reduce((sum, timeMs) => sum + timeMs, 0) * 1e6, 1)
}
