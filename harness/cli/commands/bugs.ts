/**
 * `ordeal bugs`: the kill table. Each deliberate defect of raft-kv is put to the test twice: by its directed script, and by a
 * seed of random search; with the defect switched off both must be silent.
 */

import { availableParallelism } from 'node:os'
import { killTableText } from '../../../reports/text/kill-table.ts'
import type { Bug } from '../../../systems/raft-kv/bugs/bug.ts'
import { FIRST_FAILING_SEEDS } from '../../../systems/raft-kv/bugs/first-failing-seeds.ts'
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import { NO_BUG } from '../../../systems/raft-kv/options.ts'
import { WATCH_BUGS } from '../../../systems/raft-kv/watch/bugs.ts'
import { txnKv } from '../../../systems/txn-kv/system.ts'
import { drawCase } from '../../campaign/draw/draw-case.ts'
import { BUG_SETTING } from '../../campaign/draw/draw-options.ts'
import { inOrder, workerModule } from '../../campaign/pool.ts'
import { runBugScript } from '../../campaign/run-bug-script.ts'
import { runCase } from '../../campaign/run-case.ts'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { anomaliesOf } from '../../core/results/case-result.ts'
import { isKilledByScript, isKilledBySeed, type KillRow, type SeedKill } from '../../core/results/kill-table.ts'
import { SCENARIOS } from '../../directed/index.ts'
import {
  defaultsOf,
  partsOf,
  settingsFromOptions,
  simulatedSystem,
  subjectOf,
} from '../../execute/campaign/campaign-parts.ts'
import type { Explored, ExploreTask } from '../../execute/campaign/explore-seed.ts'
import { integer } from '../../scenario/scenario-options.ts'
import { EXIT } from '../exit-codes.ts'
import { interruptible } from '../terminal/interruptible.ts'
import { print } from '../terminal/output.ts'
import type { StatusLine } from '../terminal/status-line.ts'

export type BugsOptions = {
  readonly search?: boolean
  readonly budget?: string
  readonly workers?: string
  readonly json?: boolean
}

const SYSTEM = 'raft-kv'
const BUDGET_DEFAULT = '20000'
const BUDGET_MAX = 10_000_000

/** Exit 0 if every one is caught both ways and nothing fires without it, 1 if not. */
export async function bugs(names: readonly string[], options: BugsOptions): Promise<number> {
  const asked = names.length === 0 ? BUGS : names.map(bugNamed)
  const budget = integer('budget', options.budget ?? BUDGET_DEFAULT, 1, BUDGET_MAX)
  const workers = integer('workers', options.workers ?? String(availableParallelism()), 1, 256)
  const rows: KillRow[] = []
  const printRows = () => print(options.json === true ? `${JSON.stringify(rows)}\n` : killTableText(rows))
  const afterSignal = () => {
    printRows()
    return `${rows.length} of ${asked.length} bugs were tried`
  }
  await interruptible(async (status, signal) => {
    for (const bug of asked) {
      status.step(`${bug.name}: script`)
      const script = runBugScript(bug, simulatedSystem(SYSTEM), SCENARIOS, defaultsOf(simulatedSystem(SYSTEM)))
      const bySeed = options.search === true ? await search(bug, budget, workers, status, signal) : known(bug)
      rows.push({ number: bug.number, bug: bug.name, script, ...bySeed })
    }
  }, afterSignal)
  printRows()
  return rows.every((row) => isKilledByScript(row) && isKilledBySeed(row)) ? EXIT.valid : EXIT.invalid
}

function bugNamed(name: string): Bug {
  const bug = BUGS.find((each) => each.name === name)
  if (bug !== undefined) return bug
  if (txnKv.bugs.includes(name))
    throw new UsageError('UNKNOWN_BUG', `${name} is a defect of txn-kv, and this command tests those of ${SYSTEM}`, {
      hint: `Use \`ordeal run --system txn-kv --workload append --set bug=${name}\`.`,
    })
  if (WATCH_BUGS.some((each) => each.name === name))
    throw new UsageError('UNKNOWN_BUG', `${name} is a defect of watches, and this command tests those of Raft`, {
      hint: `Use \`ordeal run --system raft-kv --workload watch --nemesis partition --set snapshots=30 --set bug=${name}\`.`,
    })
  const legal = BUGS.map((each) => each.name)
  throw unknownName('UNKNOWN_BUG', 'bug', name, legal)
}

function known(bug: Bug): Pick<KillRow, 'seed'> {
  const seed = FIRST_FAILING_SEEDS[bug.name]
  return seed === undefined ? {} : { seed: trySeed(bug, seed) }
}

/** The first seed that fails with the defect, and does not without it. */
async function search(
  bug: Bug,
  budget: number,
  workers: number,
  status: StatusLine,
  signal: AbortSignal,
): Promise<Pick<KillRow, 'seed' | 'searched'>> {
  const wishes = { settings: wishedFor(bug) }
  const module = workerModule(import.meta.url, '../../execute/campaign/explore-worker')
  let searched = 0
  for await (const { seed, result } of inOrder<ExploreTask, Explored>(tasks(budget, wishes), {
    module,
    workers,
    signal,
  })) {
    searched = seed + 1
    status.progress(() => `${bug.name}: ${searched} of at most ${budget} seeds`)
    if (result.verdict !== 'invalid') continue
    const kill = trySeed(bug, seed)
    if (kill.healthy === 'valid') return { seed: kill, searched }
  }
  return { searched }
}

function* tasks(count: number, wishes: ExploreTask['wishes']): Generator<ExploreTask> {
  for (let seed = 0; seed < count; seed++) yield { system: SYSTEM, seed, wishes }
}

function wishedFor({ name }: Bug) {
  return settingsFromOptions(simulatedSystem(SYSTEM), [], name)
}

function trySeed(bug: Bug, seed: number): SeedKill {
  const planned = drawCase(seed, subjectOf(SYSTEM), { settings: wishedFor(bug) })
  const parts = partsOf(planned)
  const { result } = runCase(planned, parts)
  const healthy = runCase({ ...planned, settings: { ...planned.settings, [BUG_SETTING]: NO_BUG } }, parts).result
    .verdict
  const anomaly = anomaliesOf(result)[0]
  const caughtBy = anomaly === undefined ? {} : { caughtBy: { checker: anomaly.checker, anomaly: anomaly.name } }
  return { seed, verdict: result.verdict, ...caughtBy, healthy }
}
