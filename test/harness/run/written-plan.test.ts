import { describe, expect, it } from 'vitest'
import { planText } from '../../../harness/core/plan/write.ts'
import { parsePlanText } from '../../../harness/plugins/plan-file.ts'
import { planComment, writtenPlan } from '../../../harness/run/written-plan.ts'
import { historyFrom } from '../../../harness/vitest/given-ops.ts'

const nemesis = (seconds, f, value) => ({ time: seconds * 1e9, process: 'nemesis', type: 'info', f, value })
const kill = (seconds, phase, nodes) => nemesis(seconds, 'kill', { fault: 0, phase, target: 'plan', nodes, detail: {} })
const BEGUN = [kill(8, 'planned', []), nemesis(10, 'phase', { phase: 'recovery' })]
const planOf = (ops) => planText(writtenPlan(historyFrom(ops), { nemeses: [], timeMs: 10_000 }))

describe('the written plan of a run', () => {
  it('has the nodes of a slow fault that took effect only after the main phase, and lets it last to the end', () => {
    expect(planOf([...BEGUN, kill(30, 'applied', ['n2']), kill(31, 'healed', ['n2'])])).toContain(
      '{ at: 8s, kill: n2 }',
    )
  })

  it("leaves out a plan's fault that never took effect, since a step without nodes cannot be read", () => {
    expect(planOf(BEGUN)).not.toContain('kill')
  })

  it('does not heal a fault that a restart has taken over, since the server would start once too often', () => {
    const healed = kill(9, 'healed', ['n2'])
    const ops = [BEGUN[0], kill(8, 'applied', ['n2']), { ...healed, value: { ...healed.value, detail: 'taken over' } }]
    expect(planOf([...ops, BEGUN[1]])).toContain('{ at: 8s, kill: n2 }')
  })

  it.each([
    ['ends soon after the violation at which a real cluster stopped', { isReal: true, stopped: {} }, 13e9],
    ['keeps the whole time in the simulator, which meets the violation again', { stopped: {} }, 72e9],
  ])('%s', (_, exactly, timeNs) => {
    const history = historyFrom([BEGUN[0], kill(8, 'applied', ['n2']), BEGUN[1]])
    expect(writtenPlan(history, { nemeses: [], settings: {}, timeMs: 72_000 }, exactly).timeNs).toBe(timeNs)
  })
})

describe('the written plan of a power loss', () => {
  it.each([
    { seed: 1, settings: {}, detail: {}, isReal: true, rules: 'ext4' },
    { seed: 2, settings: {}, detail: {}, isReal: true, rules: 'xfs' },
    { seed: 1, settings: {}, detail: { 'file-system': 'xfs' }, isReal: true, rules: 'xfs' },
    { seed: 2, settings: { 'file-system': 'ext4' }, detail: { 'file-system': 'xfs' }, isReal: true, rules: 'ext4' },
    { seed: 1, settings: { 'file-system': 'posix' }, detail: {}, isReal: true, rules: undefined },
    { seed: 1, settings: {}, detail: {}, isReal: false, rules: undefined },
  ])('names the rules $rules for seed $seed, $settings and $detail', ({ detail, isReal, rules, ...scenario }) => {
    const op = (phase) => nemesis(5, 'power', { fault: 0, phase, target: 'plan', nodes: ['n1'], detail })
    const history = historyFrom([op('planned'), op('applied')])
    const text = planText(writtenPlan(history, { ...scenario, nemeses: [], timeMs: 10_000 }, { isReal }))
    const reread = planText(parsePlanText(text, 'plan.yaml').read([]))
    expect(reread).toContain('power: n1')
    expect(/file-system: (\w+)/.exec(reread)?.[1]).toBe(rules)
  })
})

describe('a fault that hit at a call on a file', () => {
  const RENAME = { glob: '/d/*.tmp', call: 'rename', to: '/d/db', isKind: true, later: 'sync', nth: 4, moment: 'after' }
  const SYNC = { glob: '*.wal', call: 'sync', moment: 'before' }
  function stepFor(family, nodes, parameters, call) {
    const op = (phase, detail) => nemesis(5, family, { fault: 0, phase, target: 'plan', nodes, detail })
    return planOf([
      op('planned', parameters),
      op('applied', { heldCall: { node: 'n2', path: '/d/db', sinceNs: 4e9, ...call } }),
    ])
  }

  it('waits for the same point of the same node, and begins early so that it misses no rename', () => {
    expect(stepFor('power', ['n2'], {}, { point: RENAME })).toContain(
      '{ at: 3.5s, when: { file: "/d/*.tmp", call: rename, to: "/d/db", match: kind, later: sync, nth: 4, moment: after, nodes: [n2] }, within: 6s, power: it }',
    )
  })

  it('counts only the syncs of the file that was held, since other threads shift the rank among all', () => {
    const text = stepFor('power', ['n2'], {}, { point: RENAME, rank: { of: '/d/db (deleted)', nth: 2 } })
    expect(planText(parsePlanText(text, 'plan.yaml').read([]))).toContain('later: sync, of: "/d/db (deleted)", nth: 2,')
  })

  it('keeps its other nodes and its delay', () => {
    expect(stepFor('kill', ['n1', 'n2'], {}, { point: SYNC, afterNs: 2e8 })).toMatch(
      /at: 4s, .* after: 200ms, kill: \[n1, n2\] }/,
    )
  })

  it('fails the call with the same error, in a plan that can be read again', () => {
    const text = stepFor('fail-call', ['n2'], { error: 'ENOSPC', trap: 3 }, { point: SYNC })
    expect(text).toContain('fail-call: it, error: ENOSPC }')
    expect(planText(parsePlanText(text, 'plan.yaml').read([]))).toContain('fail-call: it, error: ENOSPC }')
  })
})

it('tells the reader of a written plan which options the sweep had added', () => {
  const lowered = ['--set snapshots=often', '--rate 100']
  expect(planComment({ seed: 1 }, false, undefined, { lowered })).toContain(
    'Also give --set snapshots=often --rate 100,',
  )
  expect(planComment({ seed: 1 }, false)).not.toContain('Also give')
})
