/**
 * Connects a Raft monitor to a simulated cluster: it converts each node's state and the relevant messages to the
 * monitor's types and passes them on. It declares the simulator's observer type itself, so it does not import the
 * simulator.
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
 * Only vote requests, vote replies and AppendEntries replies go to the monitor. They show which votes and entries a
 * node must not forget, which its state alone does not. The state already shows who leads, and an AppendEntries is
 * expensive to convert because it lists its entries.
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
