import { expect, it } from 'vitest'
import { checkAndAct } from '../../../harness/workloads/leadership/check-and-act.ts'

/** Returns the first 20 operations that the generator gives a node which is leader only the first time it is asked. */
function operations(outcome: (f: string, turn: number) => 'ok' | 'fail' | 'info'): readonly string[] {
  let generator = checkAndAct(1, false)
  return Array.from({ length: 20 }, (_, turn) => {
    const step = generator.next({ free: [0] } as never)
    if (step.type !== 'op') throw new Error('no operation')
    const { f } = step.op
    const type = turn === 0 ? 'ok' : outcome(f, turn)
    const value = f === 'leads' ? { token: turn === 0 ? 7 : null } : step.op.value
    generator = step.next.update({ type, timeNs: 0, worker: 0, f, value })
    return `${f} ${step.op.value} ${type}`
  })
}

it.each(['fail', 'info'] as const)(
  'a node whose writes all end as %s is checked for leadership again, and then stops writing',
  (type) => {
    expect(new Set(operations((f) => (f === 'act' ? type : 'ok')).slice(10))).toEqual(new Set(['leads null ok']))
  },
)

it('a paused leader writes exactly once after it resumes, however long the pause', () => {
  for (let resumes = 1; resumes < 15; resumes++) {
    const all = operations((_, turn) => (turn < resumes ? 'info' : 'ok'))
    expect(all.filter((each) => each === 'act 7 ok')).toHaveLength(1)
  }
})
