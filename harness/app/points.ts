/** Learns from the trails which requests one input causes. The service can be crashed before each of them. */
import type { ServicePoint } from '../core/results/service.ts'
import type { Aim } from './gate.ts'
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
export function pointsOf(trails: Trails, handled: number): readonly ServicePoint[] {
  const usual = usualRequests(trails, handled)
  const named = usual.flatMap(({ input, place, number, follows, text }): ServicePoint | [] => {
    const of = usual.filter((each) => each.place === place && !each.follows).length
    // A commit names no input. So a request without an id is a point only if it follows the last request that has one.
    return follows && number !== of
      ? []
      : { place, request: { number, of, follows }, ...(text && { text: text.replaceAll(String(input), '{id}') }) }
  })
  const busy = [...trails.requestsTo].flatMap(([place, requests]) => (2 * requests >= handled ? place : []))
  const blind = busy.filter((place) => !named.some((point) => point.place === place))
  // With one place and no ids, the hold of all outputs has already done what can be done.
  return named.length === 0 && blind.length < 2 ? [] : [...named, ...blind.map((place) => ({ place }))]
}

/** Returns a test that picks the first request at this point of a new input, and no other request. */
export function aimAt({ place, request }: ServicePoint, isNew: (input: number) => boolean): Aim {
  const isAtPoint = ({ input, number, follows }: Position) =>
    number === request?.number && follows === request.follows && isNew(input)
  let caught: TracedRequest | undefined
  return (traced) => {
    if (traced.place === place && (request === undefined ? traced.mayBeResult : traced.positions.some(isAtPoint)))
      caught ??= traced
    return traced === caught
  }
}
