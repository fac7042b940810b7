import { describe, expect, it } from 'vitest'
import { caughtUp, leaderMet } from '../../../harness/conductor/script-conditions.ts'

const status = (node: string, leader: string | undefined, term: number, appliedIndex = 5) => ({
  node,
  ...(leader === undefined ? {} : { leader }),
  term,
  lastIndex: appliedIndex,
  appliedIndex,
})

describe('waiting for a leader', () => {
  it('accepts only a listed node that reports itself as leader in a high enough term', () => {
    const statuses = [status('n1', 'n1', 3), status('n2', 'n1', 3)]
    expect(leaderMet(['n1', 'n2'], 2, statuses).met?.leader?.node).toBe('n1')
    expect(leaderMet(['n1', 'n2'], 3, statuses).met).toBeUndefined()
    expect(leaderMet(['n2'], 2, statuses).met).toBeUndefined()
  })

  it('picks the node with the higher term if two claim to lead', () => {
    expect(leaderMet(['n1', 'n2'], 0, [status('n1', 'n1', 3), status('n2', 'n2', 4)]).met?.leader?.node).toBe('n2')
  })

  it('finds no leader if no node answers, and reports that', () => {
    expect(leaderMet(['n1'], 0, [])).toEqual({ seen: 'no node answers' })
  })
})

describe('waiting for nodes to catch up', () => {
  it('succeeds when all nodes have applied the same index, and it is at least the requested one', () => {
    const even = [status('n1', 'n1', 1, 7), status('n2', 'n1', 1, 7)]
    expect(caughtUp(['n1', 'n2'], 7, even).met).toEqual({})
    expect(caughtUp(['n1', 'n2'], 8, even).met).toBeUndefined()
    expect(caughtUp(['n1', 'n3'], 7, even).met).toBeUndefined()
    expect(caughtUp(['n1', 'n2'], 6, [status('n1', 'n1', 1, 7), status('n2', 'n1', 1, 6)]).met).toBeUndefined()
  })
})
