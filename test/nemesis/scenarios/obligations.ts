/**
 * Shared tests for the assertions (facts) of a directed scenario. They use valid evidence, and variants of it that each
 * change one thing.
 */
import { expect, it } from 'vitest'
import type { DirectedScenario } from '../../../harness/contracts/script.ts'
import { concludeFacts } from '../../../harness/core/fact.ts'
import { type ForgedOp, type Forgery, forged } from '../../support/raft-evidence.ts'

export type Change = (forgery: Forgery) => Forgery

/** Each row has a fact, the reason why it is refuted or unknown, and the change to the evidence that causes this. */
export type Forgeries = readonly (readonly [fact: string, why: string, change: Change])[]

export const FAILED = { type: 'fail' } as const

export const op =
  (name: string, change: Partial<ForgedOp>): Change =>
  (forgery) => ({ ...forgery, ops: forgery.ops.map((each) => (each.name === name ? { ...each, ...change } : each)) })
export const moment =
  (name: string, ms: number): Change =>
  (forgery) => ({ ...forgery, moments: { ...forgery.moments, [name]: ms } })
export const number =
  (name: string, value: number): Change =>
  (forgery) => ({ ...forgery, numbers: { ...forgery.numbers, [name]: value } })

/**
 * Returns a function that evaluates the evidence, optionally changed, and gives the outcome and the status of each
 * fact.
 */
export function judging({ facts: factsOf }: DirectedScenario, form: string, valid: Forgery) {
  return (change: Change = (forgery) => forgery) => {
    const { story: notes, evidence } = forged(change(valid))
    const facts = factsOf(notes, evidence, form)
    return {
      outcome: concludeFacts(facts),
      status: Object.fromEntries(facts.map(({ name, status }) => [name, status])),
    }
  }
}

/**
 * Declares the tests that every scenario gets: valid evidence proves all its facts, and each listed change refutes a
 * fact or leaves it unknown.
 */
export function obligations(judged: ReturnType<typeof judging>, refuted: Forgeries, unknown: Forgeries): void {
  it('holds on valid evidence, with every fact proved', () => {
    const { outcome, status } = judged()
    expect(outcome).toBe('held')
    expect([...new Set(Object.values(status))]).toEqual(['proved'])
  })

  it.each(refuted)('refutes the fact %s if %s', (fact, _, change) => {
    expect(judged(change).status[fact]).toBe('refuted')
    expect(judged(change).outcome).not.toBe('held')
  })

  it.each(unknown)('leaves the fact %s unknown if %s', (fact, _, change) => {
    expect(judged(change).status[fact]).toBe('unknown')
    expect(judged(change).outcome).not.toBe('held')
  })

  it('has a test with altered evidence that refutes each of its facts', () => {
    expect(Object.keys(judged().status).filter((fact) => !refuted.some(([name]) => name === fact))).toEqual([])
  })
}

/** Returns the scenario's facts. If it tells a sequence, each fact must back a step, or a refuted one would not show there. */
export function citedFacts({ facts: factsOf, sequence }: DirectedScenario, story, evidence, form: string) {
  const facts = factsOf(story, evidence, form)
  const cited = sequence?.(story, evidence, form).flatMap((step) => step.facts ?? [])
  if (cited !== undefined) expect(cited).toEqual(expect.arrayContaining(facts.map(({ name }) => name)))
  return facts
}
