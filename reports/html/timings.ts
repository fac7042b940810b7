import type { RunRecord } from '../../harness/core/results/record.ts'
import { stageTimes, totalTime } from '../timings.ts'
import { card, factList, note } from './blocks.ts'
import { type Content, ownLines } from './markup.ts'

/** Builds the section that says where the wall time of a run went. */
export function wallTime({ timings }: RunRecord): Content {
  if (timings === undefined) return undefined
  const total = note(`The run took ${totalTime(timings)}, not counting the writing of its reports.`)
  return card('wall-time', 'Where the time went', ownLines(total, factList(stageTimes(timings))))
}
