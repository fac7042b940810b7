/** Connects Raft's invariant monitors to a simulated raft-kv cluster as an observer. */
import type { RaftMonitor } from '../../../checkers/raft/monitor/monitor.ts'
import type { SimObserver } from '../../../harness/simulator/runtime/observer.ts'
import { RAFT_KV_INSIDE } from '../../../systems/raft-kv/inspect.ts'

const IGNORED_TYPES = [
  'heartbeat',
  'heartbeat-reply',
  'pre-vote',
  'pre-vote-reply',
  'read-index',
  'read-index-reply',
  'propose',
]

export function watchedBy(monitor: RaftMonitor): SimObserver {
  const { view, describe, typeOf } = RAFT_KV_INSIDE
  return {
    step: (node, state, timeUs) => monitor.stepped(node, view(state), timeUs),
    sent: (from, to, message, timeUs) => {
      if (!IGNORED_TYPES.includes(typeOf(message))) monitor.sent(describe(from, to, message), timeUs)
    },
    started: (node, timeUs) => monitor.started(node, timeUs),
    ended: (node, timeUs, how) => monitor.stopped(node, how, timeUs),
  }
}
