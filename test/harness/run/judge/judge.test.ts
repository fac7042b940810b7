import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import type { RunCircumstances } from '../../../../harness/core/results/record.ts'
import type { Scenario } from '../../../../harness/core/scenario.ts'
import type { CheckResult } from '../../../../harness/core/verdict.ts'
import { circumstancesOf, judge } from '../../../../harness/run/judge/judge.ts'
import { runFacts } from '../../../../harness/run/judge/run-facts.ts'
import { workloadNamed } from '../../../../harness/workloads/index.ts'
import { SCENARIO } from '../../../support/simulate.ts'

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
    ['recovered', CALM],
    ['had leaders', { ...CALM, leaderChanges: 3, leaders: [{ timeNs: 5, leader: 'n1' }] }],
    ['has a wall-clock start time', { ...CALM, zeroAt: '2026-08-05T14:13:12.000Z' }],
    ['has timings', { ...CALM, timings: { imagesMs: 1, mainMs: 2 } as never }],
    ['has events from inside the nodes', { ...CALM, inside: INSIDE }],
    ['had a node run out of memory', { ...CALM, limitsReached: ['n1 had no memory'] }],
  ])('a run that %s gives the same record', (_what, circumstances) => {
    const record = judged([VALID], circumstances)
    expect(circumstancesOf(record)).toEqual(circumstances)
    expect(judged([VALID], circumstancesOf(record))).toEqual(record)
  })
})

describe('the verdict of a run', () => {
  it('that did not recover is unknown with the reason, unless a checker found a violation', () => {
    const away = { ...CALM, notRecovered: 'n2 does not answer' }
    expect(judged([VALID], away)).toMatchObject({
      verdict: 'unknown',
      reasons: ['recovery: not live after the final heal: n2 does not answer'],
    })
    expect(judged([STALE], away).verdict).toBe('invalid')
  })

  it('is not changed by a node that reached a resource limit, which is listed as the first reason', () => {
    const short = { ...CALM, limitsReached: ['n1 had no memory'] }
    expect(judged([VALID], short)).toMatchObject({ verdict: 'valid', reasons: ['n1 had no memory'] })
    expect(judged([STALE], short)).toMatchObject({ verdict: 'invalid', reasons: ['n1 had no memory'] })
    const reasons = ['n1 had no memory', 'recovery: not live after the final heal: gone']
    expect(judged([VALID], { ...short, notRecovered: 'gone' })).toMatchObject({ verdict: 'unknown', reasons })
  })

  it('is unknown if no checker applied', () => {
    expect(judged([{ ...VALID, verdict: 'not-applicable', reason: 'no model' }]).verdict).toBe('unknown')
  })

  it.each([
    [{ verdict: 'invalid' }, true],
    [{ verdict: 'invalid', anomaly: 'stale-read' }, true],
    [{ verdict: 'invalid', anomaly: 'lost-write' }, false],
    [{ verdict: 'valid' }, false],
  ] as const)('with a stale read is compared with the expectation %j, and meets it: %s', (expected, met) => {
    expect(judged([STALE], CALM, { expect: expected }).expectationMet).toBe(met)
  })

  it('comes without expectationMet if there was no expectation', () => {
    expect('expectationMet' in judged([VALID])).toBe(false)
  })
})

it('checkers expect final reads only from workloads whose objects can be read', () => {
  const expectsReads = (name: string) => runFacts(SCENARIO, workloadNamed(name)).expectsFinalPhase
  expect(['register', 'plain-queue', 'lock'].map(expectsReads)).toEqual([true, true, false])
})

describe('the documented exceptions that checkers allow a system', () => {
  const facts = (scenario: Partial<Scenario>) => runFacts({ ...SCENARIO, ...scenario }, workloadNamed('pubsub'))
  const rabbitmq = (metadata: string, version?: string) => {
    const scenario = { system: 'rabbitmq', settings: { metadata }, ...(version === undefined ? {} : { version }) }
    return facts(scenario).bindingsMayLag
  }

  it('include lagging bindings if RabbitMQ stores them in Khepri', () => {
    expect(rabbitmq('by-version', '4.3.6')).toBe(true)
    expect(rabbitmq('khepri', '4.0.5')).toBe(true)
    expect(rabbitmq('by-version')).toBe(true) // A user's image has no known version, so it may use Khepri.
    expect(rabbitmq('by-version', '4.0.5')).toBe(undefined)
    expect(rabbitmq('mnesia', '4.0.5')).toBe(undefined)
    expect(facts({ system: 'etcd', version: '3.5.16', settings: {} }).bindingsMayLag).toBe(undefined)
  })
})
