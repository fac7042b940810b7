import { describe, expect, it } from 'vitest'
import type { KvCommand } from '../../../../systems/raft-kv/machine/command.ts'
import { applyCommand, emptyMachine, readMachine } from '../../../../systems/raft-kv/machine/machine.ts'
import { append, applySteps, items, stamp } from './session-steps.ts'

describe('client sessions (Raft dissertation, section 6.3)', () => {
  it('answer a repeated command with its stored result, without applying it again', () => {
    const { machine, results } = applySteps([
      [stamp('a', 1), 1],
      [stamp('a', 2), 2],
      [stamp('a', 1), 1],
      [stamp('a', 2), 2],
    ])
    const [first, second] = [
      [1, 1],
      [2, 2],
    ]
    expect(results).toEqual([first, second, first, second])
    expect(items(machine)).toEqual([1, 2])
  })

  it('also store refusals, so that a repeated compare-and-set is not tried again', () => {
    const cas: KvCommand = { type: 'cas', key: 'r', from: 1, to: 2 }
    const refused = applyCommand(emptyMachine(), 1, cas, stamp('a', 1))
    const written = applyCommand(refused.machine, 2, { type: 'write', key: 'r', value: 1 }, stamp('b', 1))
    const again = applyCommand(written.machine, 3, cas, stamp('a', 1))
    expect(again.result).toEqual(refused.result)
    expect(readMachine(again.machine, { type: 'read', key: 'r' })).toEqual([2, 1])
  })

  it('accept serials in any order, and keep different clients and serials apart', () => {
    const { machine, results } = applySteps([
      [stamp('a', 2), 1],
      [stamp('b', 2), 2],
      [stamp('a', 1), 3],
      [stamp('a', 12), 4],
    ])
    expect(results).toEqual([
      [1, 1],
      [2, 2],
      [3, 3],
      [4, 4],
    ])
    expect(items(machine)).toEqual([1, 2, 3, 4])
  })

  it('discard acknowledged results, and do not apply those commands when they are repeated', () => {
    const { machine, results } = applySteps([
      [stamp('a', 1), 1],
      [stamp('a', 2, 2), 2],
      [stamp('a', 1), 1],
      [stamp('a', 2), 2],
      [stamp('a', 3, 4), 3],
      [stamp('a', 3), 3],
      [stamp('a', 2), 2],
    ])
    expect(results).toEqual([[1, 1], [2, 2], 'stale-session', [2, 2], [5, 3], 'stale-session', 'stale-session'])
    expect(items(machine)).toEqual([1, 2, 3])
  })

  it('never undo an acknowledgement', () => {
    const { results } = applySteps([
      [stamp('a', 5, 5), 1],
      [stamp('a', 6, 0), 2],
      [stamp('a', 4, 0), 3],
    ])
    expect(results).toEqual([[1, 1], [2, 2], 'stale-session'])
  })

  it('are optional, and a command without a session is applied every time', () => {
    let machine = emptyMachine()
    for (const index of [1, 2]) machine = applyCommand(machine, index, append(7), undefined).machine
    expect(items(machine)).toEqual([7, 7])
  })

  it('use a replaceable rule for duplicates, so that a deliberate bug can apply commands twice', () => {
    const seen: boolean[] = []
    const isRepeat = (was: boolean) => {
      seen.push(was)
      return false
    }
    const steps = [[stamp('a', 1), 1] as const, [stamp('a', 1), 1] as const, [stamp('a', 2, 2), 2] as const]
    const { machine, results } = applySteps([...steps, [stamp('a', 1), 1]], { isRepeat })
    expect(seen).toEqual([false, true, false, true])
    expect(items(machine)).toEqual([1, 1, 2, 1])
    expect(results).toEqual([
      [1, 1],
      [2, 1],
      [3, 2],
      [4, 1],
    ])
  })
})
