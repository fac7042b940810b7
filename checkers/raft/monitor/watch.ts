/**
 * Adapts a monitor to observe a simulated cluster, and passes it views of the states and the relevant messages. It
 * depends only on the shape of the simulator's hook.
 */
import type { MessageType, RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import type { Ending, RaftMonitor } from './monitor.ts'

/** The functions through which a Raft system exposes its states and messages to the monitors. */
export type RaftWindow = {
  view(state: unknown): RaftView
  describe(from: string, to: string, message: unknown): RaftMessage
  /** Returns only the type of a message, in O(1). */
  typeOf(message: unknown): MessageType
}

export type ClusterObserver = {
  step(node: string, state: unknown, timeUs: number): void
  sent(from: string, to: string, message: unknown, timeUs: number): void
  started(node: string, timeUs: number): void
  ended(node: string, timeUs: number, how: Ending): void
}

/**
 * Only these message types are passed to the monitor, since they carry promises that no view shows. The views already
 * show who leads, and an AppendEntries is the most expensive to describe because it lists its entries.
 */
const PROMISES: ReadonlySet<MessageType> = new Set(['vote', 'vote-reply', 'append-reply'])

/** `originUs` is the time that the monitor treats as 0, which is the start of the run rather than of the cluster. */
export function watchCluster(raft: RaftWindow, monitor: RaftMonitor, originUs = 0): ClusterObserver {
  return {
    step: (node, state, timeUs) => monitor.stepped(node, raft.view(state), timeUs - originUs),
    sent: (from, to, message, timeUs) => {
      if (PROMISES.has(raft.typeOf(message))) monitor.sent(raft.describe(from, to, message), timeUs - originUs)
    },
    started: (node, timeUs) => monitor.started(node, timeUs - originUs),
    ended: (node, timeUs, how) => monitor.stopped(node, how, timeUs - originUs),
  }
}
