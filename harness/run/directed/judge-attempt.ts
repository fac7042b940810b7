/**
 * From what a play left to its record: facts from the story and the evidence, checkers from the clients' history.
 * Pure.
 */
import { compose } from '../../../checkers/compose.ts'
import type { DirectedScenario, ScriptEvidence } from '../../contracts/script.ts'
import { concludeFacts, type ScenarioOutcome } from '../../core/fact.ts'
import { SCRIPT_RECORD_FORMAT, type ScriptPlan, type ScriptRecord } from '../../core/results/script-record.ts'
import { failureRows } from '../../core/results/system-failure.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import { type CheckResult, mergeVerdicts, type Verdict } from '../../core/verdict.ts'
import { directedObject } from '../../workloads/directed.ts'
import type { AttemptFacts } from './attempt-files.ts'
import { logMoments } from './log-moments.ts'
import { messageExcerpt } from './message-excerpt.ts'

export type FinishedAttempt = {
  readonly scenario: DirectedScenario
  readonly plan: ScriptPlan
  /** How it went, with the story that the script told. */
  readonly play: AttemptFacts & { readonly story: ScriptNotes }
  readonly evidence: ScriptEvidence
}

/** What a play came to, without what is only for its report. */
export type Judgement = Pick<ScriptRecord, 'outcome' | 'verdict' | 'facts' | 'results'>

export function judgeAttempt({ scenario, plan, play, evidence }: FinishedAttempt): Judgement {
  const { story, stopped } = play
  const facts = stopped === undefined ? scenario.facts(story, evidence, plan.form) : []
  const outcome = concludeFacts(facts)
  const { checkers, schema, model } = directedObject(scenario)
  const checked = compose(checkers, evidence.history, {
    schema,
    model,
    requestedFaults: [],
    expectsFinalPhase: true,
  })
  const results = [...failureRows(play.failures ?? []), ...checked]
  return { outcome, verdict: verdictOf(outcome, results), facts, results }
}

export function recordOf(judged: FinishedAttempt): ScriptRecord {
  const { scenario, plan, play, evidence } = judged
  const { story, stopped, startedAt, versions, replay, timings } = play
  const { outcome, verdict, facts, results } = judgeAttempt(judged)
  const { messages, leftOut: messagesLeftOut } = messageExcerpt(story, evidence.raft.trace, facts)
  return {
    format: SCRIPT_RECORD_FORMAT,
    plan,
    summary: scenario.summary,
    ...(scenario.upstream === undefined ? {} : { upstream: scenario.upstream }),
    startedAt,
    outcome,
    ...(stopped === undefined ? {} : { stopped }),
    verdict,
    facts,
    story,
    results,
    logs: logMoments(story, evidence.raft),
    messages,
    messagesLeftOut,
    versions,
    timings,
    replay,
  }
}

/** A violation seen by clients stands even if the script was not reached. */
function verdictOf(outcome: ScenarioOutcome, results: readonly CheckResult[]): Verdict {
  const ofFacts: Verdict = outcome === 'held' ? 'valid' : outcome === 'violated' ? 'invalid' : 'unknown'
  const ofClients = results.flatMap(({ verdict }) => (verdict === 'not-applicable' ? [] : [verdict]))
  return mergeVerdicts([ofFacts, ...ofClients])
}
