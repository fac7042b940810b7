import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import { toBeLinearizable } from '../../../harness/vitest/matcher.ts'
import '../../../harness/vitest.ts'
import type { GivenOp } from '../../../harness/vitest.ts'

const LEGAL: readonly GivenOp[] = [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 1, type: 'invoke', f: 'read', value: null },
  { process: 1, type: 'ok', f: 'read', value: 1 },
]
const STALE: readonly GivenOp[] = LEGAL.map((op) => (op.f === 'read' ? { ...op, value: null } : op))

const messageOf = (received: readonly GivenOp[], isNot: boolean) =>
  toBeLinearizable.call({ isNot }, received, 'register').message()

describe('toBeLinearizable', () => {
  it('takes ops in their order, or a History', () => {
    expect(LEGAL).toBeLinearizable('register')
    expect(STALE).not.toBeLinearizable('register')
    const builder = new HistoryBuilder()
    for (const [index, op] of LEGAL.entries()) builder.add({ ...op, index, time: index })
    expect(builder.finish()).toBeLinearizable('register')
  })

  it('fails with the witness, in at most 15 lines', () => {
    const message = messageOf(STALE, false)
    expect(() => expect(STALE).toBeLinearizable('register')).toThrow(message)
    expect(message.split('\n').length).toBeLessThanOrEqual(15)
    expect(message).toMatch(/^the history is not linearizable as a register: 2 operations ok, 0 fail, 0 unknown\n/)
    expect(message).toContain('Broken: linearizability, by a stale-read')
    expect(message).toContain('Witness: 2 operations')
  })

  it('fails with `not` where it is linearizable', () => {
    expect(() => expect(LEGAL).not.toBeLinearizable('register')).toThrow('the history is linearizable as a register')
  })

  it('fails with and without `not` where nothing can be told', () => {
    const open = LEGAL.filter(({ type }) => type === 'invoke')
    expect(() => expect(open).toBeLinearizable('register')).toThrow('could not be decided')
    expect(() => expect(open).not.toBeLinearizable('register')).toThrow('could not be decided')
  })

  it('takes clients with names, and such as continue after an unknown outcome', () => {
    const named = (ops: readonly GivenOp[]) => ops.map((op) => ({ ...op, process: `client-${op.process}` }))
    expect(named(LEGAL)).toBeLinearizable('register')
    expect(named(STALE)).not.toBeLinearizable('register')
    const crashed = { process: 1, type: 'invoke', f: 'write', value: 2 } as const
    expect([crashed, { ...crashed, type: 'info' }, ...LEGAL]).toBeLinearizable('register')
    expect([crashed, { ...crashed, type: 'info' }, ...STALE]).not.toBeLinearizable('register')
  })

  it('takes faults, which are no client’s, and a number as text for a client', () => {
    const fault = { process: 'nemesis', type: 'info', f: 'kill', value: null } as const
    expect([fault, fault, ...LEGAL]).toBeLinearizable('register')
    const halfText = STALE.map((op, i) => (i % 2 === 0 ? op : { ...op, process: String(op.process) }))
    expect(halfText).not.toBeLinearizable('register')
  })

  it.each([[2 ** 53 + 2], [[null, 1n]], [undefined]])(
    'refuses the value %s, which would be compared as another',
    (value) => {
      const given = LEGAL.map((op) => ({ ...op, value: value as number }))
      expect(() => expect(given).toBeLinearizable('register')).toThrow(
        expect.objectContaining({
          code: 'HISTORY_MALFORMED',
          message: expect.stringMatching(/^op 0: .*(exactly|missing)/),
        }),
      )
    },
  )

  it('cannot tell where all operations failed', () => {
    const failed = LEGAL.slice(0, 2).map((op) => (op.type === 'ok' ? { ...op, type: 'fail' as const } : op))
    expect(() => expect(failed).toBeLinearizable('register')).toThrow('could not be decided')
    expect(() => expect([]).toBeLinearizable('register')).toThrow('could not be decided')
  })

  it('refuses a model that is none, and ops that are no history', () => {
    expect(() => expect(LEGAL).toBeLinearizable('registre')).toThrow(expect.objectContaining({ code: 'UNKNOWN_MODEL' }))
    expect(() => expect(LEGAL.slice(1)).toBeLinearizable('register')).toThrow(
      expect.objectContaining({ code: 'HISTORY_MALFORMED' }),
    )
  })
})
