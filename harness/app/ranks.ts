/**
 * Tells which requests to a database belong to an input although they show no id, as with a binary UUID, base64 or TLS. However the id is
 * encoded, such a request has bytes that never came before. A poller either repeats itself, or also sends requests of that length while the
 * service is idle. So while a single input is under way, the remaining requests are its own.
 */
import { hash } from 'node:crypto'

export type Rank = {
  readonly place: string
  /** The request's number among those of its input that go to this place without an id. */
  readonly number: number
  /** The request is the next one on that connection, as a transaction's commit is. */
  readonly follows: boolean
  readonly text: string | undefined
}

/** Returns the rank of the next request on one connection. The caller leaves out the bytes of a request that names an input. */
export type RankReader = (bytes: Buffer | undefined, text: string | undefined) => Rank | undefined

/** Only this many different requests are remembered. The first ones already show which requests a poller repeats. */
const KNOWN_MAX = 20_000

export class Ranks {
  /** The number of requests to each place that had new bytes, and no id. */
  readonly unnamed: Map<string, number> = new Map()
  /** While no input is under way, this is 'idle'. While a single one is, this list gets its requests. */
  watching: 'idle' | Rank[] | undefined
  readonly #known = new Set<string>()
  readonly #background = new Set<string>()

  reader(place: string, haveBegun: () => boolean): RankReader {
    let previous: { readonly rank: Rank; readonly of: Rank[] } | undefined
    return (bytes, text) => {
      const { watching } = this
      const before = previous
      previous = undefined
      if (bytes === undefined) return undefined
      const isNew = this.#isNew(bytes)
      const size = `${place} ${bytes.length}`
      if (isNew && haveBegun()) this.unnamed.set(place, (this.unnamed.get(place) ?? 0) + 1)
      if (watching === 'idle') this.#background.add(size)
      if (!Array.isArray(watching)) return undefined
      if (isNew && !this.#background.has(size)) {
        const { length } = watching.filter((each) => each.place === place && !each.follows)
        previous = { rank: { place, number: length + 1, follows: false, text }, of: watching }
      }
      const rank = previous?.rank ?? (before?.of === watching ? { ...before.rank, follows: true, text } : undefined)
      if (rank !== undefined) watching.push(rank)
      return rank
    }
  }

  #isNew(bytes: Buffer): boolean {
    const digest = hash('sha1', bytes, 'base64')
    if (this.#known.has(digest)) return false
    if (this.#known.size < KNOWN_MAX) this.#known.add(digest)
    return true
  }
}
