/** Records the role and term of each simulated Raft node. It is cheap enough to observe every run. */
import type { SimRaft } from '../../contracts/sim-system.ts'
import type { InsideNode } from '../../core/results/inside-record.ts'
import type { SimObserver } from '../runtime/observer.ts'
import { type SpanState, SpanTracker } from './span-tracker.ts'

export class RoleRecorder implements SimObserver {
  readonly #raft: Pick<SimRaft, 'view'>
  readonly #nodes = new Map<string, { readonly tracker: SpanTracker; state: SpanState }>()

  constructor(raft: Pick<SimRaft, 'view'>, nodes: readonly string[]) {
    this.#raft = raft
    for (const node of nodes)
      this.#nodes.set(node, { tracker: new SpanTracker(() => false), state: { role: 'down', term: 0, paused: false } })
  }

  step(node: string, state: unknown, timeUs: number): void {
    const { role, term } = this.#raft.view(state)
    const before = this.#nodes.get(node)?.state
    if (before?.role !== role || before.term !== term) this.#change(node, timeUs, { role, term })
  }

  ended(node: string, timeUs: number): void {
    this.#change(node, timeUs, { role: 'down', paused: false })
  }

  paused(node: string, timeUs: number): void {
    this.#change(node, timeUs, { paused: true })
  }

  resumed(node: string, timeUs: number): void {
    this.#change(node, timeUs, { paused: false })
  }

  /**
   * Returns, for each node, the intervals in which it had each role and term, timed from the start of the run. The run
   * began at `originUs` of the simulator's clock, and lasted for `durationNs`.
   */
  finish(originUs: number, durationNs: number): readonly InsideNode[] {
    const originNs = originUs * 1000
    const inRun = (timeNs: number) => Math.min(durationNs, Math.max(0, timeNs - originNs))
    return [...this.#nodes].map(([node, { tracker }]) => ({
      node,
      spans: tracker
        .finish(originNs + durationNs)
        .map((span) => ({ ...span, fromNs: inRun(span.fromNs), toNs: inRun(span.toNs) }))
        .filter(({ fromNs, toNs }) => fromNs < toNs),
    }))
  }

  #change(node: string, timeUs: number, change: Partial<SpanState>): void {
    const known = this.#nodes.get(node)
    if (known === undefined) return
    known.state = { ...known.state, ...change }
    known.tracker.note(timeUs * 1000, known.state)
  }
}
