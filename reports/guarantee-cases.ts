/** Describes the tested Raft guarantees and the result of each scenario variant (form), for the terminal and the page. */

import { concludeFacts, type Fact } from '../harness/core/fact.ts'
import { areOnlyAssertions } from '../harness/core/results/assertion.ts'
import { damageHeadline } from '../harness/core/results/missed-write.ts'
import {
  type AttemptSpec,
  EXITED,
  isStallName,
  type ScriptRecord,
  type Violation,
} from '../harness/core/results/script-record.ts'
import type { GuaranteeCase } from '../harness/core/sequence.ts'
import type { Verdict } from '../harness/core/verdict.ts'
import { findingsIn } from './doubt-sentences.ts'
import { countsOf, type FormAttempts } from './form-attempts.ts'

/** The attempts of one scenario variant on one system, with a summary and the guarantee that the scenario tests. */
export type ReportedForm = FormAttempts & { readonly summary: string; readonly guarantee: GuaranteeCase | undefined }

/** A scenario variant that did not run. `name` is SCENARIO:FORM, and `reason` reads like 'needs 5 nodes, but the cluster has 3'. */
export type LeftOutForm = {
  readonly system: string
  readonly name: string
  readonly reason: string
  /** Set if a signal kept the form from finishing. The command has then not passed. */
  readonly isInterrupted?: true
}

export type Heading = {
  readonly id: string
  readonly title: string
  readonly about: string
  readonly cases: readonly { readonly is: GuaranteeCase | undefined; readonly title: string }[]
}

/** A kind of failure, and its evidence in one attempt. */
export type ObservedFailure = { readonly headline: string; readonly sentence: string }

/** The record's `damage` has the headline of the other violations. */
const VIOLATIONS: Readonly<Partial<Record<Violation, string>>> = {
  'two-leaders': 'Two nodes led the same term',
  'term-went-back': 'A node forgot its term',
  'majority-stalled': 'The cluster stalled',
  'no-write-served': 'The cluster never served again',
}

export const HEADINGS: readonly Heading[] = [
  {
    id: 'committed',
    title: 'A committed entry survives its leader’s crash',
    about:
      'A leader acknowledges a write only when enough nodes have stored its entry. If the leader crashes right ' +
      'afterwards, the next leader must have the entry, even if nobody else heard that it was committed.',
    cases: [{ is: 'survives', title: 'The entry survives' }],
  },
  {
    id: 'not-committed',
    title: 'An entry that was not committed is rolled back, or committed later by a new leader',
    about:
      'If a leader is lost before enough nodes have stored an entry, the election decides. A new leader without the ' +
      'entry overwrites it. In Raft, a new leader with the entry commits it once an entry of its own term reaches a majority. ' +
      'Either way, all nodes end with the same log.',
    cases: [
      { is: 'rolled-back', title: 'The entry is rolled back' },
      { is: 'committed-later', title: 'The entry is committed later' },
    ],
  },
  {
    id: 'figure-8',
    title: 'An earlier leader’s entry is safe only once the new leader commits one of its own (Raft paper, Figure 8)',
    about:
      'Figure 8 of the Raft paper gives the reason for the second guarantee. An entry of an old term can be on a majority ' +
      'and still be overwritten. It is safe only when an entry of the leader’s own term follows it on a majority. ' +
      'These forms control each message between the nodes. From outside, uncommitted-write-on-majority forces the overwrite.',
    cases: [
      { is: 'figure-8-overwritten', title: 'An entry on a majority is overwritten (d)' },
      { is: 'figure-8-committed', title: 'A later entry commits it (e)' },
    ],
  },
  { id: 'others', title: 'Other scenarios', about: '', cases: [{ is: undefined, title: 'Other scenarios' }] },
]

/** Returns the guarantee under which a scenario is listed, or undefined ("Other scenarios") if it names no known guarantee. */
export function caseOf({ guarantee }: ReportedForm): GuaranteeCase | undefined {
  return HEADINGS.flatMap(({ cases }) => cases).find(({ is }) => is === guarantee)?.is
}

export function formsUnder({ cases }: Heading, forms: readonly ReportedForm[]): readonly ReportedForm[] {
  return cases.flatMap(({ is }) => forms.filter((form) => caseOf(form) === is))
}

/** Returns the compose file's name if there is one, because all compose projects share the system name 'attached'. */
export function systemName({ system, attached }: AttemptSpec): string {
  return attached?.compose ?? system
}

export function formName({ scenario, form }: AttemptSpec): string {
  return `${scenario}:${form}`
}

/** `text` is for a table, such as 'held 2/3'. `phrase` can stand alone, such as 'guarantee held in 2 of 3 attempts'. */
type FormResult = { readonly verdict: Verdict; readonly text: string; readonly phrase: string }

/** 'violated' counts only attempts in which the scenario's setup succeeded. */
export function resultOf({ results }: FormAttempts): FormResult {
  const { plays: total, reached, held, violated: invalid } = countsOf(results)
  const violated = results.filter(
    ({ outcome, verdict, isByMonitors }) => outcome !== 'not reached' && verdict === 'invalid' && !isByMonitors,
  ).length
  // A stall breaks neither guarantee, so it does not make a stale read a violation of one.
  const isOnly = (only: Violation, violations: readonly Violation[] = []) =>
    violations[0] === only && violations.every((each) => each === only || isStallName(each))
  const areAll = (only: Violation) =>
    invalid > 0 && results.filter(({ violations }) => isOnly(only, violations)).length === invalid
  const result = (verdict: Verdict, word: string, count: number, words = word) => ({
    verdict,
    text: `${word} ${count}/${total}`,
    phrase: count === 1 && total === 1 ? words : `${words} in ${count} of ${total} attempts`,
  })
  const asserted = results.filter(({ kinds = [] }) => areOnlyAssertions(kinds)).length
  if (invalid > 0 && asserted === invalid) return result('invalid', 'assertion failed', invalid)
  const isStale = results.every(({ damage = 'stale' }) => damage === 'stale')
  if (areAll('stale-read')) return result('invalid', isStale ? 'stale read' : 'missed write', invalid)
  if (areAll('majority-stalled')) return result('invalid', 'stalled', invalid, 'cluster stalled')
  if (areAll('no-write-served')) return result('invalid', 'stuck', invalid, 'cluster stuck')
  if (invalid > 0 && violated > 0) return result('invalid', 'violated', violated, 'guarantee violated')
  if (invalid > 0) return result('invalid', 'invalid', invalid)
  if (held === total) return result('valid', 'held', held, 'guarantee held')
  const having = (code: string) => results.filter(({ kinds }) => kinds?.includes(code)).length
  if (having(EXITED) > 0) return result('unknown', 'exited', having(EXITED), 'server exited')
  if (having('replica-behind') > 0) return result('unknown', 'behind', having('replica-behind'), 'replica behind')
  if (reached < total) return result('unknown', 'reached', reached, 'situation reached')
  return result('unknown', 'held', held, 'guarantee confirmed')
}

/** Returns a failed assertion's usual cause and fix: in an invalid run for assertions on the guarantee, otherwise for those on setup. */
export function guessText({ verdict }: ScriptRecord, { kind, status, guess }: Fact): string | undefined {
  if (guess === undefined || status !== 'refuted' || (kind === 'held') !== (verdict === 'invalid')) return undefined
  return `Usual cause (a guess): ${guess.cause} Usual cure: ${guess.cure}`
}

/** Returns the guess that a user's scenario gives with its first failed assertion, since early failures are closest to the bug. */
export function firstGuess(record: ScriptRecord): string | undefined {
  return record.facts.flatMap((fact) => guessText(record, fact) ?? [])[0]
}

/** Returns what an invalid attempt from outside has shown, with the worst first. */
export function observationsOf({ damage, violations = [], results }: ScriptRecord): readonly ObservedFailure[] {
  const others = violations.flatMap((violation) => {
    const checks = results.filter(({ checker }) => isStallName(violation) || checker === 'terms')
    const sentence = checks.flatMap(({ anomalies }) => anomalies).find(({ name }) => name === violation)?.sentence
    const headline = VIOLATIONS[violation]
    return headline && sentence ? { headline, sentence } : []
  })
  return damage ? [{ headline: damageHeadline(damage), sentence: damage.sentence }, ...others] : others
}

/** Returns why the displayed attempt is not valid, or undefined if it is. */
export function findingOf({ shown }: FormAttempts): string | undefined {
  if (shown === undefined || shown.record.verdict === 'valid') return undefined
  const { facts, results, stopped, verdict } = shown.record
  if (verdict === 'invalid') {
    const [worst] = observationsOf(shown.record)
    if (worst !== undefined) return `${worst.headline}: ${worst.sentence}`
    const refuted = concludeFacts(facts) === 'violated' ? facts.find(({ status }) => status === 'refuted') : undefined
    return (refuted ?? results.flatMap(({ anomalies }) => anomalies)[0])?.sentence
  }
  return (
    findingsIn(shown.record)[0]?.sentence ??
    shown.record.stall?.sentence ??
    stopped ??
    facts.find(({ status }) => status !== 'proved')?.sentence ??
    results.find((each) => each.verdict === 'unknown')?.reason
  )
}
