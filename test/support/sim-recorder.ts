/** An observer that records the events of a simulation as a list of plain values. */

import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { ProcessEnd } from '../../harness/core/process-end.ts'
import type { Loss, SimObserver } from '../../harness/simulator/runtime/observer.ts'

type At = { readonly timeUs: number; readonly node: string }

export type TraceEvent = At &
  (
    | { readonly type: 'start'; readonly life: number }
    | { readonly type: 'end'; readonly how: ProcessEnd; readonly reason?: string }
    | { readonly type: 'pause' | 'resume' }
    | { readonly type: 'timer'; readonly timer: string }
    | { readonly type: 'synced' | 'sync-failed'; readonly ticket: number }
    | { readonly type: 'send'; readonly to: string; readonly message: unknown }
    | { readonly type: 'deliver'; readonly from: string; readonly message: unknown }
    | { readonly type: 'lose'; readonly from: string; readonly message: unknown; readonly lost: Loss }
    | { readonly type: 'request'; readonly request: number; readonly body: ClientRequest }
    | { readonly type: 'completion'; readonly request: number; readonly completion: Completion }
  )

export function recorder(events: TraceEvent[]): SimObserver {
  return {
    step: (node, _state, timeUs, event) => {
      if (event.type === 'timer') events.push({ type: 'timer', timeUs, node, timer: event.timer })
      if (event.type === 'synced' || event.type === 'sync-failed')
        events.push({ type: event.type, timeUs, node, ticket: event.ticket })
    },
    sent: (node, to, message, timeUs) => events.push({ type: 'send', timeUs, node, to, message }),
    delivered: (from, node, message, timeUs) => events.push({ type: 'deliver', timeUs, node, from, message }),
    lost: (from, node, message, timeUs, lost) => events.push({ type: 'lose', timeUs, node, from, message, lost }),
    started: (node, timeUs, life) => events.push({ type: 'start', timeUs, node, life }),
    ended: (node, timeUs, how, reason) =>
      events.push({ type: 'end', timeUs, node, how, ...(reason === undefined ? {} : { reason }) }),
    paused: (node, timeUs) => events.push({ type: 'pause', timeUs, node }),
    resumed: (node, timeUs) => events.push({ type: 'resume', timeUs, node }),
    requested: (node, request, body, timeUs) => events.push({ type: 'request', timeUs, node, request, body }),
    completed: (node, request, completion, timeUs) =>
      events.push({ type: 'completion', timeUs, node, request, completion }),
  }
}
