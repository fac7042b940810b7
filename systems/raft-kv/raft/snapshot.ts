/**
 * A snapshot holds the state machine and the cluster configuration after all entries up to `index` (Raft paper, section
 * 7).
 */
import type { KvMachine } from '../machine/machine.ts'
import type { RaftConfig } from './configuration.ts'

export type Snapshot = {
  /** The index of the last log entry that the snapshot covers. */
  readonly index: number
  readonly term: number
  readonly configuration: RaftConfig
  readonly machine: KvMachine
}
