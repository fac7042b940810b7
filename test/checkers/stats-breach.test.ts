import { describe, expect, it } from 'vitest'
import { stats } from '../../checkers/stats.ts'
import { DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { HistoryBuilder } from '../../harness/core/history/history-builder.ts'

/** Returns the verdict of `stats` on two reads, the second of which ends with the given error code. */
function verdictOf(code: string): { verdict: string; reason?: string } {
  const builder = new HistoryBuilder()
  const read = { process: 0, f: 'read', value: null } as const
  builder.add({ index: 0, time: 0, type: 'invoke', ...read })
  builder.add({ index: 1, time: 1, type: 'ok', ...read })
  builder.add({ index: 2, time: 2, type: 'invoke', ...read })
  builder.add({ index: 3, time: 3, type: 'info', ...read, error: { code, message: 'ok value of the wrong shape' } })
  const run = { schema: {}, requestedFaults: [], expectsFinalPhase: false }
  return stats.check(builder.finish(), run, DEFAULT_BUDGET)
}

describe('the checker stats', () => {
  it('gives unknown if a client broke its contract, even if everything else succeeded', () => {
    expect(verdictOf('contract-breach')).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('contract'),
    })
  })

  it('does not treat an ordinary unknown outcome as a breach of the client contract', () => {
    expect(verdictOf('deadline').verdict).toBe('valid')
  })
})
