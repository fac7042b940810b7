/** Counts the writes of unknown outcome by the fate that the Raft logs show for them, for the report. */
import type { WriteFate } from './settle.ts'

export type FateCounts = {
  readonly unknownWrites: number
  readonly committed: number
  readonly superseded: number
  readonly neverLogged: number
  readonly cannotTell: number
}

export function countFates(fates: ReadonlyMap<number, WriteFate>): FateCounts {
  const of = (fate: WriteFate['fate']) => [...fates.values()].filter((each) => each.fate === fate).length
  return {
    unknownWrites: fates.size,
    committed: of('committed'),
    superseded: of('superseded'),
    neverLogged: of('never-logged'),
    cannotTell: of('cannot-tell'),
  }
}
