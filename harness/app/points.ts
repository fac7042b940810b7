/** Learns from the trails which requests one input causes. The service can be crashed before each of them. */
import type { Position, Trails } from './trails.ts'

/** Returns the requests that at least half of the inputs have caused, in their usual order. */
export function usualRequests({ positions }: Trails): readonly Position[] {
  const ranked = [...positions.values()].flatMap((all) => all.map((position, rank) => ({ position, rank })))
  const alike = Map.groupBy(ranked, ({ position: { place, number, follows } }) => `${place} ${number} ${follows}`)
  return [...alike.values()]
    .filter(({ length }) => 2 * length >= positions.size)
    .flatMap((same) => same.sort((a, b) => a.rank - b.rank)[same.length >> 1] ?? [])
    .sort((a, b) => a.rank - b.rank)
    .map(({ position }) => position)
}
