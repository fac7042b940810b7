import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type Case, parseCase } from '../../../../harness/core/case.ts'
import { isFaultOp } from '../../../../harness/core/history/op.ts'
import type { Strike } from '../../../../harness/core/plan/aimed.ts'
import { partsOf, subjectOf } from '../../../../harness/execute/campaign/campaign-parts.ts'
import { drawCase } from '../../../../harness/simulator/campaign/draw/draw-case.ts'
import { runCase } from '../../../../harness/simulator/campaign/run-case.ts'
import { passes } from '../../../../harness/simulator/campaign/shrink/passes.ts'
import { shrinkCase } from '../../../../harness/simulator/campaign/shrink/shrink-case.ts'
import { StepLog } from '../../../../nemesis/interpreter/step-log.ts'

const S = 1e9
const SUBJECT = subjectOf('raft-kv')
const drawn = (count: number, options = {}) =>
  Array.from({ length: count }, (_, seed) => drawCase(seed, SUBJECT, { settings: {}, ...options }))
const strikesOf = ({ aimed = [] }: Case) => aimed.flatMap(({ strikes }) => strikes)
const run = (planned: Case) => runCase(planned, partsOf(planned))

function strike(family: string, victim: Strike['victim'], more: Partial<Strike> = {}): Strike {
  return { afterNs: 0, withinNs: 5 * S, family, victim, parameters: {}, forNs: 4 * S, ...more }
}

/** Returns an idle cluster of five nodes with one chain. */
function withChain(...strikes: Strike[]): Case {
  const settings = { elections: 'default', members: 'all', 'pre-vote': 'on' }
  const plain = drawCase(0, SUBJECT, { settings, nodes: 5, standard: true })
  const core = ['n1', 'n2', 'n3', 'n4', 'n5']
  return { ...plain, world: {}, operations: [], faults: [], timeNs: 9 * S, core, aimed: [{ atNs: S, strikes }] }
}

function faultsOf(planned: Case, phase: string) {
  return [...run(planned).history.ops()].filter(isFaultOp).filter(({ value }) => value.phase === phase)
}

describe('drawing aimed faults', () => {
  const cases = drawn(120)

  it('aims about half of the cases and no standard case, and an aimed case survives JSON', () => {
    const aimed = cases.filter((each) => each.aimed !== undefined)
    expect(aimed.length).toBeGreaterThan(40)
    expect(aimed.length).toBeLessThan(80)
    for (const each of aimed) expect(parseCase(JSON.parse(JSON.stringify(each)))).toEqual(each)
    expect(drawn(20, { standard: true }).flatMap(strikesOf)).toEqual([])
  })

  it('combines many moments with many faults', () => {
    const pairs = cases.flatMap(strikesOf).flatMap(({ moment, family }) => (moment ? `${moment} ${family}` : []))
    expect(new Set(pairs).size).toBeGreaterThan(70)
  })

  it('keeps the given settings and nodes, and removes no member where that may disrupt the cluster', () => {
    const settings = { 'pre-vote': 'off', 'check-quorum': 'off', snapshots: 'never' }
    const given = drawn(40, { settings, nodes: 4 })
    for (const each of given) expect(each).toMatchObject({ settings, nodes: 4 })
    const families = new Set(given.flatMap(strikesOf).map(({ family }) => family))
    expect([families.has('kill'), families.has('members')]).toEqual([true, false])
  })
})

describe('a chain of aimed faults', () => {
  it('makes an election fall into a joint configuration, and repeats exactly', () => {
    const planned = withChain(
      strike('members', 'two followers'),
      strike('kill', 'it', { moment: 'joint configuration entered', afterNs: 100_000 }),
    )
    const { result } = run(planned)
    expect(result.verdict).toBe('valid')
    expect(result.marks['election in a joint configuration']).toBeGreaterThan(0)
    expect(run(planned).result).toEqual(result)
  })

  it('hits the new leader, and releases the old one at that moment', () => {
    const planned = withChain(
      strike('kill', 'leader', { forNs: 7 * S }),
      strike('pause', 'it', { moment: 'leader elected', releases: true }),
    )
    const [killed, paused] = faultsOf(planned, 'applied')
    const [released] = faultsOf(planned, 'healed')
    expect(paused?.value.nodes).not.toEqual(killed?.value.nodes)
    expect(released?.f).toBe('kill')
    expect(Math.abs((released?.time ?? 0) - (paused?.time ?? 0))).toBeLessThan(10_000)
  })

  it('ends at a moment that does not come, and the case stays valid', () => {
    const planned = withChain(
      strike('pause', 'follower'),
      strike('kill', 'it', { moment: 'transfer begun' }),
      strike('kill', 'one'),
    )
    expect(faultsOf(planned, 'applied').map(({ f }) => f)).toEqual(['pause'])
    expect(run(planned).result.verdict).toBe('valid')
  })

  it('ignores a moment that came before the strike was due', () => {
    const planned = withChain(
      strike('transfer', 'follower'),
      strike('pause', 'follower', { afterNs: S, forNs: 1e6 }),
      strike('kill', 'it', { moment: 'leader elected' }),
    )
    expect(faultsOf(planned, 'applied').map(({ f }) => f)).toEqual(['transfer', 'pause'])
  })

  it.each([
    [strike('kill', 'it'), 'no trigger comes before it'],
    [strike('members', 'all'), 'cannot hit 5 of 5 nodes'],
    [strike('kill', 'it', { moment: 'leader electd' }), 'leader electd'],
    [strike('clock', 'it', { moment: 'transfer begun', parameters: { colour: 1 } }), 'colour'],
  ])('is refused if it has the mistake %#', (wrong, words) => {
    expect(() => run(withChain(wrong))).toThrow(
      expect.objectContaining({ code: 'CASE_FORMAT', message: expect.stringContaining(words) }),
    )
  })

  it('may wait for a moment that its settings rule out, as it does after shrinking', () => {
    const planned = withChain(strike('kill', 'it', { moment: 'snapshot installed' }))
    expect(run({ ...planned, settings: { ...planned.settings, snapshots: 'never' } }).result.verdict).toBe('valid')
  })

  it.each([
    ['it', {}],
    ['partner', { 'configuration appended': 1 }],
  ] as const)('counts a second `members` strike on %s only if it removes somebody', (victim, moments) => {
    const add = vi.spyOn(StepLog.prototype, 'add')
    onTestFinished(() => add.mockRestore())
    const planned = withChain(
      strike('members', 'leader'),
      strike('members', victim, { moment: 'configuration appended', afterNs: 2 * S, forNs: S }),
    )
    expect(faultsOf(planned, 'verified')).toHaveLength(2)
    expect((add.mock.contexts[0] as StepLog).result().stats['moments']).toEqual(moments)
  })

  it('shrinks to the strike that matters', async () => {
    const planned = drawn(20).find((each) => strikesOf(each).length > 8) as Case
    const { family } = strikesOf(planned)[5] as Strike
    const fails = async (candidate: Case) => strikesOf(candidate).some((each) => each.family === family)
    const shrunk = await shrinkCase(planned, { passes: passes({}, [], 1), fails })
    expect(shrunk?.smallest.aimed).toMatchObject([{ atNs: 0, strikes: [{ family, forNs: 1e6 }] }])
  })
})
