import { describe, expect, it } from 'vitest'
import { readAppliedDetail } from '../../harness/core/faults/applied-detail.ts'
import { judge } from '../../harness/run/judge/judge.ts'
import { appliedDetail } from '../../nemesis/tasks/fault-steps.ts'
import { faultRows } from '../../reports/fault-rows.ts'
import { faultViews } from '../../reports/fault-view.ts'
import { lanesOf } from '../../reports/html/browser/operations.ts'
import { leaderLanes } from '../../reports/html/charts/leader-spans.ts'
import { outageSentences } from '../../reports/html/outages.ts'
import { outageRows } from '../../reports/outage-sentences.ts'
import { killOf } from '../support/losing-run.ts'
import { conditionsOf, NODES, steady, timedHistory } from '../support/timed-requests.ts'

const scenario = { concurrency: 1, nodes: 3, nemeses: [] }
const down = (fields, toMs = 7000) => [
  [900, 10, 'ok', fields],
  ...steady(1000, toMs, 'fail', fields),
  ...steady(toMs + 100, 8000, 'ok', fields),
]
const SIX = 'starting at 1.0 s, no write succeeded for an estimated 6.0 to 6.3 s'
const MAJORITY = '; a connected majority of the servers was reachable'

describe('the result’s line on outages', () => {
  it.each([
    ['warns beside a majority', down(), conditionsOf(), `warning: ${SIX}${MAJORITY} throughout`],
    ['does not warn without one', down(), conditionsOf({ 950: [] }), `${SIX}${MAJORITY} at no time`],
    [
      'gives the time with one',
      down(),
      conditionsOf({ 950: [], 5000: NODES }),
      `${SIX}${MAJORITY} for at least 2.0 s of that time`,
    ],
    ['says nothing about a majority that was not recorded', down(), undefined, SIX],
    [
      'has no upper bound without a later success',
      steady(1000, 3000, 'fail'),
      undefined,
      'starting at 1.0 s, no write succeeded for at least 2.0 s',
    ],
    [
      'names a topic beside the cluster',
      [...down({ f: 'send', key: 'k1' }), ...down({ f: 'send' }, 3000)],
      undefined,
      'starting at 1.0 s, no write to topic k1 succeeded for an estimated 6.0 to 6.3 s (no write at all for 2.1 to 2.3 s)',
    ],
    [
      'names a healthy node that served nothing',
      [...down({ node: 'n2' }), ...steady(0, 8000, 'ok'), ...steady(50, 8050, 'ok')],
      conditionsOf(),
      'none was seen that affected the whole cluster|starting at 1.0 s, no write sent to n2 succeeded for an estimated 6.0 to 6.3 s, although n2 was connected to a majority of the servers throughout',
    ],
  ])('%s', (_, requests, conditions, expected) => {
    const rows = outageRows(judge(scenario, timedHistory(requests), [], { conditions }))
    expect(rows.map(({ text }) => text).join('|')).toBe(expected)
  })

  it.each([
    [killOf('n3', 900, 7000), 'It coincided with kill one (n3).'],
    [killOf('n3', 500, 1500), 'It lasted for 5.6 s after the end of kill one (n3).'],
    [killOf('n3', 500, 990), 'No fault was in force: kill one (n3) had ended at 1.0 s.'],
  ])('quotes the commonest error on the page, and blames no fault that had ended (%#)', (fault, sentence) => {
    const full = { error: { code: 'RESOURCE_EXHAUSTED', message: 'database space exceeded' } }
    const lastTry = [7050, 10, 'fail', { error: { code: 'UNAVAILABLE', message: 'no leader' } }]
    const history = timedHistory([...down(full), lastTry])
    const record = { ...judge(scenario, history, [], { conditions: conditionsOf() }), faults: [fault] }
    expect(outageSentences(record, history).text).toContain(
      `${sentence} The commonest error was <strong>“database space exceeded”`,
    )
  })

  it('says for how long a limit was suspended, and does not deny a majority that is in doubt', () => {
    const conditions = conditionsOf({ 950: [], 7950: NODES })
    conditions.majorities[1].possibly = NODES
    const record = judge({ ...scenario, maxOutageMs: 8000 }, timedHistory(down()), [], { conditions })
    expect(outageRows(record).map(({ text }) => text)).toEqual([
      `${SIX}${MAJORITY} for an unknown part of that time`,
      expect.stringMatching(/^the limit of 8s was not tested for 7.0 s of the run's 60.0 s/),
    ])
  })
})

describe('a kill that took a while', () => {
  const detail = appliedDetail([{ port: 'process', do: 'kill' }], [20, 30], ['n1'], ['n1'])
  const kill = {
    type: 'kill',
    nodes: ['n1'],
    phases: { applied: 30, healed: 50 },
    detail: [{ n1: 'dead' }],
    ...readAppliedDetail(detail),
  }
  const record = { scenario, faults: [kill], leaders: [{ timeNs: 0, leader: 'n1' }], durationNs: 100 }

  it('begins at its first step', () => {
    expect(faultViews(record)[0].startNs).toBe(20)
  })

  it.each([
    ['until it is seen again', 70, '0-20,70-102'],
    ['for good if it is not', 100, '0-20'],
    ['until the heal in an older record', undefined, '0-20,50-102'],
  ])('ends the lead of its node %s', (_, toNs, expected) => {
    const conditions = toNs && { notLeading: [{ node: 'n1', fromNs: 20, toNs }] }
    const [{ spans }] = leaderLanes({ ...record, conditions }, [], 102)
    expect(spans.map((span) => `${span.fromNs}-${span.toNs}`).join()).toBe(expected)
  })
})

it('the lanes of the timeline each keep to one node, and are sorted by it', () => {
  const operations = Array.from({ length: 20 }, (_, i) => ({
    process: i,
    node: i % 2 ? 'n2' : 'n10',
    startNs: i,
    endNs: i,
  }))
  expect(lanesOf(operations).map((lane) => [...new Set(lane.map(({ node }) => node))])).toEqual([['n2'], ['n10']])
})

it('the measurement of a partition is given in words', () => {
  const fault = { type: 'partition', nodes: [], phases: { verified: 1 }, detail: [{ open: 2, cut: 4, silent: 0 }] }
  expect(faultRows({ scenario, faults: [fault] })[0].measured).toBe('4 of 6 one-way links cut')
})
