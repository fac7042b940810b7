import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { effortOf } from '../../../../harness/run/judge/effort.ts'
import { Restarts } from '../../../../harness/run/servers/restarts.ts'
import { FAULT_FAMILIES } from '../../../../nemesis/index.ts'
import { SCENARIO } from '../../../support/simulate.ts'

const S = 1e9

/** Faults are [family, target, nodes, from, to] and successes [from, to], in seconds. The final phase begins at 100 s. */
function tried({
  faults,
  successes = [[50, 51]],
  leaders = [[0, 'n1']],
  nemeses = [{ family: 'kill' }],
  roles,
  attached,
  ...more
}) {
  const ofNemesis = (at, f, value) => ({ time: at * S, process: 'nemesis', type: 'info', f, value })
  const ops = [
    ...faults.flatMap(([f, target, nodes, from, to, detail = null, parameters = {}], fault) =>
      Object.entries({ planned: from, applied: from, verified: from, healed: to }).map(([phase, at]) =>
        ofNemesis(at, f, { fault, phase, target, nodes, detail: phase === 'planned' ? parameters : detail }),
      ),
    ),
    ofNemesis(100, 'phase', { phase: 'final' }),
    ...['invoke', 'ok'].map((type, n) => ({ time: (101 + n) * S, process: 100, type, f: 'read', value: 1 })),
    ...successes.flatMap((times, process) =>
      times.map((at, i) => ({ time: at * S, process, type: i === 0 ? 'invoke' : 'ok', f: 'write', value: 1 })),
    ),
  ]
  const builder = new HistoryBuilder()
  for (const [index, op] of ops.sort((a, b) => a.time - b.time).entries()) builder.add({ index, ...op })
  const { effort, results, notChecked } = effortOf({
    scenario: { ...SCENARIO, nodes: 3, timeMs: 99_000, nemeses, roles, attached },
    history: builder.finish(),
    families: FAULT_FAMILIES,
    leaders: leaders.map(([at, leader]) => ({ timeNs: at * S, leader })),
    failsOver: true,
    restarts: new Restarts(),
    ...more,
  })
  return { ...effort, doubt: results[0]?.reason, note: notChecked?.[0] }
}

const kill = (from, to, target = 'one', node = 'n1') => ['kill', target, [node], from, to]

describe('the figures', () => {
  it('count an operation once, and only if a fault was in force for all of it', () => {
    const successes = [
      [9, 11],
      [13, 14],
      [19, 21],
      [30, 31],
    ]
    expect(tried({ faults: [kill(10, 20), kill(12, 15)], successes }).okUnderFaults).toBe(1)
  })

  it('count a change of leader as a failover only after a fault that took the old leader out', () => {
    const faults = [kill(10, 15), ['clock', 'one', ['n2'], 20, 25], kill(30, 35, 'one', 'n2')]
    const leaders = [
      [0, 'n1'],
      [12, 'n2'],
      [22, 'n3'],
      [32, 'n1'],
      [40, 'n2'],
    ]
    const successes = [16, 26, 36].map((at) => [at, at + 1])
    expect(tried({ faults, leaders, successes }).failovers).toBe(1)
  })

  it('count a slow election as a failover, as long as no client was served before it', () => {
    const leaders = [
      [0, 'n1'],
      [20, 'n2'],
    ]
    const servedAt = (at) => tried({ faults: [kill(10, 11)], leaders, successes: [[at, at + 1]] }).failovers
    expect([servedAt(19), servedAt(12)]).toEqual([1, 0])
  })

  it('count a failover that was faster than the engine’s answer to the kill, but none before the kill', () => {
    const electedAt = (at) =>
      tried({
        nemeses: [{ family: 'kill', target: 'leader' }],
        faults: [[...kill(10, 15, 'leader'), { firstStepNs: 9.3 * S }]],
        leaders: [
          [0, 'n1'],
          [at, 'n2'],
        ],
      })
    expect(electedAt(9.9)).toMatchObject({ failovers: 1, doubt: undefined })
    expect(electedAt(9.2)).toMatchObject({ failovers: 0, doubt: expect.stringContaining('no failover') })
  })

  it('count no success after a killed server began to start, although its heal was recorded later', () => {
    const restarts = new Restarts()
    restarts.note({ port: 'process', do: 'kill', nodes: ['n1'] }, 10 * S)
    restarts.note({ port: 'process', do: 'start', nodes: ['n1'] }, 15 * S)
    const successes = [
      [13, 14],
      [16, 17],
    ]
    expect(tried({ faults: [kill(10, 20)], successes, restarts }).okUnderFaults).toBe(1)
    const faults = [kill(10, 20), ['partition', 'one', ['n1'], 12, 20]]
    expect(tried({ faults, successes, restarts }).okUnderFaults).toBe(2)
  })

  it('count no restart of a server that was running', () => {
    const restarts = new Restarts()
    for (const [verb, ...nodes] of [
      ['kill', 'n1'],
      ['kill', 'n1'],
      ['start', 'n1', 'n2'],
      ['start', 'n1'],
    ])
      restarts.note({ port: 'process', do: verb, nodes }, 0)
    expect(restarts.count).toBe(1)
  })
})

describe('a run tested too little', () => {
  it('if the leader was aimed at and stayed, unless another fault took the majority away', () => {
    const nemeses = [{ family: 'kill', target: 'leader' }]
    const faults = [kill(10, 15, 'leader')]
    expect(tried({ nemeses, faults }).doubt).toContain('n1 was taken out for up to 5.0 s')
    expect(
      tried({
        nemeses,
        faults,
        leaders: [
          [0, 'n2'],
          [1, 'n1'],
        ],
      }).doubt,
    ).toContain('no failover')
    expect(
      tried({
        nemeses,
        faults,
        leaders: [
          [0, 'n1'],
          [16, 'n2'],
        ],
      }).doubt,
    ).toBeUndefined()
    expect(tried({ nemeses, faults: [...faults, ['pause', 'one', ['n2'], 11, 14]] }).doubt).toBeUndefined()
  })
})

describe('a kill of a service that may be unrelated', () => {
  const roles = [{ role: 'kv' }, { role: 'db', clients: false }, { role: 'mail', clients: false, needed: 'unknown' }]
  const attached = { compose: 'compose.yaml', containers: ['n1', 'n2', 'n3'] }
  const faults = [kill(10, 20, 'one', 'n3')]

  it('makes the run unknown if no other node was killed', () => {
    expect(tried({ roles, attached, faults }).doubt).toContain("the fault 'kill' hit only n3, which no client calls")
  })

  it('is accepted if the user named its container', () => {
    expect(tried({ roles, attached: { containers: attached.containers }, faults }).doubt).toBeUndefined()
  })

  it('is accepted if a needed service was killed too, or if the user chose the service', () => {
    expect(tried({ roles, attached, faults: [...faults, kill(30, 40, 'one', 'n2')] }).doubt).toBeUndefined()
    const named = faults.map((fault) => fault.with(1, 'mail'))
    expect(tried({ roles, attached, faults: named, nemeses: [{ family: 'kill', role: 'mail' }] }).doubt).toBeUndefined()
  })
})

describe('a plan that takes out the leader', () => {
  const planned = (faults, more) => {
    const { doubt, note } = tried({ faults, nemeses: [], plans: { plans: [{ name: 'mine' }] }, ...more })
    return { doubt, note }
  }
  const isolate = (node, to, direction = 'both') => ['partition', 'plan', [node], 10, to, null, { direction }]
  const sides = { from: ['n1'], to: ['n2', 'n3'], oneWay: false }

  it.each([
    ['a partition', isolate('n1', 15)],
    ['a cut', ['cut', 'plan', ['n1', 'n2', 'n3'], 10, 15, null, sides]],
    ['a kill', kill(10, 15, 'plan')],
  ])('is unknown if nobody takes over during 5 s of %s', (_, fault) => {
    expect(planned([fault]).doubt).toContain('no failover was tested: n1 was taken out for up to 5.0 s')
  })

  it('passes with a note if the fault is too short for an election', () => {
    const noted = { note: expect.stringContaining('no failover was tested') }
    expect(planned([isolate('n1', 11)])).toEqual(noted)
    expect(planned([isolate('n1', 15)], { faultMs: 12_000 })).toEqual(noted)
  })

  it.each([
    [
      'another node takes over',
      [isolate('n1', 20)],
      {
        leaders: [
          [0, 'n1'],
          [12, 'n2'],
        ],
      },
    ],
    ['it hits a follower', [isolate('n2', 20)]],
    ['the leader can still send', [isolate('n1', 20, 'inbound')]],
    ['no majority is left', [isolate('n1', 20), kill(10, 20, 'plan', 'n2')]],
    ['the system has no failover', [isolate('n1', 20)], { failsOver: false }],
    ['ordeal has generated it', [isolate('n1', 20)], { plans: { plans: [{ isAimed: true }] } }],
  ])('is not blamed if %s', (_, faults, more) => {
    expect(planned(faults, more)).toEqual({})
  })
})
