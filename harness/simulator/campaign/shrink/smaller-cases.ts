/**
 * Lazily lists the smaller cases that shrinking tries, going through the shrinking passes in order. When a smaller case
 * still fails, the search resumes with it at the same pass and offset, rather than from the first pass. The passes are
 * repeated until a whole round finds no smaller failing case.
 */
import type { Case } from '../../../core/case.ts'
import type { Pass } from './passes.ts'

/**
 * The point at which shrinking resumes: the index of the pass, the number and offset of the operations or faults to
 * remove next, and whether this round has found a smaller failing case.
 */
export type Bookmark = { readonly pass: number; readonly chunk: number; readonly at: number; readonly helped: boolean }

export const START: Bookmark = { pass: 0, chunk: 0, at: 0, helped: false }

/** A smaller case, and the position at which the search continues if that case still fails. */
export type Smaller = { readonly smaller: Case; readonly pass: string; readonly place: Bookmark }

export function* smallerCases(planned: Case, passes: readonly Pass[], from: Bookmark): Generator<Smaller> {
  let { helped } = from
  for (let place = from; ; ) {
    for (let number = place.pass; number < passes.length; number++) {
      const pass = passes[number] as Pass
      const start = number === place.pass ? place : { ...START, pass: number, helped }
      yield* 'size' in pass ? chunksOut(planned, pass, start) : alternatives(planned, pass, start)
    }
    if (!helped) return
    helped = false
    place = START
  }
}

function* chunksOut(
  planned: Case,
  pass: Extract<Pass, { size: unknown }>,
  { pass: number, chunk, at }: Bookmark,
): Generator<Smaller> {
  const size = pass.size(planned)
  // Try removing all operations or faults at once, then each half, then each quarter, and so on.
  let from = at
  for (let count = chunk === 0 ? size : Math.min(chunk, size); count > 0; count = Math.floor(count / 2)) {
    for (; from < size; from += count) {
      const smaller = pass.without(planned, from, count)
      yield { smaller, pass: pass.name, place: { pass: number, chunk: count, at: from, helped: true } }
    }
    from = 0
  }
}

function* alternatives(
  planned: Case,
  pass: Extract<Pass, { alternatives: unknown }>,
  { pass: number }: Bookmark,
): Generator<Smaller> {
  for (const smaller of pass.alternatives(planned)) {
    yield { smaller, pass: pass.name, place: { pass: number, chunk: 0, at: 0, helped: true } }
  }
}
