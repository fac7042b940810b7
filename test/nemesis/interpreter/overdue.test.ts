import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { overdueWarnings } from '../../../harness/core/results/overdue-steps.ts'
import { rehearse } from '../../../nemesis/interpreter/rehearse.ts'
import { stepLines } from '../../../reports/text/steps.ts'
import { family, NODES, staged } from './stage.ts'

const ISOLATE = { at: '2s', isolate: 'leader' }
const HEAL = { at: '7s', heal: 'all' }
const REACT = { when: 'new-leader', after: '100ms', pause: 'it', for: '1s' }
const leaders = { 0: 'n1', 3400: 'n2', 9000: 'n3' }

function foreseen(steps) {
  return overdueWarnings(rehearse([plan(steps)], { nodes: NODES, hasLeader: true, seed: 1, family }).steps, true)
}

describe('a step that is reached after its event', () => {
  it('acts at once and stays valid, with a warning', async () => {
    const { done, verdict, steps } = await staged([ISOLATE, HEAL, REACT], { leaders })
    expect(done).toContain('7000 pause n2')
    expect(verdict).toBe('valid')
    expect(overdueWarnings(steps)).toEqual([
      expect.stringMatching(/came 3.6s after .* not 100ms .*`background: true`.*`at: 7s`/),
    ])
  })

  it.each([
    ['3500 pause n2', [ISOLATE, { ...HEAL, background: true }, REACT]],
    ['9100 pause n3', [ISOLATE, HEAL, { ...REACT, at: '7s' }]],
  ])('is on time with either advice of the warning: %s', async (pause, fixed) => {
    const { done, steps } = await staged(fixed, { leaders })
    expect(done).toContain(pause)
    expect([...overdueWarnings(steps), ...foreseen(fixed)]).toEqual([])
  })

  it.each([
    ['5s', [ISOLATE, HEAL, REACT]],
    ['3s', [{ ...ISOLATE, for: '3s' }, REACT]],
    ['3s', [{ partition: [['leader'], ['followers']] }, { at: '3s', cpu: 'n3' }, REACT]],
    ['4s', [{ wait: '4s' }, REACT]],
    ['1s', [{ times: 3, steps: [REACT] }]],
    [
      '3s',
      [
        { kill: 'n2', for: '3s' },
        { when: 'exit', pause: 'n1' },
      ],
    ],
    ['2s', [{ kill: 'n2', for: '3s' }, { wait: '2s' }, { when: 'start', pause: 'it' }]],
    ['7s', [ISOLATE, HEAL, { ...REACT, when: { log: 'elected' } }]],
    ['4s', [{ wait: '4s' }, { when: { operation: 100 }, kill: 'it' }]],
  ])('is foreseen by a rehearsal as up to %s late in %j', (delay, steps) => {
    expect(foreseen(steps)).toEqual([expect.stringContaining(`may act up to ${delay} after`)])
  })

  it.each([
    [[ISOLATE, REACT]],
    [[{ ...REACT, times: 5 }]],
    [[ISOLATE, HEAL, { ...REACT, after: '6s' }]],
    [
      [
        { kill: 'n2', for: '3s' },
        { when: 'start', kill: 'it' },
      ],
    ],
    [[{ wait: '4s' }, { when: { operation: { f: 'write' } }, kill: 'it' }]],
    [[{ wait: '4s' }, { when: { file: '*' }, kill: 'it' }]],
  ])('is not suspected in %j', (steps) => expect(foreseen(steps)).toEqual([]))
})

it('the table of steps says when a slow fault was in force', async () => {
  const { steps } = await staged([{ at: '2s', kill: 'n1' }], { takesMs: { kill: 9000 } })
  expect(stepLines(steps, 200, 5).join()).toMatch(/kill n1.*; took until 11\.000 s/)
})
