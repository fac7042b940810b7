import { describe, expect, it } from 'vitest'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { recheckLinearizability } from '../../../checkers/linearizability/recheck.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import type { CheckResult } from '../../../harness/core/verdict.ts'
import { REGISTER_SCHEMA } from '../../../harness/workloads/register-schema.ts'
import { versionedHistory } from '../support/register-history.ts'

const RUN: RunFacts = {
  schema: REGISTER_SCHEMA,
  model: 'versioned-register',
  requestedFaults: [],
  expectsFinalPhase: false,
}

/** In this history, key a has a stale read and key b is linearizable. */
const HISTORY = versionedHistory(`
  A: |-a/w1@3-| |-a/w2@5-|
  B:                         |-a/r1@3-|
  C:   |-b/w7@4-|                         |-b/r7@4-|`)

describe('the recheck of linearizability', () => {
  const found = linearizability.check(HISTORY, RUN, DEFAULT_BUDGET)

  it('agrees on a violated key, and names the op that no order explains', () => {
    const opinions = recheckLinearizability(HISTORY, RUN, [found])
    expect(opinions).toEqual([
      { checker: 'linearizability', key: 'a', opinion: 'agrees', op: expect.any(Number), steps: expect.any(Number) },
    ])
    const { columns } = HISTORY
    expect(columns.functions[columns.f[opinions[0]?.op ?? -1] as number]).toBe('read')
  })

  it('disagrees if the checker reports a violation on a key that is linearizable', () => {
    const [anomaly] = found.anomalies
    const wrong: CheckResult = { ...found, anomalies: anomaly === undefined ? [] : [{ ...anomaly, key: 'b' }] }
    expect(recheckLinearizability(HISTORY, RUN, [wrong])).toMatchObject([{ key: 'b', opinion: 'disagrees' }])
  })

  it('is undecided if its steps run out, and ignores valid results and those of other checkers', () => {
    expect(recheckLinearizability(HISTORY, RUN, [found], 1)).toMatchObject([{ key: 'a', opinion: 'undecided' }])
    expect(recheckLinearizability(HISTORY, RUN, [{ ...found, checker: 'set-full' }])).toEqual([])
    expect(recheckLinearizability(HISTORY, RUN, [{ ...found, verdict: 'valid', anomalies: [] }])).toEqual([])
  })
})
