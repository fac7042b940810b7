/** Learns from the trails which requests one input causes. The service can be crashed before each of them. */
import type { ServicePoint } from '../core/results/service.ts'
import type { Aim } from './gate.ts'
import type { Rank } from './ranks.ts'
import type { Position, TracedRequest, Trails } from './trails.ts'

/**
 * Returns the requests that at least half of the inputs have caused, in their usual order. An instance that polls an outbox makes only
 * the last requests of the other's inputs, so a late rank counts for more than an early one.
 */
function usualRequests({ positions }: Trails, handled: number): readonly Position[] {
  const ranked = [...positions.values()].flatMap((all) => all.map((position, rank) => ({ position, rank })))
  const alike = Map.groupBy(ranked, ({ position: { place, number, follows } }) => `${place} ${number} ${follows}`)
  return [...alike.values()]
    .filter(({ length }) => 2 * length >= Math.max(positions.size, handled))
    .flatMap((same) => same.sort((a, b) => a.rank - b.rank)[Math.floor(0.75 * same.length)] ?? [])
    .sort((a, b) => a.rank - b.rank)
    .map(({ position }) => position)
}

/** Returns the points at which the service can be crashed. `handled` is the number of inputs that have had a result. */
export function pointsOf(
  trails: Trails,
  handled: number,
  ranked: readonly ServicePoint[] = [],
): readonly ServicePoint[] {
  const usual = usualRequests(trails, handled)
  const named = usual.flatMap(({ input, place, number, follows, text }): ServicePoint | [] => {
    const of = usual.filter((each) => each.place === place && !each.follows).length
    // A commit names no input. So a request without an id is a point only if it follows the last request that has one.
    return follows && number !== of
      ? []
      : { place, request: { number, of, follows }, ...(text && { text: text.replaceAll(String(input), '{id}') }) }
  })
  const known = [...named, ...ranked]
  const blind = busyPlaces(trails, handled).filter((place) => !known.some((point) => point.place === place))
  // With one place and no ids, the hold of all outputs has already done what can be done.
  // Plans name a point by its number, so the ranked points come after the named ones.
  return known.length === 0 && blind.length < 2 ? [] : [...known, ...blind.map((place) => ({ place }))]
}

export function busyPlaces({ requestsTo }: Trails, handled: number): readonly string[] {
  return [...requestsTo].flatMap(([place, requests]) => (2 * requests >= handled ? place : []))
}

/** Returns a point for each request that every sampled input caused. Any other request came from a poller or a timer. */
export function rankedPoints(samples: readonly (readonly Rank[])[]): readonly ServicePoint[] {
  const isLike = (a: Rank) => (b: Rank) => a.place === b.place && a.number === b.number && a.follows === b.follows
  const usual = (samples.at(-1) ?? []).filter((rank) => samples.every((each) => each.some(isLike(rank))))
  return usual.map(({ place, number, follows, text }) => {
    const of = usual.filter((each) => each.place === place && !each.follows).length
    // Text that differs from input to input is a part of the data, or of a cipher.
    const isConstant = samples.every((each) => each.some((rank) => rank.text === text))
    return { place, rank: { number, of, follows }, ...(text && isConstant && { text }) }
  })
}

/** Returns a test that picks the first request at this point of a new input, and no other request. */
export function aimAt({ place, request, rank }: ServicePoint, isNew: (input: number) => boolean): Aim {
  const isAtPoint = ({ input, number, follows }: Position) =>
    number === request?.number && follows === request.follows && isNew(input)
  const fits = (traced: TracedRequest): boolean => {
    if (rank !== undefined) return traced.rank?.number === rank.number && traced.rank.follows === rank.follows
    return request === undefined ? traced.mayBeResult : traced.positions.some(isAtPoint)
  }
  let caught: TracedRequest | undefined
  return (traced) => {
    if (traced.place === place && fits(traced)) caught ??= traced
    return traced === caught
  }
}
