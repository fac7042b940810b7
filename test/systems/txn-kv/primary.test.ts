import { expect, it } from 'vitest'
import type { DiskImage, SimEffect, SimNodeContext } from '../../../harness/contracts/sim-system.ts'
import { Random } from '../../../harness/core/random.ts'
import { recover } from '../../../systems/txn-kv/log.ts'
import { Primary } from '../../../systems/txn-kv/primary.ts'
import { READ_COMMITTED } from '../../../systems/txn-kv/rules.ts'

const CONTEXT = { node: 'n1', random: Random.stream(1, 'node') } as SimNodeContext
const record = (call: string, whole = true) => ({ value: { calls: [call], versions: [] }, whole })
const types = (effects: readonly SimEffect[]) => effects.map(({ type }) => type)
const call = (id: string) => ({ type: 'message', from: 'n2', message: { id, node: 'n2', statements: [] } }) as const
const DISK: DiskImage = new Map([['1', [record('old')]]])

it('txn-kv recovers from the newest intact checkpoint, and stops at a torn record', () => {
  const disk = new Map([
    ['10', [record('a'), record('b'), record('c', false), record('d')]],
    ['11', [record('e', false), record('f')]],
    ['9', [record('g')]],
  ])
  expect(recover(disk).calls).toEqual(['a', 'b'])
})

it('the txn-kv primary replies and removes its old log file only after the sync', () => {
  const primary = new Primary(READ_COMMITTED, DISK)
  primary.step(call('new'), CONTEXT)
  expect(types(primary.step({ type: 'timer', timer: 'new' }, CONTEXT))).toEqual(['append', 'sync'])
  expect(types(primary.step({ type: 'synced', ticket: 1 }, CONTEXT))).toEqual(['send', 'remove'])
})

it('the txn-kv primary ignores a duplicate call, even after a restart', () => {
  const primary = new Primary(READ_COMMITTED, DISK)
  expect(['old', 'new', 'new'].map((id) => types(primary.step(call(id), CONTEXT)))).toEqual([[], ['set-timer'], []])
})
