import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Json } from '../../../../harness/core/json.ts'
import { applyCommand, emptyMachine, type KvMachine, readMachine } from '../../../../systems/raft-kv/machine/machine.ts'

/**
 * Returns a machine in which entry i has written the value i to the register k, or to another register for every third
 * entry.
 */
function written(entries: number, events: number): KvMachine {
  let machine = emptyMachine({ sessions: 1, events })
  for (let index = 1; index <= entries; index++) {
    const key = index % 3 === 0 ? 'other' : 'k'
    machine = applyCommand(machine, index, { type: 'write', key, value: index }, undefined).machine
  }
  return machine
}

function watched(machine: KvMachine, revision: number, key = 'k'): Json {
  return readMachine(machine, { type: 'watch', key, revision })
}

describe('a watch query of the state machine', () => {
  it('returns a key’s changes from the given revision on, and the revision at which to continue', () => {
    const machine = written(5, 10)
    const all = [
      [1, 1],
      [2, 2],
      [4, 4],
      [5, 5],
    ]
    expect(watched(machine, 0)).toEqual({ events: all, next: 6 })
    expect(watched(machine, 2)).toEqual({ events: all.slice(1), next: 6 })
    expect(watched(machine, 3)).toEqual({ events: all.slice(2), next: 6 })
    expect(watched(machine, 6)).toEqual({ events: [], next: 6 })
    expect(watched(machine, 3, 'other')).toEqual({ events: [[3, 3]], next: 6 })
    expect(watched(machine, 0, 'none')).toEqual({ events: [], next: 6 })
  })

  it('for a future revision returns no events and keeps that revision', () => {
    expect(watched(written(5, 10), 9)).toEqual({ events: [], next: 9 })
  })

  it('reports appends, successful compare-and-sets and each write of a transaction', () => {
    let machine = emptyMachine()
    machine = applyCommand(machine, 1, { type: 'append', key: 'k', value: 1 }, undefined).machine
    machine = applyCommand(machine, 2, { type: 'cas', key: 'k', from: 9, to: 2 }, undefined).machine
    const ops = [['w', 'k', 3] as const, ['r', 'k', null] as const, ['append', 'k', 4] as const]
    machine = applyCommand(machine, 3, { type: 'txn', compares: [], ops }, undefined).machine
    machine = applyCommand(machine, 4, { type: 'cas', key: 'k', from: 3, to: 5 }, undefined).machine
    const events = [
      [1, 1],
      [3, 3],
      [3, 4],
      [4, 5],
    ]
    expect(watched(machine, 0)).toEqual({ events, next: 5 })
  })

  it('returns all events or reports a compaction, and retains at least the configured number of events', () => {
    fc.assert(
      fc.property(fc.nat(300), fc.integer({ min: 1, max: 100 }), fc.nat(320), (entries, events, from) => {
        const answer = watched(written(entries, events), from) as { compacted?: number; events?: Json }
        if (answer.compacted === undefined) {
          const revisions = Array.from({ length: entries }, (_, i) => i + 1).filter((i) => i % 3 !== 0 && i >= from)
          expect(answer.events).toEqual(revisions.map((i) => [i, i]))
        } else {
          expect(from).toBeLessThan(answer.compacted)
          expect(answer.compacted).toBeLessThanOrEqual(entries - events + 1)
          expect(watched(written(entries, events), answer.compacted)).toHaveProperty('events')
        }
      }),
    )
  })

  it('never returns part of a transaction whose first events were discarded', () => {
    let machine = emptyMachine({ sessions: 1, events: 1 })
    for (let index = 1; index <= 3; index++) {
      const ops = Array.from({ length: 30 }, (_, i) => ['w', 'k', i] as const)
      machine = applyCommand(machine, index, { type: 'txn', compares: [], ops }, undefined).machine
    }
    // The 90 events are kept in chunks of 32, and the oldest chunk has been dropped. It held two events of entry 2, so
    // a watch can start only at entry 3.
    expect(watched(machine, 2)).toEqual({ compacted: 3 })
    expect(watched(machine, 3)).toMatchObject({ next: 4, events: { length: 30 } })
  })
})
