/**
 * Turns a finished attempt of a directed scenario into its record. The scenario's own checks (its facts) examine the
 * script's notes and the nodes' logs, and the usual checkers judge the clients' history.
 */

import { compose } from '../../../checkers/compose.ts'
import { recheckResults } from '../../../checkers/recheck.ts'
import type { DirectedScenario, ScriptEvidence } from '../../contracts/script.ts'
import { concludeFacts, type ScenarioOutcome } from '../../core/fact.ts'
import { SCRIPT_RECORD_FORMAT, type ScriptPlan, type ScriptRecord } from '../../core/results/script-record.ts'
import { failureRows } from '../../core/results/system-failure.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import { type CheckResult, mergeVerdicts, type Verdict } from '../../core/verdict.ts'
import { checksOf } from './attempt-clients.ts'
import type { AttemptFacts } from './attempt-files.ts'
import { withDefaultFacts } from './default-facts.ts'
import { logMoments } from './log-moments.ts'
import { messageExcerpt } from './message-excerpt.ts'

export type FinishedAttempt = {
  readonly scenario: DirectedScenario
  readonly plan: ScriptPlan
  /** The circumstances of the attempt, and the notes that its script recorded. */
  readonly details: AttemptFacts & { readonly story: ScriptNotes }
  readonly evidence: ScriptEvidence
}

/** The result of an attempt, without the details that only its report needs. */
export type Judgement = Pick<ScriptRecord, 'outcome' | 'verdict' | 'facts' | 'results'>

export function judgeAttempt({ scenario, plan, details, evidence }: FinishedAttempt): Judgement {
  const { story: notes, stopped } = details
  const checks = checksOf(scenario, plan)
  const results = [...failureRows(details.failures ?? []), ...compose(checks.checkers, evidence.history, checks.facts)]
  const form = scenario.forms.find(({ name }) => name === plan.form)
  const facts =
    stopped === undefined
      ? withDefaultFacts(scenario.facts?.(notes, evidence, plan.form), form, evidence.history, results)
      : []
  const outcome = concludeFacts(facts)
  return { outcome, verdict: verdictOf(outcome, results), facts, results }
}

export function recordOf(judged: FinishedAttempt): ScriptRecord {
  const { scenario, plan, details, evidence } = judged
  const { story: notes, stopped, warnings, startedAt, versions, replay, timings } = details
  const { outcome, verdict, facts, results } = judgeAttempt(judged)
  const hasAnomaly = results.some(({ anomalies }) => anomalies.length > 0)
  // A workload's appends would crowd out the elections, unless the script has named the entry that matters.
  const numbers = plan.load === undefined ? notes.numbers : { i: Number.POSITIVE_INFINITY, ...notes.numbers }
  const { messages, leftOut: messagesLeftOut } = messageExcerpt({ ...notes, numbers }, evidence.raft.trace, facts)
  return {
    format: SCRIPT_RECORD_FORMAT,
    plan,
    summary: scenario.summary,
    ...(scenario.upstream === undefined ? {} : { upstream: scenario.upstream }),
    startedAt,
    outcome,
    ...(stopped === undefined ? {} : { stopped }),
    ...(warnings === undefined ? {} : { warnings }),
    verdict,
    facts,
    story: notes,
    results,
    ...(hasAnomaly && {
      confirmation: { twin: recheckResults(evidence.history, checksOf(scenario, plan).facts, results) },
    }),
    logs: logMoments(notes, evidence.raft),
    ...(evidence.raft.members.length === 0 && { hasNoLogs: true }),
    messages,
    messagesLeftOut,
    versions,
    timings,
    replay,
  }
}

/**
 * Merges the result of the scenario's own checks with the checkers' verdicts. A violation in the clients' history makes
 * the verdict invalid, even if the script failed to force its intended situation.
 */
function verdictOf(outcome: ScenarioOutcome, results: readonly CheckResult[]): Verdict {
  const ofFacts: Verdict = outcome === 'held' ? 'valid' : outcome === 'violated' ? 'invalid' : 'unknown'
  const ofClients = results.flatMap(({ verdict }) => (verdict === 'not-applicable' ? [] : [verdict]))
  return mergeVerdicts([ofFacts, ...ofClients])
}
