import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import type { Scenario } from '../../../harness/core/scenario.ts'
import type { CheckResult } from '../../../harness/core/verdict.ts'
import { circumstancesOf, judge, type RunCircumstances } from '../../../harness/run/judge.ts'
import { runFacts } from '../../../harness/run/run-facts.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { SCENARIO } from '../../support/simulate.ts'

const EMPTY = new HistoryBuilder().finish()
const VALID: CheckResult = { checker: 'linearizability', verdict: 'valid', anomalies: [], stats: {} }
const STALE: CheckResult = {
  ...VALID,
  verdict: 'invalid',
  anomalies: [{ name: 'stale-read', sentence: 'stale', ops: [1] }],
}
const CALM: RunCircumstances = { versions: { ordeal: '1' }, startedAt: 'then', leftOut: ['x'], replay: 'ordeal run' }

const INSIDE = { nodes: [], endNs: 1, violationNs: 1, events: [], moments: [], messages: [], messagesLeftOut: 0 }

function judged(checked: readonly CheckResult[], circumstances = CALM, scenario: Partial<Scenario> = {}) {
  return judge({ ...SCENARIO, ...scenario }, EMPTY, checked, circumstances)
}

describe('judging again from a record', () => {
  it.each<readonly [what: string, circumstances: RunCircumstances]>([
    ['came back', CALM],
    ['had leaders', { ...CALM, leaderChanges: 3, leaders: [{ timeNs: 5, leader: 'n1' }] }],
    ['knows the wall clock', { ...CALM, zeroAt: '2026-08-05T14:13:12.000Z' }],
    ['was looked at inside', { ...CALM, inside: INSIDE }],
    ['had a node without memory', { ...CALM, limitsReached: ['n1 had no memory'] }],
    ['did not come back', { ...CALM, notRecovered: 'n2 does not answer' }],
  ])('a run that %s gives the same record', (_what, circumstances) => {
    const record = judged([VALID], circumstances)
    expect(circumstancesOf(record)).toEqual(circumstances)
    expect(judged([VALID], circumstancesOf(record))).toEqual(record)
  })
})

describe('the verdict of a run', () => {
  it('that did not come back is unknown and says so, but a witness against safety stands', () => {
    const away = { ...CALM, notRecovered: 'n2 does not answer' }
    expect(judged([VALID], away)).toMatchObject({
      verdict: 'unknown',
      reasons: ['recovery: not live after the final heal: n2 does not answer'],
    })
    expect(judged([STALE], away).verdict).toBe('invalid')
  })

  it('is not changed by a node that reached a limit, which the reader is told first', () => {
    const short = { ...CALM, limitsReached: ['n1 had no memory'] }
    expect(judged([VALID], short)).toMatchObject({ verdict: 'valid', reasons: ['n1 had no memory'] })
    expect(judged([STALE], short)).toMatchObject({ verdict: 'invalid', reasons: ['n1 had no memory'] })
    const reasons = ['n1 had no memory', 'recovery: not live after the final heal: gone']
    expect(judged([VALID], { ...short, notRecovered: 'gone' })).toMatchObject({ verdict: 'unknown', reasons })
  })

  it('is unknown where no checker applied', () => {
    expect(judged([{ ...VALID, verdict: 'not-applicable', reason: 'no model' }]).verdict).toBe('unknown')
  })

  it.each([
    [{ verdict: 'invalid' }, true],
    [{ verdict: 'invalid', anomaly: 'stale-read' }, true],
    [{ verdict: 'invalid', anomaly: 'lost-write' }, false],
    [{ verdict: 'valid' }, false],
  ] as const)('invalid by a stale read meets the expectation %j: %s', (expected, met) => {
    expect(judged([STALE], CALM, { expect: expected }).expectationMet).toBe(met)
  })

  it('says nothing about expectations where there was none', () => {
    expect('expectationMet' in judged([VALID])).toBe(false)
  })
})

it('expects no final reads of objects that cannot be read', () => {
  const expectsReads = (name: string) => runFacts(SCENARIO, workloadNamed(name)).expectsFinalPhase
  expect(['register', 'plain-queue', 'lock'].map(expectsReads)).toEqual([true, true, false])
})

describe('what checkers allow a system by its documentation', () => {
  const facts = (scenario: Partial<Scenario>) => runFacts({ ...SCENARIO, ...scenario }, workloadNamed('pubsub'))
  const rabbitmq = (metadata: string, version?: string) => {
    const scenario = { system: 'rabbitmq', settings: { metadata }, ...(version === undefined ? {} : { version }) }
    return facts(scenario).bindingsMayLag
  }

  it('is that bindings may lag, where RabbitMQ keeps them in Khepri', () => {
    expect(rabbitmq('by-version', '4.3.6')).toBe(true)
    expect(rabbitmq('khepri', '4.0.5')).toBe(true)
    expect(rabbitmq('by-version')).toBe(true) // an image of the user's, of any version
    expect(rabbitmq('by-version', '4.0.5')).toBe(undefined)
    expect(rabbitmq('mnesia', '4.0.5')).toBe(undefined)
    expect(facts({ system: 'etcd', version: '3.5.16', settings: {} }).bindingsMayLag).toBe(undefined)
  })
})
