/**
 * Builds node views from a short notation, to test the monitors on situations that no cluster produced.
 *
 *     L3 1a 1b 3c; c2 a1    leader of term 3; entries of terms 1, 1, 3 with commands a, b, c; commit 2, applied 1
 *     F, P, C, L            follower, pre-candidate, candidate, leader
 *     s4:2                  a snapshot up to index 4 of term 2 precedes the entries
 *     v:n2                  the node voted for n2
 *     d7                    the digest of the state, which defaults to the applied index
 */

import type { RaftMonitor } from '../../../../../checkers/raft/monitor/monitor.ts'
import { createRaftMonitor } from '../../../../../checkers/raft/monitor/raft-monitor.ts'
import type { ProcessEnd } from '../../../../../harness/core/process-end.ts'
import type { MessageType, RaftMessage } from '../../../../../harness/core/raft/message.ts'
import type { LogView, RaftView } from '../../../../../harness/core/raft/view.ts'

type PlainEntry = { readonly term: number; readonly command: unknown }

/** Builds a log view of these entries, which follow the given snapshot. */
export function logOf(entries: readonly PlainEntry[], snapshot = { term: 0, index: 0 }): LogView {
  const lastIndex = snapshot.index + entries.length
  return {
    snapshot,
    lastIndex,
    termAt: (index) => (index === snapshot.index ? snapshot.term : entries[index - snapshot.index - 1]?.term),
    commandAt: (index) => entries[index - snapshot.index - 1]?.command,
  }
}

const ROLES = { F: 'follower', P: 'pre-candidate', C: 'candidate', L: 'leader' } as const

export function view(notation: string): RaftView {
  const [front = '', back = ''] = notation.split(';')
  const [head = 'F0', ...words] = front.trim().split(/\s+/)
  const numbers = new Map<string, number>()
  let vote: string | undefined
  for (const word of back.split(/\s+/).filter(Boolean)) {
    if (word.startsWith('v:')) vote = word.slice(2)
    else numbers.set(word.slice(0, 1), Number(word.slice(1)))
  }
  const [index = 0, term = 0] = (words.find((word) => word.startsWith('s')) ?? 's0:0').slice(1).split(':').map(Number)
  const entries = words
    .filter((word) => !word.startsWith('s'))
    .map((word) => ({ term: Number.parseInt(word, 10), command: word.replace(/^\d+/, '') }))
  const log = logOf(entries, { term, index })
  const appliedIndex = numbers.get('a') ?? index
  return {
    role: ROLES[head.slice(0, 1) as keyof typeof ROLES],
    term: Number(head.slice(1)),
    vote,
    commitIndex: numbers.get('c') ?? index,
    appliedIndex,
    log,
    digest: numbers.get('d') ?? appliedIndex,
    voters: [['n1', 'n2', 'n3']],
  }
}

export function message(from: string, to: string, type: MessageType, facts: Partial<RaftMessage> = {}): RaftMessage {
  return { from, to, type, term: 0, index: 0, logTerm: 0, commit: 0, reject: false, entries: [], ...facts }
}

/** One event that is fed to a monitor. The n-th event of a list happens at n milliseconds. */
export type MonitorEvent =
  | { readonly node: string; readonly view: RaftView }
  | { readonly sent: RaftMessage }
  | { readonly stopped: string; readonly how: ProcessEnd }
  | { readonly started: string }

export function feed(events: readonly MonitorEvent[], monitor: RaftMonitor = createRaftMonitor()): RaftMonitor {
  for (const [at, one] of events.entries()) {
    const timeUs = (at + 1) * 1000
    if ('view' in one) monitor.stepped(one.node, one.view, timeUs)
    else if ('sent' in one) monitor.sent(one.sent, timeUs)
    else if ('stopped' in one) monitor.stopped(one.stopped, one.how, timeUs)
    else monitor.started(one.started, timeUs)
  }
  return monitor
}

/** Builds a step from a node's name followed by its view, such as 'n1 L1 1a; c1'. */
export function step(line: string): MonitorEvent {
  const at = line.indexOf(' ')
  return { node: line.slice(0, at), view: view(line.slice(at + 1)) }
}

export const vote = (from: string, to: string, term: number): MonitorEvent => ({
  sent: message(from, to, 'vote', { term }),
})
export const grant = (from: string, to: string, term: number, reject = false): MonitorEvent => ({
  sent: message(from, to, 'vote-reply', { term, reject }),
})
export const accept = (from: string, term: number, index: number, reject = false): MonitorEvent => ({
  sent: message(from, 'leader', 'append-reply', { term, index, reject }),
})
export const restart = (node: string, how: ProcessEnd = 'power'): readonly MonitorEvent[] => [
  { stopped: node, how },
  { started: node },
]

/** Returns the monitor's findings, each formatted as 'checker anomaly'. */
export function found(monitor: RaftMonitor): readonly string[] {
  return monitor.findings.map(({ checker, anomaly }) => `${checker} ${anomaly}`)
}
