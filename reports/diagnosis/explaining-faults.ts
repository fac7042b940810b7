/**
 * Selects the faults that most likely caused a violation. The two operations of a witness may be seconds apart, with
 * dozens of faults between them. The report shows the last faults that hit the affected nodes before the violation.
 */
import type { FaultEffect } from '../../harness/contracts/nemesis.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { FaultView } from '../fault-view.ts'
import type { OperationView } from '../operation-view.ts'
import type { Contradiction } from './contradiction.ts'
import type { EntryCopies } from './entry-copies.ts'
import { familyIn } from './fault-steps.ts'

const MOST = 2
/**
 * A restarted node reveals what it lost only a little after the fault has ended, so faults up to this long before an
 * event count.
 */
const AFTERMATH_NS = 2e9
/** A family that declares no effects, or whose plugin is not loaded, counts as a clock fault if its name starts like this. */
const CLOCK_NAME = /^(clock|wall-)/

/** The sentences that explain an anomaly, and at most one criterion for selecting the faults to show with them. */
export type Cause = {
  readonly sentences: readonly string[]
  readonly faults?: readonly FaultView[]
  /** Selects the faults that hit these nodes at this time, or shortly before it. */
  readonly near?: { readonly nodes: readonly string[]; readonly timeNs: number }
  /** Selects the faults that stopped nodes in this period. */
  readonly restarts?: { readonly fromNs: number; readonly toNs: number }
}

/** Returns the faults that an explanation points to, or undefined if it names none and `explainingFaults` must choose. */
export function faultsOfCause(
  record: RunRecord,
  all: readonly FaultView[],
  cause: Cause,
): readonly FaultView[] | undefined {
  const { faults, near, restarts } = cause
  const inForce = all.filter(({ state }) => state === 'in force')
  const acting = inForce.filter(
    (fault) => !hasEffect(record, fault, 'slows') && !hasEffect(record, fault, 'skews-clock'),
  )
  if (near !== undefined) return nearest(acting, near.nodes, near.timeNs - AFTERMATH_NS, near.timeNs)
  if (restarts === undefined) return faults
  const stopping = inForce.filter((fault) => hasEffect(record, fault, 'stops-node'))
  const found = lastOf(stopping.filter(({ startNs = 0 }) => restarts.fromNs <= startNs && startNs <= restarts.toNs))
  return found.length === 0 ? undefined : found
}

export function explainingFaults(
  record: RunRecord,
  faults: readonly FaultView[],
  witness: readonly OperationView[],
  contradiction: Contradiction | undefined,
  copies: EntryCopies | undefined,
): readonly FaultView[] {
  const inForce = faults.filter(({ state, startNs }) => state === 'in force' && startNs !== undefined)
  // A wrong clock explains a stale read from a leader with a lease, and little else.
  const clocksMatter = contradiction !== undefined && copies === undefined
  // A fault that only slows nodes or links down seldom explains a wrong result.
  const harmful = inForce.filter(
    (fault) => !hasEffect(record, fault, 'slows') && (clocksMatter || !hasEffect(record, fault, 'skews-clock')),
  )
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

function hasEffect(record: RunRecord, { summary: { type } }: FaultView, effect: FaultEffect): boolean {
  const effects = familyIn(record, type)?.effects
  return effects === undefined ? effect === 'skews-clock' && CLOCK_NAME.test(type) : effects.includes(effect)
}

/** If the node restarted at this time, returns the fault that had stopped it. */
function beforeRestart(faults: readonly FaultView[], record: RunRecord, node = '', timeNs = -1): readonly FaultView[] {
  const spans = record.inside?.nodes.find((each) => each.node === node)?.spans
  const down = spans?.find(({ role, toNs }) => role === 'down' && toNs === timeNs)
  if (down === undefined) return []
  const stopping = faults.filter((fault) => hasEffect(record, fault, 'stops-node'))
  return lastOf(hitting(stopping, [node], down.fromNs, down.fromNs)).slice(-1)
}

function between(faults: readonly FaultView[], { newer, later }: Contradiction): readonly FaultView[] {
  return nearest(faults, later.node === undefined ? [] : [later.node], newer.startNs, later.endNs ?? later.startNs)
}

/**
 * Returns the faults during the send, or else the next fault after it. These are the faults that lose or duplicate a
 * message, even if the witness ends much later.
 */
function aroundSend(faults: readonly FaultView[], witness: readonly OperationView[]): readonly FaultView[] {
  const sent = witness.find(({ f }) => ['send', 'publish', 'emit'].includes(f)) ?? witness[0]
  if (sent === undefined) return []
  const during = hitting(faults, [], sent.startNs, sent.endNs ?? sent.startNs)
  if (during.length > 0) return lastOf(during)
  const endNs = Math.max(...witness.map((operation) => operation.endNs ?? operation.startNs))
  return hitting(faults, [], sent.startNs, endNs).slice(0, 1)
}

/**
 * Returns the last faults that hit these nodes in this period. If there are none, it returns the last faults that hit
 * any node.
 */
function nearest(faults: readonly FaultView[], nodes: readonly string[], fromNs: number, toNs: number) {
  const atNodes = hitting(faults, nodes, fromNs, toNs)
  return lastOf(atNodes.length > 0 ? atNodes : hitting(faults, [], fromNs, toNs))
}

/** Returns the faults that hit one of these nodes in this period. An empty list of nodes matches every fault. */
function hitting(faults: readonly FaultView[], nodes: readonly string[], fromNs: number, toNs: number) {
  return faults.filter(
    ({ summary, startNs = 0, endNs = 0 }) =>
      startNs <= toNs && endNs >= fromNs && (nodes.length === 0 || summary.nodes.some((node) => nodes.includes(node))),
  )
}

/** Returns the most recent of the faults, in order of time. */
function lastOf(faults: readonly FaultView[]): readonly FaultView[] {
  return [...faults].sort((a, b) => (a.startNs ?? 0) - (b.startNs ?? 0)).slice(-MOST)
}
