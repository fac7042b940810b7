/**
 * Edits that shrink a case. Each returns a smaller case that is still consistent. The remaining parts keep their times,
 * ids and values, so that they reproduce the same situation as far as possible.
 */
import type { Case, PlannedOperation } from '../../../core/case.ts'
import { nodeNames } from '../../../core/node-names.ts'
import type { Chain } from '../../../core/plan/aimed.ts'

/** Returns the list without the `count` items that start at index `at`. */
export function without<Item>(items: readonly Item[], at: number, count: number): readonly Item[] {
  return [...items.slice(0, at), ...items.slice(at + count)]
}

/** Replaces the case's chains of event-triggered faults, and omits the field `aimed` if there are none. */
export function withChains({ aimed: _, ...planned }: Case, aimed: readonly Chain[] = []): Case {
  return aimed.length === 0 ? planned : { ...planned, aimed }
}

/** Ends the case at `timeNs`, and drops the operations and faults that would begin later. */
export function cutAt(planned: Case, timeNs: number): Case {
  return {
    ...withChains(
      planned,
      planned.aimed?.filter(({ atNs }) => atNs < timeNs),
    ),
    timeNs,
    operations: planned.operations.filter(({ atNs }) => atNs < timeNs),
    faults: planned.faults
      .filter(({ atNs }) => atNs < timeNs)
      .map((fault) => ({ ...fault, durationNs: Math.min(fault.durationNs, timeNs - fault.atNs) })),
  }
}

/**
 * Returns the time of the last operation or the end of the last fault, whichever is later. The result is at least 1.
 */
export function extentNs({ operations, faults, aimed, timeNs }: Case): number {
  // The end of an event-triggered fault is not known in advance, so such a case needs its full time.
  if (aimed !== undefined) return timeNs
  return Math.max(1, ...operations.map(({ atNs }) => atNs + 1), ...faults.map((each) => each.atNs + each.durationNs))
}

/** Removes the client `worker`. Its operations go to the client `heir`, or are dropped if there is none. */
export function withoutWorker(planned: Case, worker: number, heir?: number): Case {
  const renumbered = (old: number) => (old > worker ? old - 1 : old)
  const kept = planned.operations.flatMap((operation): PlannedOperation[] => {
    if (operation.worker !== worker) return [{ ...operation, worker: renumbered(operation.worker) }]
    return heir === undefined ? [] : [{ ...operation, worker: renumbered(heir) }]
  })
  return { ...planned, clients: without(planned.clients, worker, 1), operations: kept }
}

/** Removes the clients that have no operations, but always keeps one client. */
export function withoutIdleWorkers(planned: Case): Case {
  let smaller = planned
  for (let worker = planned.clients.length - 1; worker >= 0 && smaller.clients.length > 1; worker--) {
    if (!planned.operations.some((operation) => operation.worker === worker)) smaller = withoutWorker(smaller, worker)
  }
  return smaller
}

/** Keeps only the first `nodes` nodes. The clients of removed nodes are spread over the remaining ones. */
export function onNodes(planned: Case, nodes: number): Case {
  const names = nodeNames(nodes)
  const clients = planned.clients.map((node) => {
    const number = planned.nodes === 0 ? 0 : Number(node.slice(1)) - 1
    return names[number % nodes] as string
  })
  const majority = Math.floor(nodes / 2) + 1
  const left = planned.core.filter((node) => names.includes(node))
  const core = planned.core.length === 0 || left.length >= majority ? left : names.slice(0, majority)
  return { ...planned, nodes, clients, core }
}

/** Moves all operations and faults that begin at or after `fromNs` earlier by `byNs`. */
export function earlier(planned: Case, fromNs: number, byNs: number): Case {
  const moved = <Planned extends { readonly atNs: number }>(items: readonly Planned[]): readonly Planned[] =>
    items.map((item) => (item.atNs < fromNs ? item : { ...item, atNs: item.atNs - byNs }))
  return {
    ...planned,
    timeNs: Math.max(1, planned.timeNs - byNs),
    operations: moved(planned.operations),
    faults: moved(planned.faults),
    ...(planned.aimed && { aimed: moved(planned.aimed) }),
  }
}

/** Rounds all times and durations down to multiples of `unitNs`. Nothing grows, so shrinking terminates. */
export function rounded(planned: Case, unitNs: number): Case {
  const down = (ns: number) => Math.floor(ns / unitNs) * unitNs
  return {
    ...planned,
    timeNs: Math.max(1, down(planned.timeNs)),
    operations: planned.operations.map((operation) => ({ ...operation, atNs: down(operation.atNs) })),
    faults: planned.faults.map((each) => ({ ...each, atNs: down(each.atNs), durationNs: down(each.durationNs) })),
    ...(planned.aimed && { aimed: planned.aimed.map((chain) => ({ ...chain, atNs: down(chain.atNs) })) }),
  }
}
