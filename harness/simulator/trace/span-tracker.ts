/**
 * Records one node's roles and terms as contiguous spans of time. If there are too many, short spans far from the
 * violation are merged into their predecessors.
 */
import type { InsideSpan } from '../../core/results/inside-record.ts'

const SPANS_MAX = 160

export type SpanState = Pick<InsideSpan, 'role' | 'term' | 'paused'>

export class SpanTracker {
  readonly #isNear: (fromNs: number, toNs: number) => boolean
  #spans: InsideSpan[] = []
  #open: { readonly fromNs: number; readonly state: SpanState } | undefined

  constructor(isNear: (fromNs: number, toNs: number) => boolean) {
    this.#isNear = isNear
  }

  /** Records that the node is in this state from `timeNs` on. Times must never decrease. */
  note(timeNs: number, { role, term, paused }: SpanState): void {
    const open = this.#open?.state
    if (open !== undefined && open.role === role && open.term === term && open.paused === paused) return
    this.#close(timeNs)
    this.#open = { fromNs: timeNs, state: { role, term, paused } }
    if (this.#spans.length > 4 * SPANS_MAX) this.#spans = this.#thinned()
  }

  /**
   * Returns the intervals in which the node's role, term and paused state stayed the same, from the start of the run
   * (time 0) to `endNs`.
   */
  finish(endNs: number): readonly InsideSpan[] {
    this.#close(endNs)
    this.#open = undefined
    this.#spans = this.#spans.flatMap((span) => (span.toNs <= 0 ? [] : [{ ...span, fromNs: Math.max(0, span.fromNs) }]))
    return this.#spans.length > SPANS_MAX ? this.#thinned() : this.#spans
  }

  /**
   * Ends the interval of the node's current role and term at `toNs`. An interval of zero length is dropped, unless the
   * node was leader in it.
   */
  #close(toNs: number): void {
    if (this.#open === undefined) return
    const { fromNs, state } = this.#open
    if (fromNs < toNs || state.role === 'leader') this.#spans.push({ fromNs, toNs, ...state })
  }

  /**
   * Reduces the number of role intervals towards SPANS_MAX, by merging the shortest ones that are far from the
   * violation into their predecessors. An interval as leader is neither merged nor extended, so the report shows
   * exactly when the node led.
   */
  #thinned(): InsideSpan[] {
    const far = this.#spans
      .map((span, i) => ({ span, i, before: this.#spans[i - 1]?.role ?? 'leader' }))
      .filter(
        ({ span, before }) => before !== 'leader' && span.role !== 'leader' && !this.#isNear(span.fromNs, span.toNs),
      )
      .sort((a, b) => a.span.toNs - a.span.fromNs - (b.span.toNs - b.span.fromNs) || a.i - b.i)
    const swallowed = new Set(far.slice(0, this.#spans.length - SPANS_MAX).map(({ i }) => i))
    const kept: InsideSpan[] = []
    this.#spans.forEach((span, i) => {
      const last = kept.at(-1)
      if (swallowed.has(i) && last !== undefined) kept[kept.length - 1] = { ...last, toNs: span.toNs }
      else kept.push(span)
    })
    return kept
  }
}
