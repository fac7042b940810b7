/** What `--nemesis log-points` learned and tried. */
import type { Provocation } from '../plan/aimed.ts'

export type TriedLine = {
  /** The fixed words of the lines of this kind. */
  readonly name: string
  readonly pattern: string
  /** The mildest of the provocations that are likely to bring this line. */
  readonly cause: Provocation
  /** This field and the next count only the faults that a measurement confirmed. */
  readonly holds: number
  readonly kills: number
  /** The number of tries in which the line did not come, or its fault was not confirmed. */
  readonly misses: number
  /** The number of holds after which a node led that was neither held nor known to lead before. */
  readonly leaderChanges: number
}

/** `stuck` means that the cluster stopped serving, and `run` that the run ended before everything had been tried once. */
export type SweepEnd = 'complete' | 'limit' | 'violation' | 'stuck' | 'run'

export type LogPointsRecord = {
  readonly holdNs: number
  /** The rarest kind comes first. */
  readonly kinds: readonly TriedLine[]
  readonly ended: SweepEnd
  /** If set, the sweep held nothing, and each of its `kills` was a power loss. */
  readonly cutsPower?: true
}
