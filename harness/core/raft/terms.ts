/** What the nodes of a user's store said about their own terms and roles. */

export const STATUS = 'status'

export function isStatus(value: unknown): value is { readonly term: number; readonly role: string } {
  const { term, role } = Object(value)
  return Number.isSafeInteger(term) && term >= 0 && typeof role === 'string'
}

/** A run of equal answers of one node, from the arrival of the first answer to the sending of the last request. */
export type TermSpan = {
  readonly node: string
  readonly term: number
  readonly role: 'leader' | 'candidate' | 'follower'
  readonly fromNs: number
  readonly toNs: number
  readonly answers: number
}

export type Terms = {
  /** The spans of all nodes, in the order of their beginnings. */
  readonly spans: readonly TermSpan[]
  /** The time at which a fault first took synced data from a node. Raft promises nothing about later terms. */
  readonly untilNs?: number
  /** The first few roles, as the nodes spelled them. */
  readonly roles?: readonly string[]
  /** Why the last unsuccessful request failed. */
  readonly problem?: string
}

/** Returns the first two spans in which different nodes led the same term. A single answer proves nothing, so it does not count. */
export function rivalClaims(terms: Terms | undefined): readonly [first: TermSpan, second: TermSpan] | undefined {
  const { spans = [], untilNs = Infinity } = terms ?? {}
  const firstOfTerm = new Map<number, TermSpan>()
  for (const span of spans) {
    if (span.role !== 'leader' || span.answers < 2 || span.fromNs >= untilNs) continue
    const first = firstOfTerm.get(span.term) ?? span
    if (first.node !== span.node) return [first, span]
    firstOfTerm.set(span.term, first)
  }
  return undefined
}
