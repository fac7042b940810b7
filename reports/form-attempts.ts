/** Collects and counts the attempts of one variant (form) of a directed scenario. */

import type { Crashes } from '../harness/core/crash.ts'
import { isFindingName } from '../harness/core/doubts/doubt.ts'
import {
  comparisonText,
  deathsIn,
  expectableIn,
  hiddenIn,
  meetsExpectation,
} from '../harness/core/results/expectation.ts'
import { hasOnlyKnown } from '../harness/core/results/known.ts'
import type { WriteDamage } from '../harness/core/results/missed-write.ts'
import type { CheckedRecord } from '../harness/core/results/open-questions.ts'
import { type AttemptSpec, type ScriptRecord, whyNotReached } from '../harness/core/results/script-record.ts'
import { addedTotals, type Totals } from '../harness/core/results/totals.ts'
import type { Broken } from '../harness/core/results/unexpected-anomalies.ts'
import type { Expectation } from '../harness/core/scenario.ts'
import { mergeVerdicts, type Verdict } from '../harness/core/verdict.ts'
import { crashLines } from './crash-sentences.ts'
import { totalsText } from './total-sentences.ts'

/** A try whose files were kept. `folder` holds these files and the report. */
export type KeptTry = { readonly record: ScriptRecord; readonly folder: string }

export type CrashedTry = { readonly folder: string; readonly crashes: Crashes }

/** All tries of one attempt. Only the last try counts. */
export type Tries = readonly KeptTry[]

/** The result of one attempt, with the number of tries that it needed. */
export type AttemptResult = Pick<ScriptRecord, 'outcome' | 'verdict' | 'violations' | 'totals'> & {
  readonly damage?: WriteDamage
  readonly tries: number
  readonly seconds: number
  /** For each try that had to be repeated, the reason why it did not reach the scenario's intended situation. */
  readonly missed?: readonly string[]
  /** For an invalid attempt, the names of the checks that failed and of the anomalies found. For an unknown one, the codes of its doubts. */
  readonly kinds?: readonly string[]
  /** The names of the crashes and exits that no fault explains, if there are any. */
  readonly deaths?: readonly string[]
  /** The anomalies that others had hidden, if the attempt was searched for them. */
  readonly hidden?: readonly Broken[]
  /** Set if the attempt is unknown only because of findings that `known` lists. */
  readonly isKnown?: true
  /** Set if only the checks of Raft's internal rules found a violation, which may be unrelated to the guarantee under test. */
  readonly isByMonitors?: true
}

/** The attempts of one form of a scenario. Only the try in `shown` is printed in detail. */
export type FormAttempts = {
  /** The plan of the first attempt. */
  readonly plan: AttemptSpec
  readonly results: readonly AttemptResult[]
  readonly shown: KeptTry | undefined
  /** The tries in which a crash first appeared, each with only those crashes. Tries that had to be repeated count too. */
  readonly crashed?: readonly CrashedTry[]
}

/**
 * Summarizes the runs of one variant (form) of a directed scenario. Each attempt may have been retried, and only its
 * last try counts. Every try must still have its files.
 */
export function formOf(plan: AttemptSpec, attempts: readonly Tries[]): FormAttempts {
  const last = attempts.flatMap((tries) => tries.at(-1) ?? [])
  const crashed = crashedTries(attempts.flat())
  return {
    plan,
    ...(crashed.length > 0 && { crashed }),
    results: attempts.flatMap((tries) => {
      const record = tries.at(-1)?.record
      if (record === undefined) return []
      const { outcome, verdict, totals, timings, violations, damage } = record
      const seconds = (timings.startMs + timings.scriptMs + timings.evidenceMs) / 1000
      const missed = tries.slice(0, -1).flatMap((each) => whyNotReached(each.record) ?? [])
      return [
        {
          outcome,
          verdict,
          totals,
          tries: tries.length,
          seconds,
          missed,
          kinds: expectableIn(record),
          ...findingsOfAttempt(record, plan),
          ...(violations && { violations }),
          ...(damage && { damage: damage.kind }),
        },
      ]
    }),
    shown: firstOfWorst(last) ?? last.find(({ record }) => record.crashes?.found.length) ?? last.at(-1),
  }
}

/** Returns the fields of an attempt's result that `known` and `expect` need, because the attempt's record may not be kept. */
export function findingsOfAttempt(
  record: CheckedRecord,
  { known }: AttemptSpec,
): Pick<AttemptResult, 'deaths' | 'hidden' | 'isKnown'> {
  const deaths = deathsIn(record)
  const hidden = hiddenIn(record)
  return {
    ...(deaths.length > 0 && { deaths }),
    ...(hidden.length > 0 && { hidden }),
    ...(hasOnlyKnown([record], known) && { isKnown: true }),
  }
}

function crashedTries(tries: readonly KeptTry[]): readonly CrashedTry[] {
  const seen = new Set<string>()
  return tries.flatMap(({ folder, record: { crashes } }) => {
    const found = crashes?.found.filter(({ name }) => !seen.has(name)) ?? []
    for (const { name } of found) seen.add(name)
    return found.length === 0 ? [] : { folder, crashes: { ...crashes, found } }
  })
}

export function formCrashLines({ crashed = [] }: FormAttempts): readonly string[] {
  return crashed.flatMap((each) => crashLines(each, `${each.folder}/`))
}

/** A violation is graver than a finding, such as an exit, and that is graver than an attempt that only proved nothing. */
export function gravityOf({ verdict, kinds = [] }: Pick<AttemptResult, 'verdict' | 'kinds'>): number {
  if (verdict !== 'unknown') return verdict === 'invalid' ? 3 : 0
  return kinds.some(isFindingName) ? 2 : 1
}

/** Returns the first of the gravest tries, unless all are valid. */
export function firstOfWorst(tries: readonly KeptTry[]): KeptTry | undefined {
  const gravity = ({ record }: KeptTry) => gravityOf({ verdict: record.verdict, kinds: expectableIn(record) })
  return tries.filter(gravity).sort((a, b) => gravity(b) - gravity(a))[0]
}

/** Returns the worst verdict of all attempts, and the names of everything that they found. */
export function foundIn(forms: readonly FormAttempts[]): {
  readonly verdict: Verdict
  readonly kinds: readonly string[]
} {
  const all = forms.flatMap(({ results }) => results)
  return {
    verdict: mergeVerdicts(all.map(({ verdict }) => verdict)),
    kinds: [...new Set(all.flatMap(({ kinds = [] }) => kinds))],
  }
}

/** Adds up the totals of all attempts. Tries that had to be repeated do not count. */
export function totalsOfForms(forms: readonly FormAttempts[]): Totals | undefined {
  return addedTotals(forms.flatMap(({ results }) => results.map(({ totals }) => totals)))
}

/** Returns one sentence with the totals, or none if the records come from a release that kept no totals. */
export function totalsLines(forms: readonly FormAttempts[]): readonly string[] {
  const totals = totalsOfForms(forms)
  return totals === undefined ? [] : [`Totals: ${totalsText(totals)}.`]
}

export type Compared = { readonly isMet: boolean; readonly sentence: string }

/** `--expect` is compared with all attempts together, because a defect seldom shows in every scenario variant and seed. */
export function comparedWith(expected: Expectation, forms: readonly FormAttempts[]): Compared {
  const { verdict, kinds: counted } = foundIn(forms)
  const passes = (result: AttemptResult) => result.verdict === 'valid' || result.isKnown
  if (expected.verdict === 'valid' && verdict !== 'valid' && forms.every(({ results }) => results.every(passes)))
    return { isMet: true, sentence: `The verdict is ${verdict}, but all that was found is listed as known.` }
  const shown = forms.flatMap((form) => form.shown?.record ?? [])
  const results = forms.flatMap((form) => form.results)
  const deaths = results.flatMap((result) => result.deaths ?? [])
  const kinds = [...counted, ...deaths]
  const hidden = results.flatMap((result) => result.hidden ?? [])
  const isMet = meetsExpectation(expected, verdict, shown, { kinds, deaths, hidden, known: forms[0]?.plan.known })
  return { isMet, sentence: comparisonText(expected, verdict, kinds, isMet) }
}

export type AttemptCounts = {
  /** The number of attempts. The name is part of the output of `--json`. */
  readonly plays: number
  readonly reached: number
  /** The number of attempts that reached the situation on their first try. */
  readonly firstTry: number
  /** The number of attempts in which the guarantee held and the clients' history was valid. */
  readonly held: number
  /** The number of attempts in which an assertion or a checker failed, even if the scenario never forced its intended situation. */
  readonly violated: number
  /** The median duration of each attempt's last try, from starting the cluster to collecting the evidence. */
  readonly medianSeconds: number
}

export function countsOf(results: readonly AttemptResult[]): AttemptCounts {
  const of = (matches: (result: AttemptResult) => boolean) => results.filter(matches).length
  return {
    plays: results.length,
    reached: of(({ outcome }) => outcome !== 'not reached'),
    firstTry: of(({ outcome, tries }) => outcome !== 'not reached' && tries === 1),
    held: of(({ outcome, verdict }) => outcome === 'held' && verdict === 'valid'),
    violated: of(({ verdict }) => verdict === 'invalid'),
    medianSeconds: median(results.map(({ seconds }) => seconds)),
  }
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  const upper = sorted[middle] ?? 0
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? 0) + upper) / 2
}

/** Returns the commit that CI gave to these attempts, if any. */
export function commitOf(forms: readonly Pick<FormAttempts, 'shown'>[]): string | undefined {
  return forms.map(({ shown }) => shown?.record.test?.commit).find(Boolean)
}
