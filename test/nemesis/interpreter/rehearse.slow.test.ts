import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { rehearse } from '../../../nemesis/interpreter/rehearse.ts'
import { family, NODES } from './stage.ts'

const rehearsed = (steps, setting = {}) =>
  rehearse([plan(steps)], { nodes: NODES, hasLeader: true, seed: 1, family, ...setting })

function mistakeOf(steps, setting) {
  try {
    rehearsed(steps, setting)
  } catch ({ code, message, hint }) {
    return `${code} ${message} ${hint}`
  }
  return 'no mistake'
}

describe('a rehearsal', () => {
  it('finds the families, the triggers and the least length of a TypeScript plan', () => {
    const found = rehearsed(function* (t) {
      const old = yield* t.isolate('leader', { at: '5s' })
      yield* t.kill(t.leader({ not: old }), { for: '3s' })
      yield* t.until({ log: /snapshot/ })
    })
    expect(found).toMatchObject({ families: ['partition', 'kill'], lengthNs: 8e9, isEndless: false })
    expect(found.triggers).toMatchObject([{ on: 'log', pattern: 'snapshot' }])
  })

  it('keeps its leader from one choice to the next, and finds another for a step that excludes it', () => {
    const steps = [
      { choose: 'leader', as: 'a' },
      { choose: 'follower', as: 'b' },
      { cut: ['a', 'b'] },
      { cpu: { role: 'leader', not: 'a' } },
    ]
    expect(rehearsed(steps).steps.at(-1).nodes).toEqual(['n2'])
  })

  it.each([
    ['a cut between `it` and a named node', [{ when: { operation: 10 }, cut: ['it', 'n1'], for: '1s' }]],
    [
      'a timed step during the fault of a trigger',
      [
        { when: 'new-leader', pause: 'it', for: '3s' },
        { at: '2s', cpu: 'n2' },
      ],
    ],
    ['an hour of short faults', [{ during: '1h', every: '300ms', pause: 'one', for: '100ms' }]],
  ])('accepts %s', (_, steps) => {
    expect(mistakeOf(steps)).toBe('no mistake')
  })

  it("finds a user's containers by their names and by their places", () => {
    const { steps } = rehearsed([{ kill: 'shop_kv_1' }, { pause: 'n2' }], { nodes: ['shop_kv_1', 'shop_kv_2'] })
    expect(steps.map(({ nodes }) => nodes)).toEqual([['shop_kv_1'], ['shop_kv_2']])
  })

  it('ends although a step repeats forever', () => {
    expect(rehearsed([{ kill: 'one', for: '1s', times: 'forever' }])).toMatchObject({ lengthNs: 0, isEndless: true })
  })

  it.each([
    ['a misspelt role', [{ kill: 'leeder' }], {}, "Did you mean 'leader'?"],
    ['a misspelt name', [{ kill: 'n1', as: 'victim' }, { heal: 'victm' }], {}, "Did you mean 'victim'?"],
    ['a node that the cluster lacks', [{ kill: 'n4' }], {}, "unknown node 'n4'"],
    ['`it` without a trigger', [{ kill: 'it' }], {}, 'no trigger comes before it'],
    [
      'a leader that the system does not report',
      [{ kill: 'leader' }],
      { hasLeader: false },
      'does not say which node leads',
    ],
    ['more nodes than there are', [{ kill: { role: 'one', count: 4 } }], {}, 'needs more nodes'],
    ['a cut between a node and itself', [{ cut: ['n1', 'n1'] }], {}, 'needs more nodes'],
    ['nodes that a family cannot hit', [{ transfer: 'all' }], {}, "'transfer' cannot hit 3 of 3 nodes"],
    ['a parameter out of range', [{ cpu: 'n1', percent: 500 }], {}, "'percent'"],
    [
      'a heal of the leader that was just killed',
      [{ kill: 'leader' }, { heal: 'leader' }],
      {},
      'Name the fault with `as`',
    ],
    ['more followers than there are', [{ kill: { role: 'follower', count: 3 } }], {}, 'needs more nodes'],
    ['a time that has passed', [{ wait: '5s' }, { at: '4s', kill: 'n1' }], {}, 'the steps before it last until 5 s'],
    ['a step after the end of the run', [{ at: '9s', kill: 'n1' }], { timeNs: 5e9 }, "the run ended before 'kill n1'"],
    ['a loop without a pause', [{ kill: 'n1', times: 'forever' }], {}, 'repeats without a pause'],
    [
      'a loop of several steps without a pause',
      [{ steps: [{ kill: 'n1' }, { heal: 'all' }], times: 'forever' }],
      {},
      'repeats without a pause',
    ],
  ])('refuses %s, and names the place', (_, steps, setting, expected) => {
    const mistake = mistakeOf(steps, setting)
    expect(mistake).toContain(expected)
    expect(mistake).toMatch(/^PLAN_MISTAKE \S*rehearse\.slow\.test\.ts:\d+: /)
  })

  it('ends a loop that never ends', () => {
    const endless = function* (t) {
      for (;;) yield* t.wait('1s')
    }
    expect(mistakeOf(endless)).toContain('more than 100000 steps')
  })

  it('blames a plan whose own code throws', () => {
    const broken = function* (t) {
      yield* t.kill('n1')
      throw new Error('oops')
    }
    expect(mistakeOf(broken)).toMatch(/^PLAN_THREW .*oops/)
  })

  it('names the line of a verb that does not exist', () => {
    const guessed = function* (t) {
      yield* t.when('new-leader')
    }
    expect(mistakeOf(guessed)).toMatch(/^PLAN_THREW .*rehearse\.slow\.test\.ts:\d+: .* is not a verb .*t\.until/)
  })
})
