import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { fact, proved, refuted, witnessed } from '../../../../checkers/raft/facts/sentences.ts'
import type { Completion } from '../../../../harness/contracts/client.ts'
import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../../harness/contracts/script.ts'
import { begin, kill, leaderAmong, ready, start, succeed } from '../../../../harness/contracts/script-steps.ts'
import { type AttemptSpec, SCRIPT_RECORD_FORMAT } from '../../../../harness/core/results/script-record.ts'
import { judgeAttempt, recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { judgeStoredAttempt } from '../../../../harness/run/attempt/judge-stored-attempt.ts'
import { runSimulatedAttempt, storeAttempt } from '../../../../harness/run/attempt/simulated-attempt.ts'
import { readRaftLog } from '../../../../harness/run/store/raft-log.ts'
import { RunStore } from '../../../../harness/run/store/store.ts'
import { raftKv } from '../../../../systems/raft-kv/system.ts'
import { logged, traceRecord } from '../../../support/raft-evidence.ts'
import { scriptSimCluster } from '../../../support/script-sim-cluster.ts'

const root = mkdtempSync(join(tmpdir(), 'ordeal-attempt-sim-'))
afterAll(() => rmSync(root, { recursive: true }))

const WRITE = { f: 'write', key: 'k', value: 2 }
const PLAN: AttemptSpec = {
  format: SCRIPT_RECORD_FORMAT,
  scenario: 'sample',
  form: 'only',
  system: 'register',
  settings: {},
  nodes: 3,
  seed: 7,
  attempt: 1,
}

function* sampleScript({ nodes, tell }: ScriptContext): Script {
  yield* ready(nodes, 1_000)
  const { node } = yield* leaderAmong(nodes, 0, 1_000)
  tell.role('L', node)
  tell.number('T', 1)
  tell.number('i', 1)
  tell.moment('killed n2', yield* kill('n2'))
  const { operation } = yield* succeed(node, WRITE, 1_000)
  tell.operation('write', operation)
  yield* start('n2')
}

function scenario(script: DirectedScenario['script']): DirectedScenario {
  return {
    name: 'sample',
    summary: 'a sample',
    forms: [],
    functions: ['write', 'read'],
    script,
    facts: (notes, { raft }) => [
      { name: 'there', kind: 'reached', status: 'proved', sentence: `L is ${notes.roles['L']}`, proofs: [] },
      {
        name: 'kept',
        kind: 'held',
        status: 'proved',
        sentence: `${raft.members[0]?.events.length} events`,
        proofs: [],
      },
    ],
  }
}

function attempt(script: DirectedScenario['script'], cluster = scriptSimCluster(3)) {
  return runSimulatedAttempt({
    scenario: scenario(script),
    system: raftKv,
    spec: PLAN,
    cluster,
    logged,
    startedAt: new Date(0),
    versions: { ordeal: '0' },
    replay: 'ordeal guarantees sample:only',
  })
}

describe('a simulated attempt', () => {
  it('is judged in memory: the facts from notes and evidence, and the client history by the checker', () => {
    const finished = attempt(sampleScript)
    const record = recordOf(finished)
    expect(record).toMatchObject({ outcome: 'held', verdict: 'valid', story: { roles: { L: 'n1' } } })
    expect(judgeAttempt(finished)).toEqual({
      outcome: record.outcome,
      verdict: record.verdict,
      totals: record.totals,
      facts: record.facts,
      results: record.results,
    })
    // n1's Raft log has five records: the script's write, two writes that the harness adds before the final reads, a
    // hard state, and an end marker.
    expect(record.facts[1]?.sentence).toBe('5 events')
    expect(Object.keys(record.story.operations)).toEqual(['write', 'final-n1', 'final-n2', 'final-n3'])
    expect(record).toMatchObject({ versions: { ordeal: '0', register: 'simulated' }, timings: { startMs: 0 } })
    expect(finished.evidence.raft.atRest).toBe(true)
  })

  it('reports its duration in simulated time, and repeats identically', () => {
    expect(attempt(sampleScript).details.timings.scriptMs).toBe(16) // Eight sequential requests take 2 ms each.
    expect(attempt(sampleScript).details).toEqual(attempt(sampleScript).details)
  })

  it('gets the same record from its stored files as in memory', () => {
    const cluster = scriptSimCluster(3)
    cluster.say(traceRecord('append n1>n2 t1 i0 e1:1', 0))
    const finished = attempt(sampleScript, cluster)
    const store = RunStore.createNamed(root, 'sample', '7-try1', new Date(0))
    storeAttempt(finished, store)
    store.close()
    const { record, history } = judgeStoredAttempt(store.directory, finished, { read: readRaftLog, logged })
    expect(record).toEqual(recordOf(finished))
    expect([...history.ops()]).toEqual([...finished.evidence.history.ops()])
    expect(readdirSync(join(store.directory, 'evidence')).sort()).toEqual([
      'about.json',
      'n1',
      'n2',
      'n3',
      'trace.json',
    ])
    const [first = ''] = readFileSync(join(store.directory, 'evidence', 'n1', 'log.jsonl'), 'utf8').split('\n')
    expect(JSON.parse(first)).toMatchObject({ type: 'entry', term: 1, index: 1 })
  })

  it('whose script stops early records the reason, and still heals and makes the final reads', () => {
    const record = recordOf(
      attempt(function* ({ tell }) {
        tell.role('L', 'n1')
        yield* kill('n3')
        throw new NotReached('no leader came')
      }),
    )
    expect(record).toMatchObject({ outcome: 'not reached', verdict: 'unknown', stopped: 'the script: no leader came' })
    expect(Object.keys(record.story.operations)).toEqual(['final-n1', 'final-n2', 'final-n3'])
  })

  it.each([
    ['a witnessed violation', () => witnessed('a read saw 3'), 'violated', 'invalid'],
    ['something that is missing', () => refuted('n2 lacks the entry'), 'not reached', 'unknown'],
    ['only proved facts', () => proved('nobody saw 3'), 'not reached', 'unknown'],
    ['facts that need the final reads', () => JSON.parse(''), 'not reached', 'unknown'],
  ])('whose closing write times out, with %s, is judged by what it has', (_, finding, outcome, verdict) => {
    const stuck = scriptSimCluster(3, (completion, { key }) => (key === 'flush' ? undefined : completion))
    const finished = attempt(sampleScript, stuck)
    const facts = () => [fact('reached', 'there', proved('L led')), fact('held', 'kept', finding())]
    const record = recordOf({ ...finished, scenario: { ...finished.scenario, facts } })
    expect(record).toMatchObject({ outcome, verdict, stopped: expect.stringMatching(/^the closing reads/) })
  })

  it('whose script stops early is invalid if two members committed different entries at one index', () => {
    const finished = attempt(function* (context) {
      yield* sampleScript(context)
      throw new NotReached('no leader came')
    })
    const { raft } = finished.evidence
    const members = raft.members.map((member, i) => ({
      ...member,
      events: member.events.map((event) => (i === 0 && event.type === 'entry' ? { ...event, term: 2 } : event)),
    }))
    expect(recordOf(finished).verdict).toBe('unknown')
    const record = recordOf({ ...finished, evidence: { ...finished.evidence, raft: { ...raft, members } } })
    expect(record).toMatchObject({ outcome: 'not reached', verdict: 'invalid', facts: [] })
    expect(record.results.at(-1)?.anomalies).toMatchObject([{ name: 'committed-entries-differ' }])
  })

  it('waits for pending operations before it collects evidence', () => {
    const silent = (completion: Completion, { f, key }: { readonly f: string; readonly key?: string }) =>
      f === 'write' && key === 'k' ? undefined : completion
    const { evidence } = attempt(
      function* () {
        yield* begin('n1', WRITE, 5_000)
      },
      scriptSimCluster(3, silent),
    )
    expect([...evidence.history.ops()].at(-1)).toMatchObject({ type: 'info', f: 'write', time: 5_000e6 })
  })

  it('throws CLIENT_BREACH if an answer does not match the schema of the workload', () => {
    const wrong = scriptSimCluster(3, (completion, { key }) =>
      key === 'k' ? { ...completion, value: 'two' } : completion,
    )
    expect(() => attempt(sampleScript, wrong)).toThrow(expect.objectContaining({ code: 'CLIENT_BREACH' }))
  })

  it('rethrows an error of its script', () => {
    expect(() =>
      attempt(function* () {
        yield* kill('n1')
        throw new Error('a mistake in the script')
      }),
    ).toThrow('a mistake in the script')
  })
})
