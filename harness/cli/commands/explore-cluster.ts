/** `ordeal explore` on a real cluster is a suite of one cell, which needs no file. */
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { isLocal } from '../../contracts/system.ts'
import { UsageError } from '../../core/errors.ts'
import { dashed, rowsIn, type TypedOptions } from '../../core/option-rows.ts'
import { integer, parseSettings, SEED_MAX } from '../../core/option-values.ts'
import { firstOfCycle } from '../../scenario/exploration/turns.ts'
import { interruptedIn } from '../../suite/interrupted.ts'
import { RUNS_MAX } from '../../suite/seeds.ts'
import { shardOf } from '../../suite/shard.ts'
import { planSuite, type ReadyCell } from '../../suite/suite-plan.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { printMessage } from '../terminal/output.ts'
import { type SuiteOptions, suite } from './suite.ts'

export type ClusterExploreOptions = TypedOptions & Omit<SuiteOptions, 'retries'>

const BUDGET = '1h'
const JOBS_MAX = 8
/** A cluster mostly waits for its timeouts. */
const JOBS_PER_PROCESSOR = 2
/** Reports name this where a suite has its file. */
const COMMAND = 'ordeal explore'
const OF_SIMULATOR = ['bug', 'standard', 'untilFailure', 'keep', 'expect']

/** If `elsewhere` is given, it runs the suite on other machines. */
export async function exploreCluster(typed: ClusterExploreOptions, elsewhere?: typeof suite): Promise<number> {
  const unfit = OF_SIMULATOR.find((name) => name in typed)
  if (unfit !== undefined)
    throw new UsageError(
      'BAD_OPTION',
      `--${dashed(unfit)} is for simulated systems, and this explores a real cluster`,
      {
        hint: 'Leave it out. `ordeal explore --help` lists the options for real clusters.',
      },
    )
  // The cell has these options, and the suite would read them in its own way.
  const { seeds, time: _, env: __, ...rest } = typed
  const { budget = seeds === undefined ? BUDGET : undefined } = typed
  const planned = { ...rest, definition: cellOf(typed), retries: '2', ...(budget !== undefined && { budget }) }
  const [cell] = (await planSuite(COMMAND, planned)).cells as [ReadyCell]
  const out = typed.out === 'runs' ? join('runs', `explore-${cell.system.name}`) : typed.out
  const listed = seeds !== undefined && { seeds: rangeOf(seeds, typed, out) }
  const options = { ...planned, definition: { ...planned.definition, ...listed } }
  if (elsewhere !== undefined) return elsewhere(COMMAND, { ...options, out })
  // A suite would only count this error, whereas the user should hear at once that the machine lacks something.
  await interruptible(cell.getImages, () => 'nothing was started')
  if (budget !== undefined)
    printMessage(`exploring ${cell.exploration?.scope.subject} for ${budget}; Ctrl-C keeps what was found`)
  // Local processes and the user's own command may take a fixed port or file.
  const findsCapacity = typed.jobs === undefined && !isLocal(cell.system) && typed.before === undefined
  const jobs = findsCapacity && {
    findsCapacity,
    jobs: String(Math.min(JOBS_MAX, JOBS_PER_PROCESSOR * availableParallelism())),
  }
  return suite(COMMAND, { ...options, out, ...jobs })
}

/** Returns the options as a suite file would have them. */
function cellOf(typed: TypedOptions): object {
  const given = rowsIn('exploration cell').filter(({ name }) => typed[name] !== undefined)
  const entries = given.map(({ name, key, kind }) => [
    key,
    kind.form === 'mapping' ? parseSettings(typed[name] as string[]) : typed[name],
  ])
  return { ...Object.fromEntries(entries), name: typed.name ?? 'exploration', explore: true }
}

/** Here `--seeds` is a count, as it is in the simulator. */
function rangeOf(seeds: string, typed: ClusterExploreOptions, out: string): string {
  // All shards must list the same seeds.
  const { firstSeed = shardOf(typed.shard, process.env).total > 1 ? '0' : undefined } = typed
  const length = integer('seeds', seeds, 1, RUNS_MAX)
  // Only a command that lists the same seeds continues an interrupted exploration.
  const earlier = typed.fresh ? undefined : interruptedIn(out)?.plan.cells[0]?.seeds
  if (firstSeed === undefined && earlier?.length === length) return `${earlier[0]}..${earlier.at(-1)}`
  const first =
    firstSeed === undefined
      ? firstOfCycle(randomInt(SEED_MAX - length))
      : integer('first-seed', firstSeed, 0, SEED_MAX - length + 1)
  return `${first}..${first + length - 1}`
}
