import { describe, expect, it } from 'vitest'
import type { Json } from '../../../../harness/core/json.ts'
import type { Compare, MicroOp } from '../../../../systems/raft-kv/machine/command.ts'
import {
  applyCommand,
  digestOf,
  emptyMachine,
  type KvMachine,
  readMachine,
} from '../../../../systems/raft-kv/machine/machine.ts'
import { parseRequest } from '../../../../systems/raft-kv/machine/request.ts'

it('answers the statements of the transactional workloads with statements', () => {
  const writes = [
    ['append', 1, 7],
    ['inc', 2, 5],
    ['inc', 2, -2],
  ]
  const reads = [1, 2, 3].map((key) => ['r', key, null])
  const { command } = parseRequest({ f: 'transaction', value: writes })
  const { machine, result } = applyCommand(emptyMachine(), 1, command, undefined)
  expect(result).toEqual({ type: 'ok', value: writes })
  expect(readMachine(machine, parseRequest({ f: 'transaction', value: reads }).query)).toEqual([
    ['r', 1, [7]],
    ['r', 2, 3],
    ['r', 3, null],
  ])
  expect(parseRequest({ f: 'transaction', value: [['r', 'k', null]] })).toBeUndefined()
})

function transact(
  machine: KvMachine,
  index: number,
  ops: readonly MicroOp[],
  compares: readonly Compare[] = [],
): { readonly machine: KvMachine; readonly value: Json } {
  const { machine: after, result } = applyCommand(machine, index, { type: 'txn', compares, ops }, undefined)
  return { machine: after, value: result.type === 'ok' ? result.value : result.type }
}

/** Returns a machine with the register r = 5 at revision 1 and the list l = [1, 2] at revision 2. */
function filled(): KvMachine {
  const first = transact(emptyMachine(), 1, [['w', 'r', 5]])
  const second = transact(first.machine, 2, [
    ['append', 'l', 1],
    ['append', 'l', 2],
  ])
  return second.machine
}

describe('raft-kv’s transactions', () => {
  it('run their operations in order, and each operation sees the earlier ones', () => {
    const { machine, value } = transact(filled(), 3, [
      ['r', 'l', null],
      ['append', 'l', 3],
      ['r', 'l', null],
      ['r', 'r', null],
      ['w', 'r', 6],
      ['r', 'r', null],
      ['r', 'none', null],
    ])
    expect(value).toEqual({
      applied: true,
      revision: 3,
      ops: [
        ['r', 'l', [1, 2]],
        ['append', 'l', 3],
        ['r', 'l', [1, 2, 3]],
        ['r', 'r', 5],
        ['w', 'r', 6],
        ['r', 'r', 6],
        ['r', 'none', null],
      ],
    })
    expect(readMachine(machine, { type: 'read', key: 'r' })).toEqual([3, 6])
    expect(readMachine(machine, { type: 'read-list', key: 'l' })).toEqual([3, [1, 2, 3]])
  })

  it.each<{ readonly compare: Compare; readonly seen: number | null }>([
    { compare: ['value', 'r', 4], seen: 5 },
    { compare: ['value', 'r', null], seen: 5 },
    { compare: ['value', 'l', 1], seen: null },
    { compare: ['revision', 'r', 2], seen: 1 },
    { compare: ['revision', 'l', 1], seen: 2 },
    { compare: ['revision', 'none', 1], seen: 0 },
  ])('change nothing if the comparison $compare fails', ({ compare, seen }) => {
    const before = filled()
    const { machine, value } = transact(before, 3, [['w', 'r', 6]], [['value', 'r', 5], compare])
    expect(value).toEqual({ applied: false, failed: [[compare[0], compare[1], seen]] })
    expect(digestOf(machine)).toBe(digestOf(before))
  })

  it('are applied if all comparisons hold', () => {
    const compares: readonly Compare[] = [
      ['value', 'r', 5],
      ['value', 'none', null],
      ['revision', 'r', 1],
      ['revision', 'l', 2],
      ['revision', 'none', 0],
    ]
    const { value } = transact(filled(), 3, [['w', 'r', 6]], compares)
    expect(value).toEqual({ applied: true, revision: 3, ops: [['w', 'r', 6]] })
  })

  it('evaluate their comparisons before the first operation', () => {
    const { value } = transact(filled(), 3, [['w', 'r', 6]], [['value', 'r', 6]])
    expect(value).toEqual({ applied: false, failed: [['value', 'r', 5]] })
  })

  it('read the list if a key names both a list and a register', () => {
    const { machine } = transact(filled(), 3, [
      ['append', 'both', 1],
      ['w', 'both', 2],
    ])
    const { value } = transact(machine, 4, [['r', 'both', null]])
    expect(value).toEqual({ applied: true, revision: 3, ops: [['r', 'both', [1]]] })
    expect(readMachine(machine, { type: 'read', key: 'both' })).toEqual([3, 2])
  })

  it('that only read are answered without a log entry, in the same format', () => {
    const query = { type: 'read-txn', compares: [], ops: [['r', 'r', null]] } as const
    expect(readMachine(filled(), query)).toEqual({ applied: true, revision: 2, ops: [['r', 'r', 5]] })
    expect(readMachine(filled(), { ...query, compares: [['value', 'r', 1]] })).toEqual({
      applied: false,
      failed: [['value', 'r', 5]],
    })
  })
})
