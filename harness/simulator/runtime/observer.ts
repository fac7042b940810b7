/**
 * Observers, such as monitors, recorders and tests, are notified after each simulator event. Observing does not affect
 * the run, and observers must not modify the values that they receive. `timeUs` is the simulator time since the cluster
 * was created.
 */

import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { SimEvent } from '../../contracts/sim-system.ts'
import type { ProcessEnd } from '../../core/process-end.ts'

/**
 * The reasons why a message can be lost:
 * - cut: a partition dropped it on arrival.
 * - dead: the receiver was not running, or had restarted since the message was sent.
 * - quality: a degraded link dropped it when it was sent.
 * - rule: a message rule dropped it.
 * - full: the buffer of a paused receiver or a clogged link was full.
 */
export type Loss = 'cut' | 'dead' | 'quality' | 'rule' | 'full'

export type SimObserver = {
  /**
   * Called with a node's new state each time it has handled an event, including its start. The resulting sends, writes
   * and other effects have not been executed yet.
   */
  step?(node: string, state: unknown, timeUs: number, event: SimEvent): void
  sent?(from: string, to: string, message: unknown, timeUs: number): void
  /** Called just before the receiver handles a message. For a paused node, that is when it resumes. */
  delivered?(from: string, to: string, message: unknown, timeUs: number, sentUs: number): void
  lost?(from: string, to: string, message: unknown, timeUs: number, why: Loss): void
  /** Called before a node handles its start event. `life` counts the node's starts from 1. */
  started?(node: string, timeUs: number, life: number): void
  /** Called when a node's process ends. `reason` is the node's own explanation if it exited by itself. */
  ended?(node: string, timeUs: number, how: ProcessEnd, reason?: string): void
  paused?(node: string, timeUs: number): void
  resumed?(node: string, timeUs: number): void
  /**
   * Called when a sync ends, before the node learns of it, with the values of the records that are synced for the first
   * time. A record counts once its file's name and all earlier records of the file are synced too. A disk that only
   * pretends to sync reports its records as well, since the node has done its part.
   */
  synced?(node: string, records: readonly unknown[], timeUs: number): void
  /** Called when a node's monotonic clock gets a new rate or jumps forward. */
  clockSet?(node: string, ratePpm: number, jumpUs: number): void
  /** Called when a client's request reaches its node. */
  requested?(node: string, request: number, body: ClientRequest, timeUs: number): void
  /** Called when a node sends its reply to a request. */
  answered?(node: string, request: number, timeUs: number, completion: Completion): void
  /** Called when a client receives the result of its request. */
  completed?(node: string, request: number, completion: Completion, timeUs: number): void
}
