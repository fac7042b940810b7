import { describe, expect, it } from 'vitest'
import type { Json } from '../../../../harness/core/json.ts'
import { bytesOf, type KvCommand } from '../../../../systems/raft-kv/machine/command.ts'
import { applyCommand, emptyMachine, type KvMachine, readMachine } from '../../../../systems/raft-kv/machine/machine.ts'

/** Applies the commands to an empty machine as log entries 1, 2, and so on. */
function applied(...commands: readonly KvCommand[]): { readonly machine: KvMachine; readonly values: readonly Json[] } {
  let machine = emptyMachine()
  const values = commands.map((command, i) => {
    const done = applyCommand(machine, i + 1, command, undefined)
    machine = done.machine
    return done.result.type === 'ok' ? done.result.value : done.result.type
  })
  return { machine, values }
}

const write = (value: number, key = 'k'): KvCommand => ({ type: 'write', key, value })
const cas = (from: number, to: number): KvCommand => ({ type: 'cas', key: 'k', from, to })
const append = (value: number, key = 'k'): KvCommand => ({ type: 'append', key, value })
const acquire = (owner: string): KvCommand => ({ type: 'acquire', lock: 'k', owner })
const release = (owner: string, fence: number): KvCommand => ({ type: 'release', lock: 'k', owner, fence })

describe('raft-kv’s registers', () => {
  it('have the index of the entry that last changed them as their revision', () => {
    const { machine, values } = applied(cas(1, 2), write(1), cas(3, 4), { type: 'no-op' }, cas(1, 5), cas(1, 6))
    expect(values).toEqual([
      { applied: false, seen: [0, null] },
      [2, 1],
      { applied: false, seen: [2, 1] },
      null,
      { applied: true, revision: 5 },
      { applied: false, seen: [5, 5] },
    ])
    expect(readMachine(machine, { type: 'read', key: 'k' })).toEqual([5, 5])
    expect(readMachine(machine, { type: 'read', key: 'other' })).toEqual([0, null])
    expect(machine.appliedIndex).toBe(6)
  })

  it('stay unchanged in an older version of the state machine', () => {
    const { machine } = applied(write(1))
    applyCommand(machine, 2, write(2), undefined)
    expect(readMachine(machine, { type: 'read', key: 'k' })).toEqual([1, 1])
  })
})

describe('raft-kv’s lists', () => {
  it('grow at the end, without changing a list that was read earlier', () => {
    const { machine, values } = applied(append(7), append(8), append(7))
    expect(values).toEqual([
      [1, 7],
      [2, 8],
      [3, 7],
    ])
    const read = readMachine(machine, { type: 'read-list', key: 'k' })
    applyCommand(machine, 4, append(9), undefined)
    expect(read).toEqual([3, [7, 8, 7]])
    expect(readMachine(machine, { type: 'read-list', key: 'other' })).toEqual([0, []])
  })

  it('are separate from registers and locks with the same name', () => {
    const { machine } = applied(append(7), write(1), acquire('p1'))
    expect(readMachine(machine, { type: 'read-list', key: 'k' })).toEqual([1, [7]])
    expect(readMachine(machine, { type: 'read', key: 'k' })).toEqual([2, 1])
    expect(readMachine(machine, { type: 'holder', lock: 'k' })).toEqual(['p1', 3])
  })
})

describe('raft-kv’s locks', () => {
  it('have one holder, who gets the same token on a repeated acquire, while each new grant gets a higher token', () => {
    const { machine, values } = applied(
      acquire('p1'),
      acquire('p2'),
      acquire('p1'),
      release('p1', 1),
      acquire('p2'),
      acquire('p1'),
    )
    expect(values).toEqual([
      { applied: true, fence: 1 },
      { applied: false, holder: ['p1', 1] },
      { applied: true, fence: 1 },
      { applied: true },
      { applied: true, fence: 5 },
      { applied: false, holder: ['p2', 5] },
    ])
    expect(readMachine(machine, { type: 'holder', lock: 'k' })).toEqual(['p2', 5])
    expect(readMachine(machine, { type: 'holder', lock: 'other' })).toBeNull()
  })

  it('can be released only by their owner with the current token', () => {
    const { values } = applied(
      acquire('p1'),
      release('p2', 1),
      release('p1', 2),
      release('p1', 1),
      release('p1', 1),
      acquire('p1'),
      release('p1', 1),
    )
    expect(values).toEqual([
      { applied: true, fence: 1 },
      { applied: false, holder: ['p1', 1] },
      { applied: false, holder: ['p1', 1] },
      { applied: true },
      { applied: false, holder: null },
      { applied: true, fence: 6 },
      { applied: false, holder: ['p1', 6] },
    ])
  })
})

describe('the estimated size of a raft-kv command', () => {
  it('grows with the length of its keys and the number of its values', () => {
    const commands: readonly KvCommand[] = [
      { type: 'no-op' },
      write(1, 'key'),
      append(1, 'key'),
      cas(1, 2),
      acquire('p1'),
      release('p1', 1),
      { type: 'txn', compares: [['value', 'k', 1]], ops: [['w', 'key', 1]] },
    ]
    expect(commands.map(bytesOf)).toEqual([16, 27, 27, 33, 19, 27, 52])
  })
})
