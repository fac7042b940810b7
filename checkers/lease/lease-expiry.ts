/**
 * Checks that a key lives at least for the TTL that the server granted, counted from the last acknowledged keep-alive.
 * The TTL counts from the invocation of that call, and the key's absence from the completion of the read, so no delay
 * can cause a false alarm. A key that has expired must also stay gone. The check is O(ops).
 */
import type { Checker, RecheckFinding, SampleOperation } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp, type Op } from '../../harness/core/history/op.ts'
import { answersOf, type OkAnswer } from '../../harness/core/tenures.ts'
import { type Anomaly, type CheckResult, undecided } from '../../harness/core/verdict.ts'
import { at, finding, firstClockFault } from '../leadership/finding.ts'

const NAME = 'lease-expiry'
const EARLY = 'lease-ended-early'
const RETURNED = 'expired-lease-returned'
const MOST_ANOMALIES = 10

const call = (f: string, returns: number | boolean | null): SampleOperation => ({ f, returns })

export const leaseExpiry: Checker = {
  name: NAME,
  summary:
    'a key lives at least for the TTL of its lease, counted from the last acknowledged keep-alive, and then stays gone',
  anomalies: {
    [EARLY]: {
      meaning: 'a key was gone before the TTL of its lease was over',
      samples: [
        {
          invalid: [call('grant', 0), call('keep-alive', 1), call('exists', false)],
          valid: [call('grant', 0), call('keep-alive', null), call('exists', false)],
        },
      ],
    },
    [RETURNED]: {
      meaning: 'a key was gone, and a later read found it again without a new grant',
      samples: [
        {
          invalid: [call('grant', 0), call('exists', false), call('exists', true)],
          valid: [call('grant', 0), call('exists', true), call('exists', false)],
        },
      ],
    },
  },
  applies: ({ schema }) => 'keep-alive' in schema || 'the workload has no leases',
  check(history, run, { steps }): CheckResult {
    if (history.length > steps)
      return undecided(NAME, because('search-limit', `${history.length} ops are more than ${steps} steps`))
    const expiries = expiriesOf(history)
    if (expiries.length === 0) return undecided(NAME, because('too-few-operations', 'no key was seen to expire'))
    const early = expiries.filter(({ marginNs }) => marginNs < 0)
    const marginNs = expiries.reduce((least, each) => Math.min(least, each.marginNs), Number.POSITIVE_INFINITY)
    const stats = { expired: expiries.length, early: early.length, smallestMarginMs: Math.floor(marginNs / 1e6) }
    const skewed = firstClockFault(history, run.ownFamilies)
    const isCertain = ({ read, renewal }: Expiry) => Math.max(read.completed, renewal.completed) < skewed
    // A store may compare the end of a lease with its clock at each read, so a clock that jumps back can revive a key too.
    const returned = (isSkewed: boolean) =>
      expiries.flatMap((each) =>
        each.again && each.again.completed >= skewed === isSkewed ? returnOf(each, each.again) : [],
      )
    const anomalies = [
      ...early.filter(isCertain).slice(0, MOST_ANOMALIES).map(anomalyOf),
      ...returned(false).slice(0, MOST_ANOMALIES),
    ]
    const allowed = early
      .filter((each) => !isCertain(each))
      .slice(0, MOST_ANOMALIES)
      .map(anomalyOf)
      .concat(returned(true).slice(0, MOST_ANOMALIES))
    const verdict = anomalies.length > 0 ? 'invalid' : 'valid'
    return { checker: NAME, verdict, anomalies, ...(allowed.length > 0 && { allowed }), stats }
  },
  twin: recheck,
}

type Expiry = {
  readonly key: string
  readonly grant: OkAnswer<number>
  /** The grant or keep-alive whose TTL ends last. */
  readonly renewal: OkAnswer<number>
  readonly read: OkAnswer<boolean>
  /** A read that began after `read` had ended, and found the key. */
  readonly again: OkAnswer<boolean> | undefined
  /**
   * The time from the end of the last TTL to the end of the first read that did not find the key. It is negative if the
   * key expired early.
   */
  readonly marginNs: number
}

function expiriesOf(history: History): readonly Expiry[] {
  const keyOf = ({ invoked }: { invoked: number }) => history.columns.keys[history.columns.key[invoked] as number] ?? ''
  const endNs = ({ invokedNs, value }: OkAnswer<number>) => invokedNs + value * 1e6
  const acknowledged = answersOf<number>(history, 'keep-alive').filter(({ value }) => value !== null)
  const renewals = Map.groupBy(acknowledged, keyOf)
  const reads = Map.groupBy(answersOf<boolean>(history, 'exists'), keyOf)
  const { f, functions } = history.columns
  const grants = Map.groupBy(
    history
      .operations()
      .filter(({ invocation, outcome }) => outcome !== 'fail' && functions[f[invocation] as number] === 'grant'),
    ({ invocation }) => keyOf({ invoked: invocation }),
  )
  return answersOf<number>(history, 'grant').flatMap((grant) => {
    const key = keyOf(grant)
    const read = reads.get(key)?.find(({ invoked, value }) => !value && invoked > grant.completed)
    const renewal = (renewals.get(key) ?? []).reduce((a, b) => (endNs(b) > endNs(a) ? b : a), grant)
    if (read === undefined) return []
    // A second grant may create the key anew.
    const again =
      grants.get(key)?.length === 1
        ? reads.get(key)?.find(({ invoked, value }) => value && invoked > read.completed)
        : undefined
    return [{ key, grant, renewal, read, again, marginNs: read.completedNs - endNs(renewal) }]
  })
}

function anomalyOf({ key, grant, renewal, read, marginNs }: Expiry): Anomaly {
  const sentence =
    `key ${key}: ${renewal.node} acknowledged a TTL of ${renewal.value} ms for a request from ${at(renewal.invokedNs)}, ` +
    `but the key was gone by ${at(read.completedNs)}, ${Math.ceil(-marginNs / 1e6)} ms early`
  return { ...finding(EARLY, sentence, [grant, renewal, read]), key }
}

function returnOf({ key, grant, read }: Expiry, again: OkAnswer<boolean>): Anomaly {
  const sentence =
    `key ${key}: ${read.node} answered by ${at(read.completedNs)} that the key was gone, ` +
    `but a read that began at ${at(again.invokedNs)} found it on ${again.node}`
  return { ...finding(RETURNED, sentence, [grant, read, again]), key }
}

/**
 * Finds the keys that expired before their TTL or came back, as an independent second implementation that confirms the checker's
 * findings. It makes one pass over the ops.
 */
function recheck(history: History): readonly RecheckFinding[] {
  const keys = new Map<string, { granted?: number; gone?: Op; promisedNs: number }>()
  const returned = new Set<string>()
  for (const op of history.ops()) {
    if (!isClientOp(op) || op.type !== 'ok' || op.key === undefined) continue
    const start = history.op(history.columns.pair[op.index] as number)
    const state = keys.get(op.key) ?? { promisedNs: 0 }
    if (op.f === 'grant') state.granted = op.index
    if (typeof op.value === 'number') state.promisedNs = Math.max(state.promisedNs, start.time + op.value * 1e6)
    if (op.value === false && start.index > (state.granted ?? op.index)) state.gone ??= op
    if (op.value === true && start.index > (state.gone?.index ?? op.index)) returned.add(op.key)
    keys.set(op.key, state)
  }
  const early = [...keys].filter(([, { promisedNs, gone }]) => gone !== undefined && gone.time < promisedNs)
  return [...early.map(([key]) => ({ name: EARLY, key })), ...[...returned].map((key) => ({ name: RETURNED, key }))]
}
