/**
 * If a binding is confirmed once a majority of nodes has it, an event published through another node may not be routed.
 * These tests show which missing events are still violations, and which are not.
 */
import { describe, expect, it } from 'vitest'
import { compose } from '../../../checkers/compose.ts'
import { pubsub } from '../../../checkers/pubsub/pubsub.ts'
import { recheckPubsub } from '../../../checkers/pubsub/recheck.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import { PUBSUB_SCHEMA } from '../../../harness/workloads/pubsub/schema.ts'
import { pubsubHistory } from '../support/pubsub-history.ts'

const AT_ONCE: RunFacts = { schema: PUBSUB_SCHEMA, requestedFaults: [], expectsFinalPhase: false }
const BY_MAJORITY: RunFacts = { ...AT_ONCE, bindingsMayLag: true }

/**
 * Returns the checker's verdict and anomalies, after asserting that its independent second implementation finds the
 * same anomalies.
 */
function found(run: RunFacts, rows: readonly string[]): readonly string[] {
  const history = pubsubHistory(rows)
  const { verdict, anomalies } = pubsub.check(history, run, DEFAULT_BUDGET)
  const names = [...new Set(anomalies.map(({ name, key }) => `${name} ${key}`))]
  expect(recheckPubsub(history, run).map(({ name, key }) => `${name} ${key}`)).toEqual(names)
  expect(compose(['pubsub'], history, run)[0]?.verdict).toBe(verdict)
  return [verdict, ...names]
}

/** In each of these cases, the event that was never delivered is e9. */
describe('with lagging bindings, an event that was never delivered is a violation', () => {
  it.each<[string, readonly string[]]>([
    ['the binding was made through the node that it was published through', ['0@n1 s q fanout', '0@n1 e9 fanout']],
    ['it was made there again', ['0@n2 s q fanout', '0@n1 s q fanout', '0@n1 e9 fanout']],
    ['an earlier event through that node reached the queue', ['0@n2 s q fanout', '0@n1 e1 fanout', '0@n1 e9 fanout']],
    [
      'an earlier event through that node was received, though never confirmed',
      ['0@n2 s q fanout', '0@n1 e1 fanout info', '1@n2 c q 1', '0@n1 e9 fanout'],
    ],
    [
      'an earlier event reached it that no other binding takes',
      ['0@n2 s q #.z', '0@n2 s q a.*', '0@n1 e1 a.b', '0@n1 e9 a.z'],
    ],
  ])('if %s', (_, rows) => {
    const received = rows.some((row) => row.includes(' e1 ')) ? '1' : ''
    expect(found(BY_MAJORITY, [...rows, `0@n1 d q ${received} / 0 0`, '0@n2 d q / 0 0'])).toEqual([
      'invalid',
      'missed q',
    ])
  })
})

describe('an undelivered event whose publishing node may not have had the binding yet', () => {
  it.each<[string, readonly string[], string]>([
    ['the binding was made through another node', ['0@n2 s q fanout', '0@n1 e9 fanout', '0@n2 e1 fanout'], '1'],
    [
      'only later events reached the queue',
      ['0@n2 s q fanout', '0@n1 e9 fanout', '0@n1 e1 fanout', '0@n1 e2 fanout'],
      '1 2',
    ],
    [
      'earlier events went through a third node',
      ['0@n2 s q fanout', '0@n3 e1 fanout', '0@n3 e2 fanout', '0@n1 e9 fanout'],
      '1 2',
    ],
    [
      'the earlier event came by another binding',
      ['0@n2 s q #.z', '0@n2 s q a.*', '0@n1 e1 a.z', '0@n1 e9 a.b', '0@n2 e2 a.b'],
      '1 2',
    ],
    [
      'the earlier event was not confirmed yet',
      ['0@n2 s q fanout', '(1@n1 e1 fanout', '0@n1 e9 fanout', ')1', '0@n1 e2 fanout'],
      '1 2',
    ],
    [
      'nobody knows whether the binding was made through that node',
      ['0@n2 s q fanout', '0@n1 s q fanout info', '0@n1 e9 fanout', '0@n2 e1 fanout'],
      '1',
    ],
  ])('is no violation with lagging bindings if %s', (_, rows, received) => {
    const drained = [
      ...rows,
      ...['n1', 'n2', 'n3'].map((node) => `0@${node} d q ${node === 'n1' ? received : ''} / 0 0`),
    ]
    expect(found(BY_MAJORITY, drained)).toEqual(['valid'])
    expect(found(AT_ONCE, drained)).toEqual(['invalid', 'missed q'])
  })

  it('is counted in the statistics, and the verdict is unknown if no other event had to arrive', () => {
    const history = pubsubHistory(['0@n2 s q fanout', '0@n1 e9 fanout', '0@n1 d q / 0 0', '0@n2 d q / 0 0'])
    expect(pubsub.check(history, BY_MAJORITY, DEFAULT_BUDGET)).toMatchObject({
      verdict: 'unknown',
      reason: 'no event was confirmed by a node that definitely had a binding for it',
      stats: { confirmed: 1, due: 0, 'perhaps not routed': 1 },
    })
  })
})

it('the sentence for a missed event says by when the publishing node had the binding', () => {
  const history = pubsubHistory(['0@n2 s q fanout', '0@n1 e1 fanout', '0@n1 e9 fanout', '0@n1 d q 1 / 0 0'])
  expect(pubsub.check(history, BY_MAJORITY, DEFAULT_BUDGET).anomalies[0]?.sentence).toBe(
    "event 9 (fanout x) was confirmed to process 0 (calling n1 from 4.000 s to 5.000 s) when queue 'q' was bound to it (n1 had " +
      'the binding by 3.000 s), but never came out of that, and at the end the queue is empty',
  )
})
