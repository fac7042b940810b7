/** An outage is a time in which clients asked and none succeeded. docs/reference/recovery.md has the rules. Times are in ns since the run's start. */

import type { Json } from '../json.ts'
import type { Retirement } from '../retirement.ts'
import type { Windows } from '../windows.ts'

export type Period = { readonly fromNs: number; readonly toNs: number }

/** The period lasts from the first request that was not served until the next success, or until the clients stopped waiting. */
export type Outage = Period & {
  readonly of: 'write' | 'read'
  /** `node` or `key` (a topic or a queue) is set if only that one was unavailable. An outage of the whole cluster has neither. */
  readonly node?: string
  readonly key?: string
  /** The lower bound of the outage's length. */
  readonly leastNs: number
  /** The upper bound of the outage's length. It is absent if no later request succeeded. */
  readonly mostNs?: number
  /** The time at which the last successful request before the outage was sent. It is absent if there was none. */
  readonly servedNs?: number
  /** If set, the workload may still have been creating its topics or queues, so the store is not blamed. */
  readonly isSetUp?: true
  /** For how much of the outage's minimum length clients could reach a connected majority (with `node`, if set). May be unrecorded. */
  readonly majorityNs?: number
  /** The number of requests that were not served, and the indices of the first and the last. */
  readonly requests: number
  readonly ops: readonly number[]
}

/** The writes or the reads of the whole cluster, or of one topic or queue. */
export type OutageScope = Pick<Outage, 'of' | 'key'>

/** What the workload has declared about its service. */
export type OutageRules = {
  readonly retirement?: Retirement
  readonly windows?: Windows
  /** The fields `service` and `unchanged` of the op schema. */
  readonly functions: {
    readonly [f: string]: {
      readonly service?: Outage['of'] | 'none' | undefined
      readonly unchanged?: Json | undefined
    }
  }
  /** The workload has a probe for each of these, whether or not the run sent it. */
  readonly probed: readonly OutageScope[]
  /** If true, the first requests may have to wait until their topics or queues are created. */
  readonly hasSetUp: boolean
}

export type OutageSummary = {
  /** The longest outages, the longest first. */
  readonly outages: readonly Outage[]
  /** A histogram of the successful requests, over equal time slices of the run. */
  readonly successes: { readonly [of in Outage['of']]: readonly number[] }
}

/** Chart data. `all` and `writes` are success curves (space-separated y values). Outage and fault spans are in 1/1000 of the run. */
export type OutageChart = {
  readonly all: string
  readonly writes: string
  /** The curve of the acknowledged writes that were lost. */
  readonly lost?: string
  readonly outages: readonly (readonly [from: number, length: number])[]
  readonly faults: readonly OutageChart['outages'][]
}

/** The connected majority. If there is none, `possibly` is the one found by ignoring single-port cuts and dead auxiliary services. */
export type Majority = {
  readonly timeNs: number
  readonly nodes: readonly string[]
  readonly possibly?: readonly string[]
}

/** The circumstances of a run that its history does not show, such as when the cluster had a connected majority. */
export type Conditions = {
  /** A timeline, from time 0, of which nodes formed a connected majority that clients could reach. Each entry holds until the next. */
  readonly majorities: readonly Majority[]
  /** The periods in which ordeal's own process did not run. */
  readonly pauses: readonly Period[]
  /** The time until which the client of a process may have been starting. Its earlier requests may not have reached a server. */
  readonly startingUntilNs?: { readonly [process: number]: number }
  /** The time that each new client was allowed for its start. */
  readonly clientStartNs?: number
  /** The periods in which a node cannot have led: from its kill until it was next seen as leader, or until the run's end. */
  readonly notLeading?: readonly (Period & { readonly node: string })[]
  /** The exits of servers that no fault had killed or stopped. Only runs with a limit look for them. */
  readonly exits?: readonly { readonly node: string; readonly timeNs: number }[]
  readonly rules?: OutageRules
}

export const LONG_OUTAGE = 'long-outage'
/** Unless the run has a limit, an outage longer than this gets a warning if a connected majority was alive. */
export const LONG_NS = 5e9

export function isProbed({ of, key }: OutageScope, { rules }: Conditions): boolean {
  return rules?.probed.some((each) => each.of === of && (key === undefined || each.key === key)) === true
}

export function overlapNs(a: Period, b: Period): number {
  return Math.max(0, Math.min(a.toNs, b.toNs) - Math.max(a.fromNs, b.fromNs))
}

/** Names the requests that an outage affected, such as 'write', 'write to k1' or 'read on n2'. */
export function requestText({ of, key, node }: Pick<Outage, 'of' | 'key' | 'node'>, ending = ''): string {
  if (key !== undefined) return `${of}${ending} ${of === 'write' ? 'to' : 'from'} ${key}`
  return `${of}${ending}${node === undefined ? '' : ` on ${node}`}`
}

/** Returns '4.6 to 4.8 s' or 'at least 4.6 s'. It rounds outwards, so that the bounds stay true. */
export function boundsText({ leastNs, mostNs }: Pick<Outage, 'leastNs' | 'mostNs'>): string {
  const least = (Math.floor(leastNs / 1e8) / 10).toFixed(1)
  if (mostNs === undefined) return leastNs < 1e8 ? 'an unknown time' : `at least ${least} s`
  return `${leastNs < 1e8 ? 'up' : least} to ${(Math.ceil(mostNs / 1e8) / 10).toFixed(1)} s`
}

/** A server that has exited by itself excuses nothing, but a report must not call it reachable. */
export function majorityText(conditions: Conditions | undefined, { toNs }: Period, hasDeadServers = false): string {
  const hasExits = hasDeadServers || conditions?.exits?.some(({ timeNs }) => timeNs <= toNs)
  return hasExits
    ? 'the injected faults allowed a majority of the servers to work'
    : 'a connected majority of the servers was reachable'
}
