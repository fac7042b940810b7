import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Json } from '../../../../harness/core/json.ts'
import { applyCommand, digestOf } from '../../../../systems/raft-kv/machine/machine.ts'
import { append, applySteps, items, stamp } from './session-steps.ts'

describe('a state machine that exceeds its session limit', () => {
  it('evicts the least recently used session, in log order', () => {
    const { machine, results } = applySteps(
      [
        [stamp('a', 1), 1],
        [stamp('b', 1), 2],
        [stamp('a', 1), 1],
        [stamp('c', 1, 0, 2), 3],
        [stamp('a', 1), 1],
        [stamp('b', 1), 2],
      ],
      { sessions: 2 },
    )
    expect(results).toEqual([[1, 1], [2, 2], [1, 1], [4, 3], [1, 1], 'session-expired'])
    expect(items(machine)).toEqual([1, 2, 3])
  })

  it('refuses to start a session that might be one that it has evicted', () => {
    const { results } = applySteps(
      [
        [stamp('a', 1), 1],
        [stamp('b', 1), 2],
        // Session a was evicted, and its last entry has index 1. An unknown session that was opened before that index
        // could be a, so it is refused.
        [stamp('c', 1, 0, 0), 3],
        [stamp('c', 1, 0, 1), 3],
        [stamp('d', 1, 0, 1), 4],
        [stamp('d', 1, 0, 2), 4],
      ],
      { sessions: 1 },
    )
    expect(results).toEqual([[1, 1], [2, 2], 'session-expired', [4, 3], 'session-expired', [6, 4]])
  })

  it('keeps its digest unchanged when it refuses a command of an expired session', () => {
    const { machine } = applySteps(
      [
        [stamp('a', 1), 1],
        [stamp('b', 1, 0, 1), 2],
      ],
      { sessions: 1 },
    )
    const after = applyCommand(machine, 3, append(1), stamp('a', 1)).machine
    expect(digestOf(after)).toBe(digestOf(machine))
    expect(after.appliedIndex).toBe(3)
  })

  /**
   * Generates a log with the commands of several client sessions, in any order and with duplicates. Each session was
   * opened at some index before its first entry.
   */
  const entries = fc.array(
    fc.record({ client: fc.nat(5), serial: fc.nat(3), lag: fc.nat(3), ackLag: fc.option(fc.nat(2)) }),
    { maxLength: 60, size: 'max' },
  )

  it('never applies a command twice, however often it is in the log', () => {
    fc.assert(
      fc.property(entries, fc.integer({ min: 1, max: 4 }), (log, sessions) => {
        expect(repeatedAppends(log, sessions, (openedAt) => openedAt)).toEqual([])
      }),
      { numRuns: 300 },
    )
  })

  it('would apply a command twice if it ignored when a session was opened', () => {
    const check = fc.check(
      fc.property(entries, (log) => repeatedAppends(log, 2, () => Number.MAX_SAFE_INTEGER).length === 0),
      { numRuns: 300 },
    )
    expect(check.failed).toBe(true)
  })

  it('accepts a new session that was opened after the last entry of every evicted session', () => {
    fc.assert(
      fc.property(entries, fc.integer({ min: 1, max: 4 }), (log, sessions) => {
        const { machine } = applySteps(
          stepsOf(log, (openedAt) => openedAt),
          { sessions },
        )
        const index = machine.appliedIndex + 1
        const { result } = applyCommand(machine, index, append(0), stamp('new', 9, 0, machine.appliedIndex))
        expect(result).toEqual({ type: 'ok', value: [index, 0] })
      }),
    )
  })
})

type RandomEntry = {
  readonly client: number
  readonly serial: number
  readonly lag: number
  readonly ackLag: number | null
}

/**
 * Returns the values that were appended more than once. Each command has its own value, so such a command was applied
 * twice.
 */
function repeatedAppends(log: readonly RandomEntry[], sessions: number, claimed: (openedAt: number) => number): Json[] {
  const list = items(applySteps(stepsOf(log, claimed), { sessions }).machine) as Json[]
  return list.filter((value, i) => list.indexOf(value) !== i)
}

function stepsOf(log: readonly RandomEntry[], claimed: (openedAt: number) => number) {
  const opened = new Map<number, number>()
  return log.map(({ client, serial, lag, ackLag }, i) => {
    const openedAt = opened.get(client) ?? Math.max(0, i - lag)
    opened.set(client, openedAt)
    const ackedBelow = ackLag === null ? 0 : Math.max(0, serial - ackLag)
    return [stamp(`c${client}`, serial, ackedBelow, claimed(openedAt)), client * 10 + serial] as const
  })
}
