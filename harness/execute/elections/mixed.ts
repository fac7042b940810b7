/** Runs many seeds of the simulated election algorithms on all cores, and searches for their planted defects. */

import { availableParallelism } from 'node:os'
import type { Algorithm } from '../../../systems/elections/algorithm.ts'
import { entryPoint } from '../../core/entry-points.ts'
import type { DefectRow, ElectionRow } from '../../core/results/election-table.ts'
import { inOrder } from '../../simulator/campaign/pool.ts'
import type { Observer } from '../observer.ts'
import { sumOfRows } from './rows.ts'
import { MIXED, type SeedsTask } from './seeds.ts'

export type MixedSeeds = {
  readonly algorithms: readonly Algorithm[]
  readonly first: number
  readonly seeds: number
  readonly searchesDefects: boolean
}

/** The search for a planted defect gives up after this many seeds. */
export const DEFECT_SEEDS = 1_000
/** This many seeds take a worker thread about half a second. */
const SEEDS_PER_TASK = 25

export async function runMixed(plan: MixedSeeds, { signal, onProgress }: Observer) {
  const tasks = [...tasksOf(plan)]
  const rows = new Map<string, ElectionRow>()
  const defects: DefectRow[] = []
  const module = entryPoint('harness/execute/elections/seeds-worker')
  const workers = Math.max(1, Math.min(availableParallelism(), tasks.length))
  let done = 0
  for await (const row of inOrder<SeedsTask, ElectionRow>(tasks, {
    module,
    workers,
    lookAhead: 50 * workers,
    signal,
  })) {
    const { system, defect, first, count } = tasks[done++] as SeedsTask
    if (defect === undefined) {
      const before = rows.get(system)
      const command = `ordeal elections ${system} --nemesis ${MIXED} --seed ${plan.first} --seeds ${plan.seeds} --no-defects`
      rows.set(system, before === undefined ? { ...row, command } : sumOfRows(before, row))
    } else {
      const [found] = row.violations
      defects.push({
        system,
        defect,
        seeds: row.runs.valid + row.runs.unknown + row.runs.invalid,
        ...(found && { found }),
      })
    }
    onProgress?.(() => `${system}: ${defect ?? `${first + count - plan.first} of ${plan.seeds} seeds`}`)
  }
  return { rows: [...rows.values()], defects }
}

function* tasksOf({ algorithms, first, seeds, searchesDefects }: MixedSeeds): Generator<SeedsTask> {
  for (const { name: system, defects } of algorithms) {
    for (let done = 0; done < seeds; done += SEEDS_PER_TASK)
      yield { system, first: first + done, count: Math.min(SEEDS_PER_TASK, seeds - done) }
    if (searchesDefects) for (const defect of Object.keys(defects)) yield { system, defect, first, count: DEFECT_SEEDS }
  }
}
