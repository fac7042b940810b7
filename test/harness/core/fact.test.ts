import { describe, expect, it } from 'vitest'
import { concludeFacts, type Fact, type FactKind, type FactStatus } from '../../../harness/core/fact.ts'

const fact = (kind: FactKind, status: FactStatus): Fact => ({ name: kind, kind, status, sentence: '', proofs: [] })
const conclude = (reached: readonly FactStatus[], held: readonly FactStatus[]) =>
  concludeFacts([...reached.map((status) => fact('reached', status)), ...held.map((status) => fact('held', status))])

describe('concludeFacts', () => {
  it('returns "held" only when every fact is proved', () => {
    expect(conclude(['proved', 'proved'], ['proved'])).toBe('held')
    expect(conclude(['proved'], ['proved', 'unknown'])).toBe('undecided')
  })

  it('returns "violated" when the situation was reached and the guarantee is refuted, even if other facts are unknown', () => {
    expect(conclude(['proved'], ['refuted', 'unknown'])).toBe('violated')
  })

  it('returns "not reached" unless the situation was definitely reached, whatever the facts about the guarantee are', () => {
    expect(conclude(['proved', 'unknown'], ['refuted'])).toBe('not reached')
    expect(conclude(['refuted'], ['proved'])).toBe('not reached')
  })

  it('returns "not reached" if either kind of fact is missing', () => {
    expect(conclude([], ['proved'])).toBe('not reached')
    expect(conclude(['proved'], [])).toBe('not reached')
    expect(concludeFacts([])).toBe('not reached')
  })
})
