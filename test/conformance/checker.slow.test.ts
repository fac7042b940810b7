import { describe, expect, it } from 'vitest'
import { CHECKERS } from '../../checkers/index.ts'
import { isolation } from '../../checkers/isolation/isolation.ts'
import { linearizability } from '../../checkers/linearizability/linearizability.ts'
import { setFull } from '../../checkers/set-full/set-full.ts'
import { CHECKER_LAWS, checkerLaws, expectAsDeclared, type Sample } from '../../harness/conformance/checker-laws.ts'
import { declaredSamples } from '../../harness/conformance/declared-samples.ts'
import type { Budget, Checker } from '../../harness/contracts/checker.ts'
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { Scenario } from '../../harness/core/scenario.ts'
import type { Anomaly, CheckResult } from '../../harness/core/verdict.ts'
import { mixedScenario, simulate } from '../../harness/execute/elections/seeds.ts'
import { runFacts } from '../../harness/run/judge/run-facts.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'
import { watchScenario } from '../support/sample-watches.ts'
import { play, SCENARIO } from '../support/simulate.ts'
import { BROKER_SAMPLES } from './broker-samples.ts'

function sample(name: string, overrides: Partial<Scenario>): Sample {
  const scenario = { ...SCENARIO, ...overrides }
  const facts = { ...runFacts(scenario, workloadNamed(scenario.workload)), inside: NOTHING_INSIDE }
  return { name, history: play(scenario).history, facts }
}

/**
 * Evidence about the nodes' internals that contains no Raft log. The checker settled-linearizability then cannot learn
 * whether an `info` write took effect, so it checks only what the clients saw.
 */
const NOTHING_INSIDE = { raft: { members: [], atRest: false }, logged: () => undefined }

const BUG = resolveSettings(raftKv.options, { bug: 'leader-local-read', 'check-quorum': 'off' })
const HEALTHY = sample('healthy', { timeMs: 10_000 })
const BROKEN = sample('broken', { settings: BUG, nemeses: [{ family: 'partition', target: 'leader' }], timeMs: 30_000 })
const SAMPLES = [HEALTHY, sample('without faults', { nemeses: [], timeMs: 3_000 }), BROKEN]

describe('the sample register histories', () => {
  it.each([
    [HEALTHY, 'valid'],
    [BROKEN, 'invalid'],
  ] as const)('the $0.name history is $1', ({ history, facts }, verdict) => {
    expect(linearizability.check(history, facts, { steps: 1e7, bytes: 1e9 }).verdict).toBe(verdict)
  })
})

const OF_SETS = [
  sample('a healthy set', { workload: 'set', timeMs: 10_000 }),
  sample('a set without faults', { workload: 'set', nemeses: [], timeMs: 3_000 }),
  sample('a broken set', {
    workload: 'set',
    settings: BUG,
    nemeses: [{ family: 'partition', target: 'leader' }],
    timeMs: 20_000,
  }),
]

describe('the sample set histories', () => {
  it.each(OF_SETS.map((each, i) => [each, ['valid', 'valid', 'invalid'][i]] as const))(
    'the history of $0.name is $1',
    ({ history, facts }, verdict) => {
      expect(setFull.check(history, facts, { steps: 1e7, bytes: 1e9 }).verdict).toBe(verdict)
    },
  )
})

describe('the sample broker histories', () => {
  it.each(CHECKERS.flatMap((checker) => (BROKER_SAMPLES[checker.name] ?? []).map((each) => ({ checker, ...each }))))(
    '$checker.name gives the $name history its expected verdict',
    ({ checker, name, history, facts }) => {
      const { verdict } = checker.check(history, facts, { steps: 1e7, bytes: 1e9 })
      expect(verdict).toBe(name === 'healthy' ? 'valid' : 'invalid')
    },
  )
})

const OF_WATCHES = ['none', 'watch-tears-transaction'].map((bug) =>
  sample(`of watches with bug=${bug}`, watchScenario(bug, { timeMs: 6_000 })),
)
const OF_ELECTIONS = ['none', 'accepts-old-ballot'].map((bug) => {
  const scenario = mixedScenario('multi-paxos', 2, bug)
  const facts = runFacts(scenario, workloadNamed('leadership'))
  return { name: `of an election with the bug ${bug}`, history: simulate(scenario).history, facts }
})

const TXN_KV = { system: 'txn-kv', workload: 'append', settings: { isolation: 'serializable', bug: 'none' } }
const OF_TRANSACTIONS = [
  sample('of healthy transactions', { ...TXN_KV, timeMs: 6_000 }),
  sample('of broken transactions', {
    ...TXN_KV,
    settings: { ...TXN_KV.settings, bug: 'write-skew' },
    nemeses: [],
    rate: 1_000,
    timeMs: 1_500,
  }),
]

it('the healthy sample of transactions is valid, and the broken one is invalid', () => {
  const results = OF_TRANSACTIONS.map(({ history, facts }) =>
    isolation.check(history, facts, { steps: 1e7, bytes: 1e9 }),
  )
  expect(results.map(({ verdict }) => verdict)).toEqual(['valid', 'invalid'])
})

/**
 * These checkers read the nodes' internal state, which this file's sample histories lack. They are tested here only on
 * the examples in their own definitions, and further in test/checkers/raft/.
 */
const OF_EVIDENCE = ['raft-log', 'state-hash', 'broker-logs', 'terms']
for (const checker of CHECKERS) {
  if (OF_EVIDENCE.includes(checker.name)) checkerLaws(checker)
  else if (checker.name === 'watch') checkerLaws(checker, OF_WATCHES)
  else if (checker.name === 'leadership') checkerLaws(checker, OF_ELECTIONS)
  else if (
    [
      'lease-expiry',
      'eventually',
      'delivery',
      'durable-writes',
      'written-values',
      'durable-commits',
      'availability',
      'producer',
      'tables',
      'topology',
    ].includes(checker.name)
  )
    checkerLaws(checker)
  else if (checker === isolation) checkerLaws(checker, OF_TRANSACTIONS)
  else checkerLaws(checker, BROKER_SAMPLES[checker.name] ?? (checker === setFull ? OF_SETS : SAMPLES))
}

type Change = (result: CheckResult, history: History, budget: Budget) => CheckResult

/** Returns the linearizability checker with a planted bug that changes its results. */
function mistaken(change: Change): Checker {
  return {
    ...linearizability,
    check: (history, facts, budget) => change(linearizability.check(history, facts, budget), history, budget),
  }
}

const ofAnomalies = (change: (anomaly: Anomaly) => Anomaly): Checker =>
  mistaken((result) => ({ ...result, anomalies: result.anomalies.map(change) }))

let calls = 0

describe('the laws of checkers catch', () => {
  it.each<readonly [string, string, Checker]>([
    [
      'a result that changes from call to call',
      'the same result',
      mistaken((result) => ({ ...result, stats: { n: calls++ } })),
    ],
    ['a result that is not valid JSON', 'plain JSON', mistaken((result) => ({ ...result, stats: { ns: Number.NaN } }))],
    ['a result under another name', 'plain JSON', mistaken((result) => ({ ...result, checker: 'other' }))],
    [
      'an empty history that is refused',
      'without throwing',
      mistaken((result, { length }) => {
        if (length === 0) throw new Error('nothing to judge')
        return result
      }),
    ],
    [
      'an empty history that is called valid',
      'without throwing',
      mistaken((result) => ({ ...result, verdict: 'valid' })),
    ],
    ['a verdict of invalid without an anomaly', 'gives a reason', mistaken((result) => ({ ...result, anomalies: [] }))],
    ['an unknown without a reason', 'gives a reason', mistaken(({ reason: _, ...result }) => result)],
    ['a witness out of order', 'anomalies with', ofAnomalies((found) => ({ ...found, ops: [...found.ops].reverse() }))],
    [
      'a witness outside the history',
      'anomalies with',
      ofAnomalies((found) => ({ ...found, ops: [...found.ops, 1e9] })),
    ],
    ['an anomaly that is not declared', 'it declares', ofAnomalies((found) => ({ ...found, name: 'other' }))],
    ['an anomaly without a sentence', 'anomalies with', ofAnomalies((found) => ({ ...found, sentence: '' }))],
    [
      'a valid verdict when the budget has run out',
      'smaller budget',
      mistaken((result, _, { steps }) => (steps < 100 ? { ...result, verdict: 'valid' } : result)),
    ],
    [
      'an anomaly that is reported only for a prefix',
      'in a prefix',
      mistaken((result, { length }) =>
        length < BROKEN.history.length ? { ...result, verdict: 'invalid' } : { ...result, verdict: 'valid' },
      ),
    ],
  ])('%s', (_, part, checker) => {
    const law = CHECKER_LAWS.find(({ name }) => name.includes(part))
    expect(() => law?.holds(checker, BROKEN)).toThrow()
    expect(() => law?.holds(linearizability, BROKEN)).not.toThrow()
  })
})

describe('a checker’s declared samples catch', () => {
  it.each<readonly [string, Checker]>([
    ['a checker that finds nothing', mistaken((result) => ({ ...result, verdict: 'valid' }))],
    ['a checker that accepts nothing', mistaken((result) => ({ ...result, verdict: 'invalid' }))],
    ['an anomaly under the wrong name', ofAnomalies((found) => ({ ...found, name: 'stale-read' }))],
    ['a recheck that misses the anomaly', { ...linearizability, twin: () => [] }],
  ])('%s', (_, checker) => {
    expect(() => declaredSamples(checker).map((sample) => expectAsDeclared(checker, sample))).toThrow()
  })
})
