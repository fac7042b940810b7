/** Makes the analysis of an exploration from the entries of all its shards. The same finding in many runs becomes one. */
import { listed } from '../../../reports/format.ts'
import {
  counts,
  type DrawnTest,
  type DrawRecord,
  declaredWorkload,
  type ExplorationFinding,
  type ExplorationResult,
  type ExplorationScope,
  isNamedBySymptom,
  type Occurrence,
  type OpenDraws,
  type OtherRun,
  type RunCounts,
  shownIn,
} from '../../core/results/exploration.ts'
import { whyKnown } from '../../core/results/known.ts'
import type { KnownAnomalies, TimedRun } from '../../core/results/suite-result.ts'
import { UNDRAWN } from '../../scenario/aimed-nemesis.ts'
import type { JournalEntry } from '../journal.ts'
import { type Judging, judgedDraw } from './judged-draw.ts'

/** An entry, with the id of the journal that has it. The entries of a journal must be in their order. */
export type EntryOfShard = JournalEntry & { readonly journal: { readonly id: string } }

/** For each finding, `afterSeconds` has the time of the entry that first showed it, and of all that its journal has before that. */
type Draw = {
  readonly run: TimedRun & { readonly draw: DrawRecord }
  readonly afterSeconds: ReadonlyMap<string, number>
}
type Seen = Draw & { readonly finding: Occurrence }
/** The runs of one workload that showed a finding, with the best example first. */
type Alike = [Seen, ...Seen[]]

type SortedEntries = {
  readonly draws: readonly Draw[]
  readonly unjudged: readonly JournalEntry[]
  readonly followUpSeconds: number
}

export type CombinedDraws = { readonly runs: readonly TimedRun[]; readonly exploration: ExplorationResult }

export function combineDraws(
  scope: ExplorationScope,
  known: KnownAnomalies,
  entries: readonly EntryOfShard[],
): CombinedDraws {
  const { draws: stored, unjudged, followUpSeconds } = drawsAmong(entries)
  const draws = withProvedExcuses(stored, { scope, known })
  const concluded = draws.map(({ run }) => run).filter(({ status }) => status !== 'unknown')
  const tally = (namesOf: (draw: DrawRecord) => readonly string[]) =>
    countsOf(concluded.flatMap(({ draw }) => namesOf(draw)))
  const exploration: ExplorationResult = {
    ...withoutUnfit(scope, draws),
    findings: findingsOf(draws, scope, known),
    concluded: concluded.length,
    inconclusive: inconclusiveAmong(draws, unjudged),
    confirmed: sum(draws.map(({ run }) => run.draw.confirmed ?? 0)),
    stopped: unjudged.filter((entry) => 'cutOff' in entry).length,
    seconds: {
      search: sum(entries.map(secondsOf)) - followUpSeconds,
      clients: sum(draws.map(({ run }) => run.draw.clientSeconds)),
      followUps: followUpSeconds,
    },
    tested: {
      workloads: tally(({ test }) => (test.form === undefined ? [test.workload] : [])),
      forms: tally(({ test }) => (test.form === undefined ? [] : [test.form])),
      sizes: tally(({ test }) => [String(test.nodes)]),
      // A plan such as `aimed` counts besides the families that it injected.
      faults: tally(({ test, inForce }) => [
        ...new Set([...inForce, ...test.faults.filter((each) => UNDRAWN.has(each))]),
      ]),
      settings: tally(({ test }) => test.settings),
      events: tally(({ events }) => events),
    },
  }
  return { runs: concluded.sort((a, b) => a.seed - b.seed), exploration }
}

/**
 * A later entry of the same seed and journal is a follow-up, and replaces the run. If the follow-up was stopped, or its files were lost
 * with a pod, only its time counts. A seed that was retried after an error is one draw.
 */
function drawsAmong(entries: readonly EntryOfShard[]): SortedEntries {
  const draws = new Map<string, Draw>()
  const elapsed = new Map<string, number>()
  const unjudged = new Map<number, JournalEntry>()
  let followUpSeconds = 0
  for (const { journal, ...entry } of entries) {
    const key = `${journal.id} ${entry.seed}`
    const earlier = draws.get(key)
    const afterSeconds = (elapsed.get(journal.id) ?? 0) + secondsOf(entry)
    elapsed.set(journal.id, afterSeconds)
    if (earlier !== undefined) followUpSeconds += secondsOf(entry)
    if (!('status' in entry) || entry.draw === undefined) unjudged.set(entry.seed, entry)
    else if (earlier === undefined || entry.folder !== undefined) {
      const { cell: _, ...run } = { ...entry, draw: entry.draw, seconds: earlier?.run.seconds ?? entry.seconds }
      const times = entry.draw.findings.map(({ name }) => [name, afterSeconds] as const)
      draws.set(key, { run, afterSeconds: new Map([...times, ...(earlier?.afterSeconds ?? [])]) })
    }
  }
  for (const { run } of draws.values()) unjudged.delete(run.seed)
  return { draws: [...draws.values()], unjudged: [...unjudged.values()], followUpSeconds }
}

/** If the tries of one draw have shown that a crash needs some uncovered faults, that holds for each draw in which it followed them. */
function withProvedExcuses(draws: readonly Draw[], judging: Judging): readonly Draw[] {
  const crashes = draws.flatMap(({ run }) => run.draw.findings).filter(({ kind }) => kind === 'crash')
  const excused = (finding: Occurrence): Occurrence => {
    const proof = crashes.find(
      ({ name, unspecified, uncovered }) =>
        name === finding.name && unspecified && uncovered?.every((type) => finding.uncovered?.includes(type)),
    )
    return proof?.unspecified === undefined ? finding : { ...finding, unspecified: proof.unspecified }
  }
  return draws.map((each) => {
    const { failure: _, found: __, ...run } = each.run
    const draw = { ...run.draw, findings: run.draw.findings.map(excused) }
    if (draw.findings.every((finding, i) => finding === run.draw.findings[i])) return each
    const { kinds: ___, ...judged } = judgedDraw(run, draw, judging)
    return { ...each, run: { ...run, ...judged, draw } }
  })
}

/** A workload that one shard has left out may have worked in another. */
function withoutUnfit(scope: ExplorationScope, draws: readonly Draw[]): ExplorationScope {
  const all = draws.flatMap(({ run }) => run.draw.unfit ?? [])
  const unfit = new Map(all.map((each) => [each.what[0], each]))
  for (const { run } of draws) if (run.draw.test.form === undefined) unfit.delete(run.draw.test.workload)
  const workloads = scope.workloads.filter((name) => !unfit.has(name))
  return { ...scope, workloads, untested: [...unfit.values(), ...scope.untested] }
}

function findingsOf(
  draws: readonly Draw[],
  scope: ExplorationScope,
  known: KnownAnomalies,
): readonly ExplorationFinding[] {
  const all = draws.flatMap((draw) => draw.run.draw.findings.map((finding) => ({ ...draw, finding })))
  return [...Map.groupBy(all, ({ finding }) => finding.name).values()]
    .map((seen) => findingOf(seen, scope, known))
    .sort(
      (a, b) =>
        Number(counts(b, scope)) - Number(counts(a, scope)) || a.rank - b.rank || b.seeds.length - a.seeds.length,
    )
}

function findingOf(seen: readonly Seen[], scope: ExplorationScope, known: KnownAnomalies): ExplorationFinding {
  const sorted = seen.toSorted(compareExamples)
  const [{ finding, run }] = sorted as Alike
  const { test, subject, command } = run.draw
  const [, ...others] = Map.groupBy(sorted, (each) => workloadBeside(test, each.run.draw.test))
  const apart = isNamedBySymptom(finding) ? others : []
  const alike = seen.filter((each) => !apart.some(([, runs]) => runs.includes(each)))
  const reason = whyKnown(finding, known)
  const { isAfterStrictLoss: _, ...shown } = finding
  return {
    ...shown,
    ...(seen.every((each) => each.finding.isAfterStrictLoss) && { isAfterStrictLoss: true }),
    bugs: bugsIn(alike),
    seeds: seen.map((each) => each.run.seed).sort((a, b) => a - b),
    firstAfterSeconds: Math.min(...seen.map(({ afterSeconds }) => afterSeconds.get(finding.name) as number)),
    isFailing: reason === undefined && seen.some((each) => each.run.status === 'failed' && counts(each.finding, scope)),
    ...(reason !== undefined && { known: reason }),
    example: { test, subject, command, seed: run.seed, ...(run.folder && { folder: shownIn(run.folder, finding) }) },
    ...(apart.length > 0 && { otherWorkloads: apart.map(otherRunOf) }),
  }
}

/**
 * Returns the name under which a test is grouped beside the example, such as 'topology without net-ticktime=5'. A test that drew
 * all the settings of the example's workload by chance gets the example's name.
 */
function workloadBeside(example: DrawnTest, test: DrawnTest): string {
  if (
    (test.form ?? example.form) !== undefined ||
    test.workload !== example.workload ||
    test.workloadSettings !== undefined
  )
    return declaredWorkload(test)
  const lacked = example.workloadSettings?.filter((setting) => !test.settings.includes(setting)) ?? []
  return lacked.length === 0 ? declaredWorkload(example) : `${test.workload} without ${listed(lacked, 'or')}`
}

function otherRunOf([workload, alike]: readonly [string, readonly Seen[]]): OtherRun {
  const [{ finding, run }] = alike as Alike
  const { rows, headline, unspecified, ofTry } = finding
  return {
    workload,
    ...(run.draw.test.form !== undefined && { isForm: true }),
    seed: run.seed,
    ...(run.folder && { folder: shownIn(run.folder, finding) }),
    what: rows[0]?.text ?? headline,
    bugs: bugsIn(alike),
    ...(unspecified !== undefined && { unspecified }),
    ...(ofTry !== undefined && { ofTry }),
  }
}

/** Whether a bug fits depends on the faults of a run too. */
function bugsIn(seen: readonly Seen[]): string[] {
  return [...new Set(seen.flatMap(({ finding }) => finding.bugs))]
}

/** The best example breaks a promise, has the smallest plan, has had a follow-up, and still has its files. */
function compareExamples(a: Seen, b: Seen): number {
  const costsOf = ({ finding, run }: Seen): readonly number[] => [
    Number(finding.unspecified !== undefined),
    finding.followUp?.smallest?.faults ?? Number.MAX_SAFE_INTEGER,
    Number(finding.followUp === undefined),
    Number(run.folder === undefined),
    Number(finding.ofTry !== undefined),
    finding.rank,
    finding.faultsBefore,
  ]
  const other = costsOf(b)
  return costsOf(a).reduce((order, cost, i) => order || cost - (other[i] as number), 0)
}

function inconclusiveAmong(draws: readonly Draw[], unjudged: readonly JournalEntry[]): readonly OpenDraws[] {
  const all = [
    ...draws.flatMap(({ run: { draw, seed, folder, status } }) =>
      draw.doubt && status === 'unknown' ? { ...draw.doubt, seed, folder } : [],
    ),
    ...unjudged.flatMap((entry) =>
      'error' in entry ? { code: 'error', sentence: entry.error, seed: entry.seed, folder: undefined } : [],
    ),
  ]
  return [...Map.groupBy(all, ({ code }) => code)]
    .map(([code, same]) => {
      const { sentence, folder } = same.find((each) => each.folder !== undefined) ?? (same[0] as (typeof all)[number])
      return { code, sentence, seeds: same.map(({ seed }) => seed).sort((a, b) => a - b), ...(folder && { folder }) }
    })
    .sort((a, b) => b.seeds.length - a.seeds.length)
}

function countsOf(names: readonly string[]): RunCounts {
  const groups = [...Map.groupBy(names, (name) => name)].sort(([, a], [, b]) => b.length - a.length)
  return Object.fromEntries(groups.map(([name, same]) => [name, same.length]))
}

function secondsOf(entry: JournalEntry): number {
  return ('seconds' in entry && entry.seconds) || 0
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0)
}
