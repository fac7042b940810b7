import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { countFates } from '../../../checkers/raft/oracle/fate-counts.ts'
import { settle } from '../../../checkers/raft/oracle/settle.ts'
import type { ClientOp } from '../../../harness/core/history/op.ts'
import { type ForgedOp, type Forgery, forged, logged } from '../../support/raft-evidence.ts'

const unknownWrite = (name: string, value: number): ForgedOp => ({ name, node: 'n1', f: 'write', value, type: 'info' })

function settled(logs: Forgery['logs'], ops: readonly ForgedOp[], atRest = true) {
  const { story, evidence } = forged({ roles: {}, numbers: {}, moments: {}, logs, ops, atRest })
  const result = settle(evidence.history, evidence.raft, logged)
  const fateOf = (name: string) => result.fates.get(story.operations[name] ?? -1)
  return { ...result, fateOf, history: evidence.history, after: result.history }
}

describe('the fate of a write of unknown outcome', () => {
  it('is committed if a log proves that, and includes the place of the proof', () => {
    const { fateOf } = settled({ n1: 'E1:1=5 H1,1', n2: 'E1:1=5' }, [unknownWrite('w', 5)])
    expect(fateOf('w')).toEqual({
      fate: 'committed',
      term: 1,
      index: 1,
      conditional: false,
      node: 'n1',
      proof: { file: 'wal', offset: 8 },
    })
  })

  it('is committed but marked as conditional for a compare-and-set', () => {
    const ops: readonly ForgedOp[] = [{ name: 'c', node: 'n1', f: 'cas', value: [1, 5], type: 'info' }]
    expect(settled({ n1: 'E1:1=?5 H1,1' }, ops).fateOf('c')).toMatchObject({ fate: 'committed', conditional: true })
  })

  it('is superseded if another entry is committed at its index', () => {
    const logs = { n1: 'E1:1=5 H2,0 E2:1=6 H2,1', n2: 'H2,0 E2:1=6' }
    expect(settled(logs, [unknownWrite('w', 5), unknownWrite('x', 6)]).fateOf('w')).toEqual({
      fate: 'superseded',
      index: 1,
    })
  })

  it('is cannot-tell while its entry is in a log but no log proves anything committed at its index', () => {
    expect(settled({ n1: 'E1:1=5', n2: '' }, [unknownWrite('w', 5)]).fateOf('w')).toMatchObject({ fate: 'cannot-tell' })
  })

  it('is never-logged only if every log is complete and the cluster was at rest', () => {
    const ops = [unknownWrite('w', 5)]
    const logs = { n1: 'E1:1=6 H1,1', n2: 'E1:1=6' }
    expect(settled(logs, ops).fateOf('w')).toEqual({ fate: 'never-logged' })
    expect(settled(logs, ops, false).fateOf('w')).toMatchObject({
      fate: 'cannot-tell',
      why: expect.stringMatching(/under way/),
    })
    expect(settled({ ...logs, n2: 'S4,1 E1:5=6' }, ops).fateOf('w')).toMatchObject({ fate: 'cannot-tell' })
  })

  it('is cannot-tell if two operations write the same value', () => {
    const ops = [unknownWrite('w', 5), unknownWrite('x', 5)]
    expect(settled({ n1: 'E1:1=5 H1,1' }, ops).fateOf('w')).toMatchObject({ fate: 'cannot-tell' })
  })

  it('is not determined for reads, or for writes that ended ok or failed', () => {
    const ops: readonly ForgedOp[] = [
      { name: 'r', node: 'n1', f: 'read', value: null, type: 'info' },
      { name: 'w', node: 'n1', f: 'write', value: 5 },
      { name: 'x', node: 'n1', f: 'write', value: 6, type: 'fail' },
    ]
    expect(settled({ n1: '' }, ops).fates.size).toBe(0)
  })
})

describe('the history after the Raft logs have settled unknown outcomes', () => {
  it('marks the writes that never happened as failed, and leaves all other ops unchanged', () => {
    const ops = [
      unknownWrite('gone', 5),
      unknownWrite('kept', 6),
      { ...unknownWrite('open', 7), type: 'open' as const },
    ]
    const { history, after, fates } = settled({ n1: 'E1:1=6 H1,1' }, ops)
    const types = [...after.ops()].map((op) => op.type)
    expect(types).toEqual(['invoke', 'fail', 'invoke', 'info', 'invoke', 'fail'])
    expect([...after.ops()].slice(0, 5)).toEqual(
      [...history.ops()].map((op) => (op.index === 1 ? { ...op, type: 'fail' } : op)),
    )
    expect(countFates(fates)).toEqual({ unknownWrites: 3, committed: 1, superseded: 0, neverLogged: 2, cannotTell: 0 })
  })

  it('is the very same object if no write turned out to have failed', () => {
    const { history, after } = settled({ n1: 'E1:1=6 H1,1' }, [unknownWrite('kept', 6)])
    expect(after).toBe(history)
  })
})

/**
 * Tests how the nodes' Raft logs decide whether a write of unknown outcome was committed. The truth is known by
 * construction: there is one committed log, and the members hold prefixes of it, uncommitted entries after those, and
 * commit indexes that lag. Every decision must agree with that truth.
 */
describe('a fate that is settled from random Raft logs', () => {
  const plan = fc.record({
    committed: fc.uniqueArray(fc.integer({ min: 1, max: 30 }), { maxLength: 8 }),
    members: fc.array(
      fc.record({
        late: fc.nat(4),
        tail: fc.uniqueArray(fc.integer({ min: 31, max: 45 }), { maxLength: 3 }),
        behind: fc.nat(3),
      }),
      { minLength: 3, maxLength: 5 },
    ),
    atRest: fc.boolean(),
  })

  it('always agrees with the log that was really committed', () => {
    fc.assert(
      fc.property(plan, ({ committed, members, atRest }) => {
        // Only one member gets uncommitted entries at the end of its log, so no majority holds them, and the next
        // leader may overwrite them.
        const logs = Object.fromEntries(
          members.map(({ late, tail, behind }, n) => {
            const mine = n === 0 ? committed : committed.slice(0, Math.max(0, committed.length - behind))
            const entries = mine.map((value, i) => `E1:${i + 1}=${value}`)
            const own = n === 1 ? tail.map((value, i) => `E2:${mine.length + 1 + i}=${value}`) : []
            const commit = Math.max(0, mine.length - late)
            return [`n${n + 1}`, [...entries, `H1,${commit}`, ...own].join(' ')]
          }),
        )
        const ops = Array.from({ length: 45 }, (_, i) => unknownWrite(`w${i + 1}`, i + 1))
        const { fates, history } = settled(logs, ops, atRest)
        for (const [index, { fate }] of fates) {
          const value = Number((history.op(index) as ClientOp).value)
          if (fate === 'committed') expect(committed).toContain(value)
          if (fate === 'superseded' || fate === 'never-logged') expect(committed).not.toContain(value)
          if (fate === 'never-logged')
            expect(Object.values(logs).some((log) => log.includes(`=${value} `) || log.endsWith(`=${value}`))).toBe(
              false,
            )
          if (!atRest) expect(fate === 'committed' || fate === 'cannot-tell').toBe(true)
        }
      }),
      { numRuns: 500 },
    )
  })
})
