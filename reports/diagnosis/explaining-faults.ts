/**
 * The faults that most likely caused a violation. A witness of two operations may lie seconds apart, with dozens of
 * faults between: the one to show is the last that hit the nodes concerned before things went wrong.
 */
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { FaultView } from '../fault-view.ts'
import type { OperationView } from '../operation-view.ts'
import type { Contradiction } from './contradiction.ts'
import type { EntryCopies } from './entry-copies.ts'

const MOST = 2
/** What only slows nodes or links down seldom explains a wrong answer. */
const HARMLESS: ReadonlySet<string> = new Set(['disk', 'packet', 'rate', 'cpu', 'client-stall'])
/** A node that comes back from its disk shows what it lost a little after the fault has ended. */
const AFTERMATH_NS = 2e9

const CLOCKS = /^(clock|wall-)/
/** A node ends itself when its disk fails. */
const STOPS_A_NODE: ReadonlySet<string> = new Set(['power', 'kill', 'restart-storm', 'rolling-restart', 'disk'])

export function explainingFaults(
  record: RunRecord,
  faults: readonly FaultView[],
  witness: readonly OperationView[],
  contradiction: Contradiction | undefined,
  copies: EntryCopies | undefined,
): readonly FaultView[] {
  const inForce = faults.filter(({ state, startNs }) => state === 'in force' && startNs !== undefined)
  // A wrong clock explains an old value that a leader read by its lease, and little else.
  const clocksMatter = contradiction !== undefined && copies === undefined
  const harmful = inForce.filter(({ summary: { type } }) => !HARMLESS.has(type) && (clocksMatter || !CLOCKS.test(type)))
  const byWitness = (some: readonly FaultView[]) =>
    contradiction === undefined ? aroundSend(some, witness) : between(some, contradiction)
  const events = record.inside?.events.filter(({ wrong, kind }) => wrong && kind !== 'operation') ?? []
  const event = events.find(({ sentence }) => sentence === record.inside?.gist) ?? events[0]
  const beforeEvent = (some: readonly FaultView[]) =>
    event === undefined ? [] : nearest(some, event.nodes, event.timeNs - AFTERMATH_NS, event.timeNs)
  const guesses = [
    copies === undefined
      ? beforeRestart(inForce, record, event?.nodes[0], event?.timeNs)
      : beforeRestart(inForce, record, copies.loss.node, copies.loss.timeNs),
    beforeEvent(harmful),
    byWitness(harmful),
    beforeEvent(inForce),
    byWitness(inForce),
  ]
  return guesses.find((guess) => guess.length > 0) ?? []
}

/** If the node restarted at this time: the fault that had stopped it. */
function beforeRestart(
  faults: readonly FaultView[],
  { inside }: RunRecord,
  node = '',
  timeNs = -1,
): readonly FaultView[] {
  const spans = inside?.nodes.find((each) => each.node === node)?.spans
  const down = spans?.find(({ role, toNs }) => role === 'down' && toNs === timeNs)
  if (down === undefined) return []
  const stopping = faults.filter(({ summary }) => STOPS_A_NODE.has(summary.type))
  return lastOf(hitting(stopping, [node], down.fromNs, down.fromNs)).slice(-1)
}

function between(faults: readonly FaultView[], { newer, later }: Contradiction): readonly FaultView[] {
  return nearest(faults, later.node === undefined ? [] : [later.node], newer.startNs, later.endNs ?? later.startNs)
}

/** A message is lost or duplicated while it is sent, or by the next fault; the witness may end much later. */
function aroundSend(faults: readonly FaultView[], witness: readonly OperationView[]): readonly FaultView[] {
  const sent = witness.find(({ f }) => ['send', 'publish', 'emit'].includes(f)) ?? witness[0]
  if (sent === undefined) return []
  const during = hitting(faults, [], sent.startNs, sent.endNs ?? sent.startNs)
  if (during.length > 0) return lastOf(during)
  const endNs = Math.max(...witness.map((operation) => operation.endNs ?? operation.startNs))
  return hitting(faults, [], sent.startNs, endNs).slice(0, 1)
}

/** The last faults that hit these nodes in this time; else the last that hit any. */
function nearest(faults: readonly FaultView[], nodes: readonly string[], fromNs: number, toNs: number) {
  const atNodes = hitting(faults, nodes, fromNs, toNs)
  return lastOf(atNodes.length > 0 ? atNodes : hitting(faults, [], fromNs, toNs))
}

/** `nodes` empty: any. */
function hitting(faults: readonly FaultView[], nodes: readonly string[], fromNs: number, toNs: number) {
  return faults.filter(
    ({ summary, startNs = 0, endNs = 0 }) =>
      startNs <= toNs && endNs >= fromNs && (nodes.length === 0 || summary.nodes.some((node) => nodes.includes(node))),
  )
}

/** The most recent ones, in order of time. */
function lastOf(faults: readonly FaultView[]): readonly FaultView[] {
  return [...faults].sort((a, b) => (a.startNs ?? 0) - (b.startNs ?? 0)).slice(-MOST)
}
