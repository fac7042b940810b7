import { describe, expect, it } from 'vitest'
import { heldLineCause } from '../../reports/diagnosis/held-lines.ts'
import { faultViews } from '../../reports/fault-view.ts'
import { sweepRows } from '../../reports/log-points.ts'
import { validRun } from '../support/sample-run.ts'

const { record: RECORD } = validRun()
const kind = (name, more) => ({ name, pattern: name, holds: 1, kills: 0, misses: 0, leaderChanges: 0, ...more })
const KINDS = [kind('won', { leaderChanges: 1, kills: 1 }), kind('saved'), kind('voted'), kind('started')]

/** Each hold begins at the second that it gives, and lasts 4 s. */
function recordOf(holds, more) {
  const faults = holds.map(([at, node, pattern], fault) => ({
    fault,
    type: 'hold',
    target: 'plan',
    nodes: [node],
    held: { node, pattern, line: `12:00 ${pattern} term=7` },
    phases: { planned: at * 1e9, applied: at * 1e9, verified: at * 1e9, healed: (at + 4) * 1e9 },
  }))
  return {
    ...RECORD,
    scenario: { ...RECORD.scenario, plans: [{ from: 'log-points' }] },
    faults,
    logPoints: { holdNs: 4e9, kinds: KINDS, ended: 'complete' },
    ...more,
  }
}

const HOLDS = [
  [10, 'n1', 'won'],
  [20, 'n2', 'saved'],
  [30, 'n3', 'voted'],
  [40, 'n2', 'started'],
  [50, 'n1', 'saved'],
]

function whyOf(record, at) {
  const witness = at === undefined ? [] : [{ startNs: at * 1e9, endNs: at * 1e9 }]
  return heldLineCause(record, faultViews(record), witness)?.sentences.join(' ')
}

const claims = (node, at, answers = 2) => {
  const span = { term: 7, role: 'leader', answers: 2 }
  const spans = [
    { ...span, node: 'n3', fromNs: 12e9 },
    { ...span, node, fromNs: at * 1e9, answers },
  ]
  return { terms: { spans } }
}

describe('the cause of a violation under holds', () => {
  it("is the hold after which its node led in another node's term, even if clients saw the damage later", () => {
    expect(whyOf(recordOf(HOLDS, claims('n1', 14.01)), 45)).toBe(
      'A thread of n1 was held at the log line "won" from 10.000 s to 14.000 s. n1 then led in term 7, as n3 did.',
    )
  })

  it.each([
    ['another node was held', claims('n2', 14.01)],
    ['the hold was long before', claims('n1', 19)],
    ['the node said so only once', claims('n1', 14.01, 1)],
  ])('is not singled out if %s', (_, terms) => {
    expect(whyOf(recordOf(HOLDS, terms), 45)).toMatch(/^The evidence singles out no line/)
  })

  it.each([
    ['append', 25, /^A thread of n2 was held at the log line "saved" [^"]* likeliest cause/],
    ['append', 28, /^The evidence singles out no line/],
    ['read', 25, /^The evidence singles out no line/],
  ])('is likely the hold around a missing write, and not around a read: %s at %i s', (f, at, why) => {
    const record = recordOf(HOLDS)
    const witness = [at, 45].map((s, i) => ({ f: i ? 'read' : f, outcome: 'ok', startNs: s * 1e9, endNs: s * 1e9 }))
    expect(heldLineCause(record, faultViews(record), witness).sentences.join(' ')).toMatch(why)
  })

  it.each([
    ['at a line', 46, true, /"synced".* likeliest cause, since the write was acknowledged 0.500 s before it/],
    ['at a line, long after the write', 48, true, /^The evidence singles out no line/],
    ['that only provokes', 46, false, /^The evidence singles out no line/],
  ])('weighs a kill %s', (_, at, isAtLine, why) => {
    const record = recordOf([...HOLDS.slice(0, 3), [at, 'n1', 'synced']])
    Object.assign(record.faults.at(-1), { type: 'kill' }, isAtLine || { held: undefined })
    const witness = [45.5, 60].map((s, i) => ({
      f: i ? 'read' : 'add',
      outcome: 'ok',
      startNs: s * 1e9,
      endNs: s * 1e9,
    }))
    expect(heldLineCause(record, faultViews(record), witness).sentences.join(' ')).toMatch(why)
  })

  it.each([
    ['an ordinary kill followed the write too', 'kill', 15.5],
    ['a partition was in force during the write', 'partition', 14.5],
  ])('is not the hold around a write if %s', (_, type, at) => {
    const record = recordOf([HOLDS[0], [at, 'n1', 'none']])
    Object.assign(record.faults[1], { type, held: undefined })
    const witness = [15, 60].map((s, i) => ({ f: i ? 'read' : 'add', outcome: 'ok', startNs: s * 1e9, endNs: s * 1e9 }))
    expect(heldLineCause(record, faultViews(record), witness).sentences.join(' ')).not.toContain('likeliest')
  })

  it('lists the nearest hold, then one that changed the leader, and none that came later', () => {
    const why = whyOf(recordOf(HOLDS), 45)
    expect(why.match(/"\w+"/g)).toEqual(['"started"', '"won"', '"voted"'])
    expect(why).toContain('1 more fault at')
  })

  it('is left to the usual search before the first hold, and in a plan that may have other faults', () => {
    expect(whyOf(recordOf(HOLDS), 5)).toBeUndefined()
    expect(whyOf(recordOf(HOLDS, { scenario: RECORD.scenario }), 45)).toBeUndefined()
  })
})

it('counts the kinds of line, and names those that were missed', () => {
  const kinds = [...KINDS, kind('gone', { holds: 0, misses: 2 }), kind('later', { holds: 0 })]
  expect(sweepRows({ logPoints: { holdNs: 4e9, kinds, ended: 'violation' } }, true)).toEqual([
    {
      label: 'held',
      text: 'at 4 of 6 kinds of line, for 4.0 s each, and killed at 1; 1 not tried; it stopped at the first violation',
    },
    { label: 'missed', text: '"gone"' },
  ])
})
