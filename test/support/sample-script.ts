/** Sample records of attempts at directed scenarios, for the tests of reports. They are built from made-up evidence. */
import { compose } from '../../checkers/compose.ts'
import { concludeFacts } from '../../harness/core/fact.ts'
import type { History } from '../../harness/core/history/history.ts'
import { SCRIPT_RECORD_FORMAT, type ScriptRecord } from '../../harness/core/results/script-record.ts'
import { logMoments } from '../../harness/run/attempt/log-moments.ts'
import { messageExcerpt } from '../../harness/run/attempt/message-excerpt.ts'
import { DIRECTED_SCHEMA } from '../../harness/workloads/directed.ts'
import { SCENARIOS } from '../../systems/scenarios.ts'
import { LEADER_CRASH_FULL, OVERWRITTEN_8D } from '../nemesis/scenarios/forgeries.ts'
import { type Forgery, forged } from './raft-evidence.ts'

export type SampleScript = { readonly record: ScriptRecord; readonly history: History }

function sample(scenario: string, form: string, forgery: Forgery, stopped?: string): SampleScript {
  const { story, evidence } = forged(forgery)
  const found = SCENARIOS.find(({ name }) => name === scenario)
  const facts = stopped === undefined ? (found?.facts(story, evidence, form) ?? []) : []
  const outcome = concludeFacts(facts)
  const { messages, leftOut } = messageExcerpt(story, evidence.raft.trace)
  const record: ScriptRecord = {
    format: SCRIPT_RECORD_FORMAT,
    plan: {
      format: SCRIPT_RECORD_FORMAT,
      scenario,
      form,
      system: 'etcd',
      version: '3.7.3',
      settings: { peers: 'proxied' },
      nodes: 5,
      attempt: 1,
    },
    summary: found?.summary ?? '',
    startedAt: '2026-08-05T14:13:12.000Z',
    outcome,
    ...(stopped === undefined ? {} : { stopped }),
    verdict: outcome === 'held' ? 'valid' : outcome === 'violated' ? 'invalid' : 'unknown',
    facts,
    story,
    results: compose(['linearizability'], evidence.history, {
      schema: DIRECTED_SCHEMA,
      model: 'versioned-register',
      requestedFaults: [],
      expectsFinalPhase: false,
    }),
    logs: logMoments(story, evidence.raft),
    messages,
    messagesLeftOut: leftOut,
    versions: { ordeal: '0.1.0', etcd: '3.7.3' },
    timings: { startMs: 4_200, scriptMs: 10_100, evidenceMs: 2_500 },
    replay: `ordeal guarantees ${scenario}:${form} --system etcd`,
  }
  return { record, history: evidence.history }
}

export const heldScript = () => sample('old-term-entry-overwritten', 'figure-8d', OVERWRITTEN_8D)

/** In this attempt, the surviving nodes have another entry in place of the acknowledged one. */
export const violatedScript = () =>
  sample('leader-crash-after-commit', 'full', {
    ...LEADER_CRASH_FULL,
    logs: Object.fromEntries(
      Object.entries(LEADER_CRASH_FULL.logs).map(([node, log]) => [node, log.replace('E2:3 H2,3', 'E3:2 H3,2')]),
    ),
  })

export const stoppedScript = () =>
  sample('leader-crash-after-commit', 'full', LEADER_CRASH_FULL, 'the script: no leader <b>came</b>')

/** An attempt from outside, whose last step shows every state of a node and of the write that fits on this many nodes. */
export function outsideScript(evidence = 'markers', nodes = 5) {
  const { record, history } = heldScript()
  const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`)
  const writes = ['found', 'holds', 'not found', 'lacks', 'dropped']
  const states = ['leads', 'paused', 'cut off', 'crashed', undefined, 'candidate']
  const guess = { cause: 'A new leader reads <early>.', cure: 'Wait for a barrier.' }
  const logs = names.map((node) => ({ node, commit: 0, overwritten: [] }))
  const calm = { sentence: 'A client writes to n1.', status: 'proved', facts: [], answers: [], logs, links: [names] }
  const last = {
    ...calm,
    status: 'refuted',
    facts: ['kept'],
    logs: logs.map((log, i) => ({ ...log, write: writes[i], state: states[i] })),
    links: [
      ['n1', 'n2'],
      ['n2', ...names.slice(3)],
    ],
  }
  const changes = {
    plan: { ...record.plan, scenario: 'survives', form: 'crash', system: 'mine', settings: {}, nodes },
    summary: 'an acknowledged write survives',
    story: { ...record.story, roles: { L: 'n1' }, numbers: {} },
    outcome: 'violated',
    verdict: 'invalid',
    facts: [
      { name: 'there', kind: 'reached', status: 'proved', sentence: 'n1 acknowledged 7', proofs: [] },
      { name: 'kept', kind: 'held', status: 'refuted', sentence: 'a read missed 7', proofs: [], guess },
    ],
    sequence: { indexes: [], steps: [...Array(8).fill(calm), last] },
  }
  return { record: { ...record, ...changes, evidence, hasNoLogs: true, logs: [], messages: [] }, history }
}
