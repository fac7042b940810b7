/**
 * Connects a Raft monitor to a simulated cluster: it converts each node's state and the relevant messages to the
 * monitor's types and passes them on. It declares the simulator's observer type itself, so it does not import the
 * simulator.
 */

import type { ClientRequest, Completion } from '../../../harness/contracts/client.ts'
import type { RaftDetails } from '../../../harness/contracts/raft-details.ts'
import type { ProcessEnd } from '../../../harness/core/process-end.ts'
import type { MessageType, RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import type { RaftMonitor } from './monitor.ts'

/** The functions through which a Raft system exposes its states and messages to the monitors. */
export type RaftWindow = {
  view(state: unknown): RaftView
  describe(from: string, to: string, message: unknown): RaftMessage
  /** Returns only the type of a message, in O(1). */
  typeOf(message: unknown): MessageType
}

/** The events that are needed only if the system provides decoders for its disk records and messages (RaftDetails). */
export type DetailsObserver = {
  delivered(from: string, to: string, message: unknown, timeUs: number, sentUs: number): void
  requested(node: string, request: number, body: ClientRequest, timeUs: number): void
  answered(node: string, request: number, timeUs: number, completion: Completion): void
  synced(node: string, records: readonly unknown[]): void
  clockSet(node: string, ratePpm: number, jumpUs: number): void
}

export type ClusterObserver = Partial<DetailsObserver> & {
  step(node: string, state: unknown, timeUs: number): void
  sent(from: string, to: string, message: unknown, timeUs: number): void
  started(node: string, timeUs: number): void
  ended(node: string, timeUs: number, how: ProcessEnd): void
}

/**
 * Feeds a simulated cluster's events to the Raft monitor. `originUs` becomes time 0, and is the start of the run rather
 * than of the cluster. Only the messages that the monitor needs are decoded. AppendEntries is skipped, because its
 * entries are costly to decode and the nodes' states already show who leads.
 */
export function watchCluster(raft: RaftWindow, monitor: RaftMonitor, originUs = 0): ClusterObserver {
  const { details } = monitor
  return {
    step: (node, state, timeUs) => monitor.stepped(node, raft.view(state), timeUs - originUs),
    sent: (from, to, message, timeUs) => {
      const type = raft.typeOf(message)
      if (isPromise(type) || (details !== undefined && (type === 'pre-vote' || type === 'timeout-now')))
        monitor.sent(raft.describe(from, to, message), timeUs - originUs)
      else if (type === 'read-index-reply' && details !== undefined)
        monitor.readIndexSent(
          from,
          details.requestOf(message),
          raft.describe(from, to, message).index,
          timeUs - originUs,
        )
    },
    started: (node, timeUs) => monitor.started(node, timeUs - originUs),
    ended: (node, timeUs, how) => monitor.stopped(node, how, timeUs - originUs),
    ...(details === undefined ? {} : watchDetails(raft, details, monitor, originUs)),
  }
}

function watchDetails(raft: RaftWindow, details: RaftDetails, monitor: RaftMonitor, originUs: number): DetailsObserver {
  const hasLeases = details.lease !== undefined
  return {
    delivered: (from, to, message, timeUs, sentUs) => {
      const type = raft.typeOf(message)
      if (isAnswer(type) || type === 'pre-vote' || (hasLeases && type === 'heartbeat'))
        monitor.delivered(raft.describe(from, to, message), timeUs - originUs, sentUs - originUs)
      else if (type === 'read-index-reply') monitor.readIndexDelivered(details.requestOf(message))
    },
    requested: (node, request, body, timeUs) => {
      if (details.isRead(body)) monitor.readBegan(node, request, timeUs - originUs)
    },
    answered: (node, request, timeUs, { type }) => monitor.answered(node, request, type === 'ok', timeUs - originUs),
    synced: (node, records) => monitor.synced(node, records),
    clockSet: (node, ratePpm, jumpUs) => monitor.clockSet(node, ratePpm, jumpUs),
  }
}

/** These messages show which votes and entries a node must not forget, which its state alone does not. */
function isPromise(type: MessageType): boolean {
  return type === 'append-reply' || type === 'vote' || type === 'vote-reply'
}

/** Returns true for the replies that count towards a quorum. */
function isAnswer(type: MessageType): boolean {
  return type === 'heartbeat-reply' || type === 'append-reply' || type === 'vote-reply' || type === 'pre-vote-reply'
}
