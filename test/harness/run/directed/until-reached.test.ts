import { describe, expect, it } from 'vitest'
import type { ScenarioOutcome } from '../../../../harness/core/fact.ts'
import type { ScriptRecord } from '../../../../harness/core/results/script-record.ts'
import type { Verdict } from '../../../../harness/core/verdict.ts'
import { tryUntilReached } from '../../../../harness/run/directed/until-reached.ts'

const recordOf = (outcome: ScenarioOutcome, verdict: Verdict) => ({ outcome, verdict }) as ScriptRecord
const missed = { record: recordOf('not reached', 'unknown') }

describe('a directed scenario', () => {
  it('that never reaches its situation is tried five times, and all tries are returned', async () => {
    const numbers: number[] = []
    const attempts = await tryUntilReached(async (attempt) => {
      numbers.push(attempt)
      return missed
    })
    expect(numbers).toEqual([1, 2, 3, 4, 5])
    expect(attempts).toHaveLength(5)
  })

  it.each<[ScenarioOutcome, Verdict]>([
    ['held', 'valid'],
    ['violated', 'invalid'],
    ['undecided', 'unknown'],
    ['not reached', 'invalid'], // The intended situation never arose, but the history has a violation.
  ])('with the outcome %s and the verdict %s is not tried again', async (outcome, verdict) => {
    const last = { record: recordOf(outcome, verdict) }
    const attempts = await tryUntilReached(async (attempt) => (attempt === 3 ? last : missed))
    expect(attempts).toEqual([missed, missed, last])
  })

  it('is not tried again after a try that throws', async () => {
    let tries = 0
    const failing = tryUntilReached(async () => {
      tries++
      throw new Error('no engine')
    })
    await expect(failing).rejects.toThrow('no engine')
    expect(tries).toBe(1)
  })
})
