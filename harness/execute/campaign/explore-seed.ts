/** One seed of a campaign: a function of the seed and of what was wished for. */
import { drawCase } from '../../campaign/draw/draw-case.ts'
import type { DrawOptions } from '../../campaign/draw/draw-options.ts'
import { runCase } from '../../campaign/run-case.ts'
import type { CaseResult } from '../../core/results/case-result.ts'
import { partsOf, subjectOf } from './campaign-parts.ts'

/** Plain data, for worker threads. */
export type ExploreTask = { readonly system: string; readonly seed: number; readonly draw: DrawOptions }
export type Explored = { readonly seed: number; readonly result: CaseResult }

/** Throws what runs throw, with the seed in front of the message. */
export function exploreSeed({ system, seed, draw }: ExploreTask): Explored {
  try {
    const planned = drawCase(seed, subjectOf(system), draw)
    return { seed, result: runCase(planned, partsOf(planned)).result }
  } catch (error) {
    if (error instanceof Error) error.message = `seed ${seed}: ${error.message}`
    throw error
  }
}
