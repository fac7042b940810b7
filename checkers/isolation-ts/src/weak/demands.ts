/** Adds the constraints that follow when the isolation level requires a read to see a certain writer of its key. */
import type { Refutation } from '../decision.ts'
import type { Graph } from '../graph.ts'
import type { Observation } from '../reads/observe.ts'
import { INITIAL } from '../reads/read.ts'

export class Demands {
  /** This is set when a read missed a writer that it was required to see, and no commit order can explain that. */
  refutation: Refutation | undefined
  readonly #observation: Observation
  readonly #graph: Graph
  /** A cache of the writers that each read of a set or counter saw. */
  readonly #sources = new Map<number, ReadonlySet<number>>()

  constructor(observation: Observation, graph: Graph) {
    this.#observation = observation
    this.#graph = graph
  }

  mustSee(read: number, writer: number): void {
    const { indexed, reads } = this.#observation
    const from = reads.from[read] as number
    const txn = indexed.columns.txns[read] as number
    if (writer === from || writer === txn) return
    if (from !== INITIAL && !indexed.writes.commute(indexed.columns.keys[read] as number)) this.#graph.add(writer, from)
    else if (!this.#sourcesOf(read).has(writer)) this.refutation ??= { suspects: [txn, writer] }
  }

  #sourcesOf(read: number): ReadonlySet<number> {
    const sources = this.#sources.get(read) ?? new Set(this.#observation.reads.get(read).sources)
    this.#sources.set(read, sources)
    return sources
  }
}
