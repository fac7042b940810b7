import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { bytesOfWindow } from '../../../../systems/raft-kv/machine/events.ts'
import { bytesOfMachine, digestOf } from '../../../../systems/raft-kv/machine/machine.ts'
import {
  emptyStore,
  type KvStore,
  withAppended,
  withLock,
  withoutLock,
  withRegister,
} from '../../../../systems/raft-kv/machine/store.ts'
import { log } from './arbitraries.ts'
import { run, runReference } from './runs.ts'

describe('the state machine’s digest', () => {
  it('and size equal those that the reference model computes from scratch', () => {
    fc.assert(
      fc.property(log, (entries) => {
        const { machine } = run(entries)
        const { reference } = runReference(entries)
        expect(digestOf(machine)).toBe(reference.digest())
        expect(bytesOfMachine(machine)).toBe(reference.bytes() + bytesOfWindow(machine.store.events))
      }),
      { numRuns: 300 },
    )
  })

  it('is equal for two machines exactly if their contents are equal', () => {
    fc.assert(
      fc.property(log, fc.nat(), fc.nat(), (entries, at, gone) => {
        // `other` is the same log with one entry replaced by a no-op. It often leads to the same contents, because a
        // later entry overwrites the difference.
        const other = entries.map((entry, i) =>
          i === at % entries.length ? { ...entry, command: { type: 'no-op' } as const } : entry,
        )
        const shorter = entries.slice(0, entries.length - (gone % 3))
        for (const entriesToo of [other, shorter]) {
          const isEqual = runReference(entries).reference.content() === runReference(entriesToo).reference.content()
          expect(digestOf(run(entriesToo).machine) === digestOf(run(entries).machine)).toBe(isEqual)
        }
      }),
      { numRuns: 300 },
    )
  })

  it('and size do not depend on the order of unrelated changes', () => {
    const changes = [
      (store: KvStore) => withRegister(store, 5, 'a', 1),
      (store: KvStore) => withRegister(store, 6, 'b', 1),
      (store: KvStore) => withAppended(withAppended(store, 7, 'a', 2), 8, 'a', 3),
      (store: KvStore) => withLock(store, 'a', 'p1', 9),
    ]
    fc.assert(
      fc.property(fc.shuffledSubarray(changes, { minLength: 4 }), (shuffled) => {
        const inOrder = changes.reduce((store, change) => change(store), emptyStore(10))
        const { hash, bytes } = shuffled.reduce((store, change) => change(store), emptyStore(10))
        expect([hash, bytes]).toEqual([inOrder.hash, inOrder.bytes])
        expect(Number.isSafeInteger(hash)).toBe(true)
      }),
    )
    const locked = withLock(emptyStore(10), 'a', 'p1', 9)
    const [lock] = [...locked.locks.entries()].map(([, held]) => held)
    expect(lock && withoutLock(locked, 'a', lock)).toMatchObject({ hash: 0, bytes: 0 })
  })
})
