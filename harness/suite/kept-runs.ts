/** Decides which runs of a suite keep their folders. Shards cannot talk to each other, so each gets a fixed share of the limits. */
import { withLongestOutage } from '../../reports/suite/run-table.ts'
import { type DrawRecord, declaredWorkload, isNamedBySymptom, labelOf } from '../core/results/exploration.ts'
import { type JudgedRun, outageNsOf, outcomeOfRun, type Shard } from '../core/results/suite-result.ts'
import type { JournalEntry, SuiteJournal } from './journal.ts'

/** In the whole suite, a cell keeps the folders of this many runs of each outcome. */
export const KEPT = { passed: 3, failed: 10, unknown: 10, known: 3 }

/** The number of a cell's runs of each outcome in this shard so far, their longest outage, and the names of their crashes. */
export type OutcomeCounts = typeof KEPT & { outageNs: number; crashes?: readonly string[]; draws?: KeptDraws }

/** How many folders an exploration has kept for each finding and for each reason that left a run open, and their size. */
type KeptDraws = { readonly counts: { readonly [label: string]: number }; readonly bytes: number }

/** An exploration always keeps the first run of a finding. It keeps further ones only within these limits, so that a night fits into 5 GB. */
const DRAWS_KEPT = { ofFinding: 3, bytes: 2e9 }

export function countRun(seen: OutcomeCounts, run: JudgedRun): void {
  seen[outcomeOfRun(run)] += 1
  seen.outageNs = Math.max(seen.outageNs, outageNsOf(run))
  seen.crashes = [...new Set([...(seen.crashes ?? []), ...crashNames(run)])]
  if (run.draw === undefined || run.folder === undefined || run.draw.followedUp !== undefined) return
  const { counts = {}, bytes = 0 } = seen.draws ?? {}
  const added = [...labelsOf(run.draw), ...labelsByWorkload(run.draw)].map((label) => [label, (counts[label] ?? 0) + 1])
  seen.draws = { counts: { ...counts, ...Object.fromEntries(added) }, bytes: bytes + run.draw.bytes }
}

function labelsOf({ findings, doubt }: DrawRecord): readonly string[] {
  const found = findings.map(labelOf)
  return doubt === undefined && found.length > 0 ? found : [...found, `no finding, ${doubt?.code ?? 'valid'}`]
}

/** Under another workload, the same symptom may come from another bug. */
function labelsByWorkload({ findings, test }: DrawRecord): readonly string[] {
  return findings.filter(isNamedBySymptom).map((each) => `${labelOf(each)}, under ${declaredWorkload(test)}`)
}

function isDrawKept(draw: DrawRecord, { counts = {}, bytes = 0 }: Partial<KeptDraws>, shards: number): boolean {
  const hasRoom = draw.findings.length > 0 && bytes + draw.bytes <= DRAWS_KEPT.bytes / shards
  const labels = hasRoom ? [...labelsOf(draw), ...labelsByWorkload(draw)] : labelsOf(draw)
  return labels.some((label) => (counts[label] ?? 0) < (hasRoom ? DRAWS_KEPT.ofFinding : 1))
}

function crashNames({ figures }: JudgedRun): readonly string[] {
  return figures?.crashes?.map(({ name }) => name) ?? []
}

/** `firstShard` has the cell's first run. The cell's folders are dealt in turn from there, as its runs are. */
export type KeptRuns = { readonly seen: OutcomeCounts; readonly shard: Shard; readonly firstShard: number }

export function isKept(run: JudgedRun, { seen, shard: { index, total }, firstShard }: KeptRuns): boolean {
  if (run.draw !== undefined) return isDrawKept(run.draw, seen.draws ?? {}, total)
  const outcome = outcomeOfRun(run)
  const share = Math.ceil((KEPT[outcome] - ((index - firstShard + total) % total)) / total)
  // No other shard may have seen this anomaly or this warning, so a shard without a share keeps one too.
  const isNotable = outcome !== 'passed' || run.figures?.warning !== undefined
  const isLongest = outageNsOf(run) > seen.outageNs && (share > 0 || isNotable)
  const hasNewCrash = crashNames(run).some((name) => !seen.crashes?.includes(name))
  return isIrreplaceable(run) || hasNewCrash || isLongest || seen[outcome] < Math.max(share, Number(isNotable))
}

/** A failure on real servers cannot be reproduced from its seed. Only simulated runs have a fingerprint. */
function isIrreplaceable({ status, fingerprint }: JudgedRun): boolean {
  return status !== 'passed' && fingerprint === undefined
}

/** Returns the runs that the shards have kept beyond the limits. Directed scenarios and draws stay, because pages link to them. */
export function surplusOf(journals: readonly SuiteJournal[]): ReadonlySet<JournalEntry> {
  const runs = journals.flatMap(({ attempts }) => attempts.filter((attempt) => 'status' in attempt))
  const kept = runs
    .filter((run) => run.folder && !run.guarantees && !run.draw && !isIrreplaceable(run))
    .sort((a, b) => a.seed - b.seed)
  const groups = Map.groupBy(kept, (run) => [run.cell, outcomeOfRun(run), run.found, crashNames(run)].join())
  return new Set(
    [...groups.values()].flatMap((alike) => {
      const longest = withLongestOutage(alike)
      const seeds = [...new Set(alike.map(({ seed }) => seed))] // A shard that ran again has repeated its seeds.
      return alike.filter((run) => seeds.indexOf(run.seed) >= KEPT[outcomeOfRun(run)] && run.seed !== longest?.seed)
    }),
  )
}
