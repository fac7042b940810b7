import { describe, expect, it } from 'vitest'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { findingsOf } from '../../reports/findings.ts'
import { invalidRun } from '../support/sample-run.ts'

const anomaly = (name: string, key?: string): Anomaly => ({
  name,
  sentence: `${name} ${key ?? ''}`,
  ops: [],
  ...(key !== undefined && { key }),
})
const inside = (name: string): Anomaly => ({ ...anomaly(name), whiteBox: true })

function found(clients: readonly Anomaly[], nodes: readonly Anomaly[], violatedKeys = clients.length) {
  const { record } = invalidRun()
  const results: RunRecord['results'] = [
    { checker: 'linearizability', verdict: 'invalid', anomalies: clients, stats: { violatedKeys } },
    { checker: 'raft', verdict: 'invalid', anomalies: nodes, stats: {} },
  ]
  return findingsOf({ ...record, results }).map(({ lead, elsewhere, total, inside: seen }) => [
    lead.anomaly.sentence,
    elsewhere.length,
    total,
    seen.map((each) => each.anomaly.name),
  ])
}

describe('the findings of a run', () => {
  it('merge the same anomaly on many keys into one finding, and attach the anomalies seen inside the nodes', () => {
    const stale = ['k1', 'k2', 'k3'].map((key) => anomaly('stale-read', key))
    expect(found(stale, [inside('log-mismatch'), inside('voted-twice')])).toEqual([
      ['stale-read k1', 2, 3, ['voted-twice', 'log-mismatch']],
    ])
  })

  it('begin with an anomaly seen inside the nodes if it names the run', () => {
    expect(found([anomaly('stale-read', 'k1')], [inside('log-mismatch'), inside('states-differ')])).toEqual([
      ['states-differ ', 0, 1, ['log-mismatch']],
      ['stale-read k1', 0, 1, []],
    ])
  })

  it('count all violated keys, including those that the checker does not list', () => {
    expect(found([anomaly('stale-read', 'k1')], [], 85)).toEqual([['stale-read k1', 0, 85, []]])
  })

  it('keep different kinds of anomaly apart, with the most severe first', () => {
    const kinds = [anomaly('stale-read', 'k1'), anomaly('lost-write', 'k2')]
    expect(found(kinds, []).map(([lead]) => lead)).toEqual(['lost-write k2', 'stale-read k1'])
  })

  it('merge anomalies of different kinds that concern the same write', () => {
    const kinds = [
      { ...anomaly('inconsistent-offsets', 'k1'), ops: [4, 9] },
      { ...anomaly('lost-write', 'k1'), ops: [4, 7] },
    ]
    expect(found(kinds, []).map(([lead]) => lead)).toEqual(['lost-write k1'])
  })

  it.each([
    ['lost', { 'lost middle': 116, 'lost postfix': 1 }],
    ['lost-write', { lost: 117 }],
    ['duplicate', { anomalies: { duplicate: 117 } }],
  ])(
    'take the total of %s anomalies from the statistics, including those that the checker does not list',
    (name, stats) => {
      const results = [{ checker: 'any', verdict: 'invalid' as const, anomalies: [anomaly(name, 'k0')], stats }]
      expect(findingsOf({ ...invalidRun().record, results })).toMatchObject([{ total: 117 }])
    },
  )

  it('lead with the anomaly inside the nodes that is closest to the cause, if clients saw none', () => {
    expect(found([], [inside('states-differ'), inside('leader-lacks-committed-entry')])).toEqual([
      ['leader-lacks-committed-entry ', 0, 1, ['states-differ']],
    ])
  })
})
