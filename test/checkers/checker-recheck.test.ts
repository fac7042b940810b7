/** Tests how the recheck, a checker's independent second implementation, affects the verdict. */
import { describe, expect, it } from 'vitest'
import { rechecksOf, unknownIfRecheckDisagrees } from '../../checkers/checker-recheck.ts'
import { compose, runCheckers } from '../../checkers/compose.ts'
import { CHECKERS } from '../../checkers/index.ts'
import { linearizability } from '../../checkers/linearizability/linearizability.ts'
import { recheckResults } from '../../checkers/recheck.ts'
import { recheckQueue } from '../../checkers/total-queue/recheck.ts'
import { totalQueue } from '../../checkers/total-queue/total-queue.ts'
import { type Checker, DEFAULT_BUDGET, type RunFacts } from '../../harness/contracts/checker.ts'
import type { CheckResult } from '../../harness/core/verdict.ts'
import { QUEUE_SCHEMA } from '../../harness/workloads/queue/schema.ts'
import { REGISTER_SCHEMA } from '../../harness/workloads/register-schema.ts'
import { queueHistory } from './support/queue-history.ts'
import { versionedHistory } from './support/register-history.ts'

const RUN: RunFacts = { schema: QUEUE_SCHEMA, requestedFaults: [], expectsFinalPhase: false }
const LOST = queueHistory(['0 p1', '0 p2', '1 c 2', '0 d / 0 0', '1 d / 0 0'])
const SOUND = queueHistory(['0 p1', '1 c 1', '0 d / 0 0', '1 d / 0 0'])
const RED: CheckResult = {
  checker: 'total-queue',
  verdict: 'invalid',
  anomalies: [{ name: 'lost', sentence: 'message 1 was lost', ops: [0, 4], key: 'k0' }],
  stats: { confirmed: 1 },
}

describe('an invalid verdict', () => {
  it('stays invalid if the recheck finds the same anomaly', () => {
    const [result] = compose(['total-queue'], LOST, RUN)
    expect(result).toEqual(totalQueue.check(LOST, RUN, DEFAULT_BUDGET))
    expect(result?.verdict).toBe('invalid')
  })

  it('becomes unknown if the recheck finds none of its anomalies, and the reason names the first one', () => {
    expect(unknownIfRecheckDisagrees(totalQueue, RED, SOUND, RUN)).toEqual({
      ...RED,
      verdict: 'unknown',
      doubts: [expect.objectContaining({ code: 'checker-failed' })],
      anomalies: [],
      reason:
        'it found lost (message 1 was lost; ops 0, 4), but the recheck does not: one of the two is wrong, please report it',
    })
  })

  it('becomes unknown if the recheck finds the anomaly only on another key', () => {
    const elsewhere = { ...RED, anomalies: RED.anomalies.map((each) => ({ ...each, key: 'k1' })) }
    expect(unknownIfRecheckDisagrees(totalQueue, elsewhere, LOST, RUN).verdict).toBe('unknown')
  })

  it('stays invalid if the recheck finds only some of its anomalies', () => {
    const more = { ...RED, anomalies: [{ ...RED.anomalies[0], name: 'unexpected' }, ...RED.anomalies] } as CheckResult
    expect(unknownIfRecheckDisagrees(totalQueue, more, LOST, RUN)).toBe(more)
    expect(rechecksOf(totalQueue, more, LOST, RUN)).toMatchObject([{ key: 'k0', opinion: 'disagrees' }])
  })

  it('becomes unknown if the recheck throws', () => {
    const broken: Checker = {
      ...totalQueue,
      twin: () => {
        throw new TypeError('of the recheck')
      },
    }
    const [result] = runCheckers([broken], LOST, RUN, DEFAULT_BUDGET)
    expect([result?.verdict, result?.reason]).toEqual([
      'unknown',
      'the checker itself failed: TypeError: of the recheck',
    ])
  })
})

describe('a violation of linearizability', () => {
  const run = { ...RUN, schema: REGISTER_SCHEMA, model: 'versioned-register' }
  const history = versionedHistory(`
    A: |-a/w1@3-| |-a/w2@5-|
    B:                         |-a/r1@3-|
    C:   |-b/w7@4-|                         |-b/r7@4-|`)
  const found = linearizability.check(history, run, DEFAULT_BUDGET)
  const blaming = (...keys) => {
    const check = () => ({ ...found, anomalies: keys.map((key) => ({ ...found.anomalies[0], key })) })
    return runCheckers([{ ...linearizability, check }], history, run, DEFAULT_BUDGET)[0]
  }

  it('becomes unknown if the recheck finds a valid order', () => {
    expect(blaming('b')).toMatchObject({ verdict: 'unknown', anomalies: [], doubts: [{ code: 'checker-failed' }] })
  })

  it('stays invalid if the recheck confirms it on one of its keys', () => {
    expect(blaming('b', 'a').verdict).toBe('invalid')
  })
})

it('the recheck of total-queue ignores a drain that began before the last publish', () => {
  expect(recheckQueue(queueHistory(['0 d / 0 0', '1 d / 0 0', '0 p1']))).toEqual([])
  expect(recheckQueue(queueHistory(['0 p1', '0 d / 0 0']))).toEqual([{ name: 'lost', key: 'k0' }])
})

it('a verdict other than invalid is not rechecked', () => {
  const alone: Checker = { ...totalQueue, twin: () => expect.unreachable() }
  for (const verdict of ['valid', 'unknown', 'not-applicable'] as const) {
    const result = { ...RED, verdict, anomalies: [] }
    expect(unknownIfRecheckDisagrees(alone, result, SOUND, RUN)).toBe(result)
    expect(rechecksOf(alone, result, SOUND, RUN)).toEqual([])
  }
})

it('rechecking the results of a run gives one outcome for each violated key', () => {
  const results = [RED, { ...RED, checker: 'recovery' }]
  expect(recheckResults(LOST, RUN, results)).toEqual([
    { checker: 'total-queue', key: 'k0', opinion: 'agrees', steps: LOST.length },
  ])
})

it('the checkers for durability, brokers, elections, watches and outages each have a recheck', () => {
  expect(CHECKERS.flatMap(({ name, twin }) => (twin === undefined ? [] : [name]))).toEqual([
    'durable-writes',
    'written-values',
    'total-queue',
    'queue-order',
    'pubsub',
    'eventually',
    'delivery',
    'leadership',
    'lease-expiry',
    'log',
    'watch',
    'durable-commits',
    'broker-logs',
    'availability',
    'producer',
    'terms',
    'tables',
    'topology',
  ])
})
