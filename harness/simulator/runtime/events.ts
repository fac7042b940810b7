/** Defines the events in the simulator's queue. */
import type { Completion } from '../../contracts/client.ts'
import type { SimCall } from './calls.ts'
import type { Process } from './process.ts'
import type { Sync } from './syncs.ts'
import type { Timer } from './timers.ts'

/**
 * A message in flight. `life` is the incarnation of the receiver that it is addressed to, and `isDecided` is true once
 * message rules were applied.
 */
export type MessageEvent = {
  readonly type: 'message'
  /** The message's sequence number in the order of sending. A duplicate has the number of its original. */
  readonly number: number
  readonly from: Process
  readonly to: Process
  readonly life: number
  readonly message: unknown
  readonly sentUs: number
  readonly isDecided: boolean
}

/** An event that a node handles. A paused node handles it after it resumes. */
export type NodeEvent =
  | MessageEvent
  | { readonly type: 'timer'; readonly process: Process; readonly life: number; readonly timer: Timer }
  | { readonly type: 'sync'; readonly process: Process; readonly sync: Sync }
  | { readonly type: 'request'; readonly call: SimCall }

export type WorldEvent =
  | NodeEvent
  | { readonly type: 'completion'; readonly call: SimCall; readonly completion: Completion }
  | { readonly type: 'deadline'; readonly call: SimCall }
  | { readonly type: 'wake'; readonly wake: () => void }
  /** The event at which a process that exited by itself is restarted, as a supervisor would do. */
  | { readonly type: 'restart'; readonly process: Process }

/** The numeric codes of event kinds in the event hash. They include events that are never queued, such as a pause. */
export const EVENT_KINDS = {
  message: 1,
  timer: 2,
  sync: 3,
  request: 4,
  completion: 5,
  wake: 6,
  lost: 7,
  started: 8,
  ended: 9,
  paused: 10,
  resumed: 11,
} as const
