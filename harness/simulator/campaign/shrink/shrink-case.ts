/**
 * Shrinks a failing case with fast-check's search, through an arbitrary that generates this one case and shrinks to the
 * smaller ones. The caller supplies the function that runs a case and decides whether it fails.
 */
import { Arbitrary, asyncProperty, check, Stream, Value } from 'fast-check'
import type { Case } from '../../../core/case.ts'
import type { Pass } from './passes.ts'
import { type Bookmark, START, smallerCases } from './smaller-cases.ts'

export type ShrinkParts = {
  readonly passes: readonly Pass[]
  /** Returns true if the candidate shows the same anomaly. It is called once for each candidate and must not throw. */
  readonly fails: (candidate: Case) => Promise<boolean>
  /** Called before each candidate. If it returns false, the search ends with the smallest case so far. */
  readonly shouldContinue?: () => boolean
  /** Called after each candidate has run. */
  readonly onTry?: (tried: ShrinkStep) => void
}

/** `smallest` is the smallest failing case so far, which may be the candidate that was just tried. */
export type ShrinkStep = {
  readonly tries: number
  readonly kept: number
  readonly pass: string
  readonly smallest: Case
}

export type Shrunk = { readonly smallest: Case; readonly tries: number; readonly kept: number }

/** Returns undefined if the original case does not fail. */
export async function shrinkCase(failing: Case, parts: ShrinkParts): Promise<Shrunk | undefined> {
  let tries = -1 // Start at -1, so that running the original case does not count as a shrinking step.
  let kept = -1
  let smallest = failing
  const cases = new SmallerCases(failing, parts)
  const holds = asyncProperty(cases, async (candidate) => {
    const fails = await parts.fails(candidate)
    tries += 1
    if (fails) {
      kept += 1
      smallest = candidate
    }
    if (tries > 0) parts.onTry?.({ tries, kept, pass: cases.pass, smallest })
    return !fails
  })
  const { failed } = await check(holds, { numRuns: 1, seed: 0 })
  return failed ? { smallest, tries, kept } : undefined
}

class SmallerCases extends Arbitrary<Case> {
  /** The name of the shrinking strategy, such as 'faults' or 'nodes', that produced the case being tried. */
  pass = ''
  readonly #failing: Case
  readonly #parts: ShrinkParts

  constructor(failing: Case, parts: ShrinkParts) {
    super()
    this.#failing = failing
    this.#parts = parts
  }

  generate(): Value<Case> {
    return new Value(this.#failing, START)
  }

  canShrinkWithoutContext(_value: unknown): _value is Case {
    return false
  }

  shrink(planned: Case, place: unknown): Stream<Value<Case>> {
    return new Stream(this.#candidates(planned, place as Bookmark))
  }

  *#candidates(planned: Case, place: Bookmark): Generator<Value<Case>> {
    for (const candidate of smallerCases(planned, this.#parts.passes, place)) {
      if (this.#parts.shouldContinue?.() === false) return
      this.pass = candidate.pass
      yield new Value(candidate.smaller, candidate.place)
    }
  }
}
