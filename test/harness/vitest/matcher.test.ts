import { describe, expect, it } from 'vitest'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import { toBeLinearizable } from '../../../harness/vitest/matcher.ts'
import '../../../harness/vitest.ts'
import type { GivenOp } from '../../../harness/vitest.ts'

const VALID: readonly GivenOp[] = [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 1, type: 'invoke', f: 'read', value: null },
  { process: 1, type: 'ok', f: 'read', value: 1 },
]
const STALE: readonly GivenOp[] = VALID.map((op) => (op.f === 'read' ? { ...op, value: null } : op))

const messageOf = (received: readonly GivenOp[], isNot: boolean) =>
  toBeLinearizable.call({ isNot }, received, 'register').message()

describe('toBeLinearizable', () => {
  it('accepts an ordered list of ops, or a History', () => {
    expect(VALID).toBeLinearizable('register')
    expect(STALE).not.toBeLinearizable('register')
    const builder = new HistoryBuilder()
    for (const [index, op] of VALID.entries()) builder.add({ ...op, index, time: index })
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

  it('fails with `not` if the history is linearizable', () => {
    expect(() => expect(VALID).not.toBeLinearizable('register')).toThrow('the history is linearizable as a register')
  })

  it('fails with and without `not` if the history cannot be decided', () => {
    const open = VALID.filter(({ type }) => type === 'invoke')
    expect(() => expect(open).toBeLinearizable('register')).toThrow('could not be decided')
    expect(() => expect(open).not.toBeLinearizable('register')).toThrow('could not be decided')
  })

  it('accepts named clients, and clients that continue after an unknown outcome', () => {
    const named = (ops: readonly GivenOp[]) => ops.map((op) => ({ ...op, process: `client-${op.process}` }))
    expect(named(VALID)).toBeLinearizable('register')
    expect(named(STALE)).not.toBeLinearizable('register')
    const crashed = { process: 1, type: 'invoke', f: 'write', value: 2 } as const
    expect([crashed, { ...crashed, type: 'info' }, ...VALID]).toBeLinearizable('register')
    expect([crashed, { ...crashed, type: 'info' }, ...STALE]).not.toBeLinearizable('register')
  })

  it('accepts nemesis ops, and process numbers written as strings', () => {
    const fault = { process: 'nemesis', type: 'info', f: 'kill', value: null } as const
    expect([fault, fault, ...VALID]).toBeLinearizable('register')
    const halfText = STALE.map((op, i) => (i % 2 === 0 ? op : { ...op, process: String(op.process) }))
    expect(halfText).not.toBeLinearizable('register')
  })

  it.each([[2 ** 53 + 2], [[null, 1n]], [undefined]])(
    'refuses the value %s, which JSON cannot represent exactly',
    (value) => {
      const given = VALID.map((op) => ({ ...op, value: value as number }))
      expect(() => expect(given).toBeLinearizable('register')).toThrow(
        expect.objectContaining({
          code: 'HISTORY_MALFORMED',
          message: expect.stringMatching(/^op 0: .*(exactly|missing)/),
        }),
      )
    },
  )

  it('reports a history without any successful operation as undecided', () => {
    const failed = VALID.slice(0, 2).map((op) => (op.type === 'ok' ? { ...op, type: 'fail' as const } : op))
    expect(() => expect(failed).toBeLinearizable('register')).toThrow('could not be decided')
    expect(() => expect([]).toBeLinearizable('register')).toThrow('could not be decided')
  })

  it('refuses an unknown model and a malformed history', () => {
    expect(() => expect(VALID).toBeLinearizable('registre')).toThrow(expect.objectContaining({ code: 'UNKNOWN_MODEL' }))
    expect(() => expect(VALID.slice(1)).toBeLinearizable('register')).toThrow(
      expect.objectContaining({ code: 'HISTORY_MALFORMED' }),
    )
  })
})
