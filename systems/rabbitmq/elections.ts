/**
 * Follows the elections of quorum queues in the nodes' logs. The management API cannot do that while a node is paused or
 * cut off: it lists queues only after every running node has answered, which may take until net_ticktime has passed.
 * Ra logs each change to and from the state `leader` as a notice (ra_server_proc.erl, handle_enter).
 */
import type { WatchCluster, WatchedEvent } from '../../harness/contracts/watch.ts'

const CHANGE = /queue '(.+)' in vhost '.+': (\w+) -> (\w+) in term: (\d+)/

/** `node` is absent if the leader of that term has stepped down or exited. */
export type Leadership = { readonly queue: string; readonly term: number; readonly node?: string }

export class Elections {
  readonly #latest = new Map<string, Leadership>()
  /** The queues that the management API listed. Ordeal follows the alphabetically first queue, which the logs alone cannot identify. */
  #listed: readonly string[] | undefined
  #counts = (_queue: string) => true

  constructor(watch: WatchCluster | undefined) {
    watch?.({ on: 'log', pattern: CHANGE }, (event) => this.#noteChange(event))
    watch?.({ on: 'exit' }, ({ node }) => {
      for (const { queue, term, node: leader } of this.#latest.values())
        if (leader === node) this.#latest.set(queue, { queue, term })
    })
  }

  /** The latest term and leader of the alphabetically first queue. It is undefined until the logs show an election of that queue. */
  get ofFirstQueue(): Leadership | undefined {
    const [first = ''] =
      this.#listed === undefined ? [] : [...this.#listed, ...this.#latest.keys()].filter(this.#counts).sort()
    return this.#latest.get(first)
  }

  of(queue: string): Leadership | undefined {
    return this.#latest.get(queue)
  }

  forget(queue: string): void {
    this.#latest.delete(queue)
  }

  noteQueues(names: readonly string[], counts: (queue: string) => boolean = this.#counts): void {
    this.#counts = counts
    this.#listed = names
  }

  #noteChange({ node, text = '' }: WatchedEvent): void {
    const [, queue = '', from, to, number] = CHANGE.exec(text) ?? []
    const [term, before] = [Number(number), this.#latest.get(queue)]
    if (before !== undefined && term < before.term) return
    if (to === 'leader') this.#latest.set(queue, { queue, term, node })
    else if (from === 'leader' && node === before?.node) this.#latest.set(queue, { queue, term: before.term })
  }
}
