import { describe, expect, it } from 'vitest'
import { prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { simulate } from '../../../harness/execute/guarantees/simulated-attempt.ts'
import { CAUGHT_BY_FORM } from '../../support/caught-by-form.ts'

const SYSTEM = { system: 'raft-kv' }
const PAIRS = Object.entries(CAUGHT_BY_FORM).flatMap(([form, bugs]) => bugs.map((bug) => [form, bug]))

describe('the table of the defects that each form catches', () => {
  it('has a defect for every form that `ordeal guarantees` runs on raft-kv', () => {
    const forms = prepareAttempts([], SYSTEM, 1).map(({ spec }) => `${spec.scenario}:${spec.form}`)
    expect([...new Set(PAIRS.map(([form]) => form))]).toEqual(forms)
  })

  it.each(PAIRS)('rightly says that %s reaches its situation and is violated with %s', (form, bug) => {
    const plans = prepareAttempts([form], { ...SYSTEM, set: [`bug=${bug}`] }, 1)
    expect(plans.map((spec) => simulate(spec))).toMatchObject([{ outcome: 'violated', verdict: 'invalid', tries: 1 }])
  })
})
