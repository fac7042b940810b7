import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { watchOf } from '../../../checkers/compose.ts'
import { findModel } from '../../../checkers/linearizability/models/index.ts'

describe('the check during a real run', () => {
  it.each([
    ['set', 'add', 12],
    ['list-append', 'append', 7],
  ])('gives up on a %s with many unknown outcomes, and still follows the other keys', (model, f, unknown) => {
    const step = vi.spyOn(findModel(model).model, 'step')
    onTestFinished(() => step.mockRestore())
    const watch = watchOf(['linearizability'], { model, schema: {} }, true)
    const call = (op, end) => watch.note({ ...op, type: 'invoke' }) ?? watch.note({ ...op, type: 'ok', ...end })
    for (let value = 1; value <= unknown; value++) call({ process: value, key: 'hard', f, value }, { type: 'info' })
    expect(call({ process: 0, key: 'hard', f, value: 100 })).toBeUndefined()
    expect(step.mock.calls.length).toBeGreaterThan(0)
    expect(step.mock.calls.length).toBeLessThan(4_000)
    expect(call({ process: 0, key: 'easy', f: 'read', value: null }, { value: [1] })).toMatchObject({ key: 'easy' })
  })
})
