/** Runs one seed of a campaign. The result depends only on the seed and the campaign's options. */
import { drawCase } from '../../simulator/campaign/draw/draw-case.ts'
import type { DrawOptions } from '../../simulator/campaign/draw/draw-options.ts'
import { runCase } from '../../simulator/campaign/run-case.ts'
import type { Explored } from '../../simulator/campaign/tally.ts'
import { partsOf, subjectOf } from './campaign-parts.ts'

/** A task is plain data, so that it can be sent to a worker thread. */
export type ExploreTask = {
  readonly system: string
  readonly seed: number
  readonly draw: DrawOptions
  /** The paths of the plugins that a worker thread must load to know the system. */
  readonly plugins?: readonly string[]
}

/** Rethrows any error of the run, with the seed in front of its message. */
export function exploreSeed({ system, seed, draw }: ExploreTask): Explored {
  try {
    const drawn = drawCase(seed, subjectOf(system), draw)
    return { seed, workload: drawn.workload, result: runCase(drawn, partsOf(drawn)).result }
  } catch (error) {
    if (error instanceof Error) error.message = `seed ${seed}: ${error.message}`
    throw error
  }
}
