import { describe, expect, it } from 'vitest'
import { planText } from '../../../harness/core/plan/write.ts'
import { writtenPlan } from '../../../harness/run/written-plan.ts'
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
})
