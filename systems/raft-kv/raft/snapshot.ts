/**
 * A snapshot holds the state machine and the cluster configuration after all entries up to `index` (Raft paper, section
 * 7).
 */
import type { Machine } from '../machine/machine.ts'
import type { Configuration } from './configuration.ts'

export type Snapshot = {
  /** The index of the last log entry that the snapshot covers. */
  readonly index: number
  readonly term: number
  readonly configuration: Configuration
  readonly machine: Machine
}
