/** Tests whether the deliberate bugs of raft-kv are caught by random cases, and by their directed scripts. */
import type { Bug } from '../../../systems/raft-kv/bugs/bug.ts'
import { FIRST_CLIENT_SEEDS, FIRST_FAILING_SEEDS } from '../../../systems/raft-kv/bugs/first-failing-seeds.ts'
import { BUGS } from '../../../systems/raft-kv/bugs/index.ts'
import { NO_BUG } from '../../../systems/raft-kv/options.ts'
import { WATCH_BUGS } from '../../../systems/raft-kv/watch/bugs.ts'
import { SCENARIOS } from '../../../systems/scenarios.ts'
import { txnKv } from '../../../systems/txn-kv/system.ts'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import { anomaliesOf, type CaseResult, type FoundAnomaly } from '../../core/results/case-result.ts'
import { isKill, type KillRow, type SeedKill } from '../../core/results/kill-table.ts'
import { drawCase } from '../../simulator/campaign/draw/draw-case.ts'
import { BUG_SETTING, type DrawOptions } from '../../simulator/campaign/draw/draw-options.ts'
import { runBugScript } from '../../simulator/campaign/run-bug-script.ts'
import { runCase } from '../../simulator/campaign/run-case.ts'
import type { Explored } from '../../simulator/campaign/tally.ts'
import type { Observer } from '../observer.ts'
import {
  defaultsOf,
  partsOf,
  settingsFromOptions,
  simulatedSystem,
  subjectOf,
  workloadFromOptions,
} from './campaign-parts.ts'
import type { ExploreTask } from './explore-seed.ts'
import { exploreTasks } from './run-campaign.ts'

const SYSTEM = 'raft-kv'

/**
 * A search tries at most `budget` seeds for each bug, on this many worker threads. Once a monitor has found the bug, it
 * continues up to `clientBudget` seeds in all, to find a history that shows it too.
 */
export type SeedSearch = { readonly budget: number; readonly clientBudget: number; readonly workers: number }

type BySeeds = Omit<KillRow, 'number' | 'bug' | 'standard' | 'script'>

/**
 * Tests whether each deliberate bug is caught, and yields its row of the table of `ordeal bugs`, in order. Without
 * `search`, it tries only the seeds that are known to expose the bug.
 */
export async function* huntBugs(
  bugs: readonly Bug[],
  search: SeedSearch | undefined,
  observer: Observer,
): AsyncGenerator<KillRow> {
  const progress = (bug: Bug, more = '') =>
    observer.onProgress?.(() => `defect ${bugs.indexOf(bug) + 1} of ${bugs.length}: ${bug.name}${more}`)
  if (search !== undefined) {
    for await (const { bug, found } of searchSeeds(bugs, search, progress, observer.signal)) yield rowOf(bug, found)
    return
  }
  for (const bug of bugs) {
    progress(bug)
    yield rowOf(bug, known(bug))
  }
}

function rowOf(bug: Bug, found: BySeeds): KillRow {
  const system = simulatedSystem(SYSTEM)
  const script = bug.script && { script: runBugScript(bug, system, SCENARIOS, defaultsOf(system)) }
  return { number: bug.number, bug: bug.name, ...(bug.standard && { standard: true }), ...script, ...found }
}

export function bugNamed(name: string): Bug {
  const bug = BUGS.find((each) => each.name === name)
  if (bug !== undefined) return bug
  if (txnKv.bugs.includes(name))
    throw new UsageError('UNKNOWN_BUG', `${name} is a bug of txn-kv, and this command tests those of ${SYSTEM}`, {
      hint: `Use \`ordeal explore --system txn-kv --bug ${name}\`.`,
    })
  if (WATCH_BUGS.some((each) => each.name === name))
    throw new UsageError('UNKNOWN_BUG', `${name} is a bug of watches, and this command tests those of Raft`, {
      hint: `Use \`ordeal explore --bug ${name}\`.`,
    })
  const valid = BUGS.map((each) => each.name)
  throw unknownName('UNKNOWN_BUG', 'bug', name, valid)
}

function known(bug: Bug): BySeeds {
  const [seed, clientSeed] = [FIRST_FAILING_SEEDS[bug.name], FIRST_CLIENT_SEEDS[bug.name]]
  if (seed === undefined) return {}
  const first = trySeed(bug, seed)
  if (clientSeed === undefined) return { seed: first.seed }
  return { seed: first.seed, clients: (clientSeed === seed ? first : trySeed(bug, clientSeed)).clients }
}

type Hunt = { readonly bug: Bug; found: BySeeds; isOver: boolean }

/**
 * Finds the first seeds that are invalid with each bug and valid without it. All bugs share one pool, because a thread
 * needs longer to start and warm up than most searches take.
 */
async function* searchSeeds(
  bugs: readonly Bug[],
  { budget, clientBudget, workers }: SeedSearch,
  progress: (bug: Bug, more: string) => void,
  signal: AbortSignal | undefined,
): AsyncGenerator<Hunt> {
  const due: Hunt[] = []
  function* tasks(): Generator<ExploreTask> {
    for (const bug of bugs) {
      const hunt: Hunt = { bug, found: {}, isOver: false }
      for (let seed = 0; seed < budget && !hunt.isOver; seed++) {
        due.push(hunt)
        yield { system: SYSTEM, seed, draw: drawOptionsOf(bug) }
      }
    }
  }
  for await (const explored of exploreTasks(tasks(), workers, signal)) {
    const hunt = due.shift() as Hunt
    if (hunt.isOver) continue
    hunt.found = withExplored(hunt, explored)
    const searched = explored.seed + 1
    const limit = hunt.found.seed === undefined ? budget : Math.min(budget, clientBudget)
    progress(hunt.bug, `, ${searched} of at most ${limit} seeds`)
    hunt.isOver = hunt.found.clients !== undefined || searched >= limit
    if (hunt.isOver) yield hunt
  }
}

function withExplored({ bug, found }: Hunt, { seed, result }: Explored): BySeeds {
  const isFirst = found.seed === undefined
  const counted = { ...found, ...(isFirst && { searched: seed + 1 }), searchedForClients: seed + 1 }
  if (anomaliesOf(isFirst ? result : seenByClients(result)).length === 0) return counted
  const tried = trySeed(bug, seed)
  return {
    ...counted,
    ...(isFirst && isKill(tried.seed) && { seed: tried.seed }),
    ...(isKill(tried.clients) && { clients: tried.clients }),
  }
}

/** Leaves out the white-box anomalies, which come from monitors, final states and exceptions. */
function seenByClients({ results }: CaseResult): Pick<CaseResult, 'results'> {
  return { results: results.map((row) => ({ ...row, anomalies: row.anomalies.filter(({ whiteBox }) => !whiteBox) })) }
}

/** Returns the settings and the workload with which to generate random tests for this deliberate bug. */
export function drawOptionsOf({ name, standard }: Bug): DrawOptions {
  const system = simulatedSystem(SYSTEM)
  return { settings: settingsFromOptions(system, [], name), ...workloadFromOptions(system, { standard }, name) }
}

/** Runs a seed with the bug and without it, and returns what all checkers found and what the history alone shows. */
function trySeed(bug: Bug, seed: number): { readonly seed: SeedKill; readonly clients: SeedKill } {
  const drawn = drawCase(seed, subjectOf(SYSTEM), drawOptionsOf(bug))
  const parts = partsOf(drawn)
  const { result } = runCase(drawn, parts)
  const healthy = runCase({ ...drawn, settings: { ...drawn.settings, [BUG_SETTING]: NO_BUG } }, parts).result.verdict
  const killOf = ([anomaly]: readonly FoundAnomaly[]): SeedKill => ({
    seed,
    verdict: result.verdict,
    ...(anomaly && { caughtBy: { checker: anomaly.checker, anomaly: anomaly.name } }),
    healthy,
  })
  return { seed: killOf(anomaliesOf(result)), clients: killOf(anomaliesOf(seenByClients(result))) }
}
