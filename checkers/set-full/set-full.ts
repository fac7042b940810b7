/**
 * Checks grow-only sets. An element that was acknowledged or read must be returned by every read that begins later. No
 * element may be returned more often than it was added, or without being added. This follows Jepsen's set-full
 * (jepsen.checker) with `linearizable?` on, but also finds duplicates, which a typo hides there (`< 1` for `> 1`).
 * The cost is O(adds x log reads + all elements in all reads).
 */

import type { Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import {
  type Anomaly,
  concluded,
  type DamagedOperations,
  type DamageKind,
  undecided,
} from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { conclusiveReadsFrom, LOSS_UNDECIDED, ONLY_LOSS_CHECKED } from '../proof-of-loss.ts'
import { finalPhaseStart } from '../stats.ts'
import { SET_ANOMALIES } from './declared.ts'
import { type ElementTable, elementTable } from './element-table.ts'
import { type Fate, fatesOf } from './fates.ts'
import { SetFigures } from './figures.ts'
import { findings } from './findings.ts'
import { ADD, READ, type SetHistory, setHistories } from './set-history.ts'

const NAME = 'set-full'

export const setFull: Checker = {
  name: NAME,
  summary: 'every element added to a set, or read from it, is shown once by every read that begins later',
  anomalies: SET_ANOMALIES,
  applies: ({ schema }) =>
    (ADD in schema && READ in schema) || `the workload has no sets with the functions ${ADD} and ${READ}`,
  check(history, run) {
    const final = conclusiveReadsFrom(history, run)
    const start = finalPhaseStart(history) ?? Infinity
    const figures = new SetFigures()
    const found: Anomaly[] = []
    const ofSets: SetDamage[] = []
    let [mayHaveLoss, unreadSets] = [false, 0]
    for (const part of partsOf(history)) {
      const split = setHistories(part)
      if (split.type === 'problem')
        return undecided(NAME, because('unreadable-history', `the history has no set's values: ${split.problem}`))
      for (const set of split.sets) {
        const table = elementTable(set)
        let fates = fatesOf(table, set.reads)
        // Another tool's history has no final phase, so its last read decides, as in Jepsen.
        if (run.expectsFinalPhase && fates.some(({ name }) => name === 'lost')) {
          mayHaveLoss ||= final === Infinity && staleUnlessGone(fates, set, start).some(({ name }) => name === 'lost')
          fates = staleUnlessGone(fates, set, final)
        }
        if (set.reads.every(({ invocation }) => invocation < start)) unreadSets++
        found.push(...findings(history, set, table, fates))
        ofSets.push(damageOf(set, table, fates))
        figures.add(history, set, table, fates)
      }
    }
    const anomalies = found.filter(({ name }) => !run.readsMayBeOld || name !== 'stale-read')
    const { acknowledged = 0, neverRead: unread = 0, duplicated = 0, stale = 0 } = figures.counts
    const all = (damage: DamageKind) => ofSets.flatMap((each) => each[damage])
    const damaged = { lost: all('lost'), duplicated: all('duplicated'), stale: all('stale') }
    const totals = { acknowledged, lost: damaged.lost.length, unread, duplicated, stale }
    const common = { checker: NAME, anomalies, stats: figures.all(), totals, ...namedDamage(history, damaged) }
    if (mayHaveLoss) return { ...common, ...concluded(anomalies, { ...LOSS_UNDECIDED, mayBe: 'lost-element' }) }
    if (anomalies.length > 0) return { ...common, verdict: 'invalid' }
    if (run.readsMayBeOld) return { ...common, ...ONLY_LOSS_CHECKED }
    return { ...common, ...concluded([], doubtOf(history, figures, unreadSets, run)) }
  },
}

/** The last read may come from a node that lags, so an element is lost only if there are final reads and all of them lack it. */
function staleUnlessGone(fates: readonly Fate[], { reads }: SetHistory, final: number): readonly Fate[] {
  const finalReads = reads.filter(({ invocation }) => invocation > final)
  const kept = new Set(finalReads.flatMap(({ elements }) => elements))
  const isGone = ({ element }: Fate) => finalReads.length > 0 && !kept.has(element)
  return fates.map((fate) => (fate.name === 'lost' && !isGone(fate) ? { ...fate, name: 'stale' } : fate))
}

type SetDamage = Required<DamagedOperations>

function damageOf({ adds, reads }: SetHistory, table: ElementTable, fates: readonly Fate[]): SetDamage {
  const lost = new Set(fates.flatMap(({ name, element }) => (name === 'lost' ? element : [])))
  const duplicated = new Set(table.duplicated.map(({ element }) => element))
  const copied = adds.filter(({ outcome, element }) => outcome !== 'fail' && duplicated.has(element))
  // A fate has only the first and the last read that missed its element.
  const stale = fates.flatMap(({ name, missing }) => (name === 'stale' && missing ? [missing.first, missing.last] : []))
  return {
    lost: adds.flatMap(({ outcome, element, invocation }) => (outcome === 'ok' && lost.has(element) ? invocation : [])),
    duplicated: [...new Map(copied.map(({ element, invocation }) => [element, invocation])).values()],
    stale: [...new Set(stale)].flatMap((read) => reads[read]?.invocation ?? []),
  }
}

/** Returns the reason why the run observed too little to be called valid, or undefined if it observed enough. */
function doubtOf(history: History, { counts }: SetFigures, unreadSets: number, run: RunFacts): Doubt | undefined {
  const { sets, reads, stable, neverRead } = counts
  if (!reads) return because('no-success', 'no set was ever read')
  if (!stable) return because('no-success', 'no element is known to have been added and read')
  if (neverRead === 1) return because('no-final-read', '1 acknowledged element was never read after it was added')
  if (neverRead)
    return because('no-final-read', `${neverRead} acknowledged elements were never read after they were added`)
  if (!run.expectsFinalPhase) return undefined
  if (finalPhaseStart(history) === undefined) return because('no-final-read', 'the final phase was never reached')
  return unreadSets === 0 ? undefined : because('no-final-read', `${unreadSets} of ${sets} sets have no final read`)
}
