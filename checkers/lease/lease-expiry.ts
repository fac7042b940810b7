/**
 * Checks that a key lives at least for the TTL that the server granted, counted from the last acknowledged keep-alive.
 * The TTL counts from the invocation of that call, and the key's absence from the completion of the read, so no delay
 * can cause a false alarm. The check is O(ops).
 */
import type { Checker, RecheckFinding, SampleOperation } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp } from '../../harness/core/history/op.ts'
import { type Answer, answersOf } from '../../harness/core/tenures.ts'
import { type Anomaly, type CheckResult, undecided } from '../../harness/core/verdict.ts'
import { at, finding, firstClockFault } from '../leadership/finding.ts'

const NAME = 'lease-expiry'
const EARLY = 'lease-ended-early'
const MOST_ANOMALIES = 10

const call = (f: string, returns: number | boolean | null): SampleOperation => ({ f, returns })

export const leaseExpiry: Checker = {
  name: NAME,
  summary: 'a key lives at least for the TTL of its lease, counted from the last acknowledged keep-alive',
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
    const anomalies = early.filter(isCertain).slice(0, MOST_ANOMALIES).map(anomalyOf)
    const allowed = early
      .filter((each) => !isCertain(each))
      .slice(0, MOST_ANOMALIES)
      .map(anomalyOf)
    const verdict = anomalies.length > 0 ? 'invalid' : 'valid'
    return { checker: NAME, verdict, anomalies, ...(allowed.length > 0 && { allowed }), stats }
  },
  twin: recheck,
}

type Expiry = {
  readonly key: string
  readonly grant: Answer<number>
  /** The grant or keep-alive whose TTL ends last. */
  readonly renewal: Answer<number>
  readonly read: Answer<boolean>
  /**
   * The time from the end of the last TTL to the end of the first read that did not find the key. It is negative if the
   * key expired early.
   */
  readonly marginNs: number
}

function expiriesOf(history: History): readonly Expiry[] {
  const keyOf = ({ invoked }: Answer<unknown>) => history.columns.keys[history.columns.key[invoked] as number] ?? ''
  const endNs = ({ invokedNs, value }: Answer<number>) => invokedNs + value * 1e6
  const acknowledged = answersOf<number>(history, 'keep-alive').filter(({ value }) => value !== null)
  const renewals = Map.groupBy(acknowledged, keyOf)
  const reads = Map.groupBy(answersOf<boolean>(history, 'exists'), keyOf)
  return answersOf<number>(history, 'grant').flatMap((grant) => {
    const key = keyOf(grant)
    const read = reads.get(key)?.find(({ invoked, value }) => !value && invoked > grant.completed)
    const renewal = (renewals.get(key) ?? []).reduce((a, b) => (endNs(b) > endNs(a) ? b : a), grant)
    return read === undefined ? [] : [{ key, grant, renewal, read, marginNs: read.completedNs - endNs(renewal) }]
  })
}

function anomalyOf({ key, grant, renewal, read, marginNs }: Expiry): Anomaly {
  const sentence =
    `key ${key}: ${renewal.node} acknowledged a TTL of ${renewal.value} ms for a request from ${at(renewal.invokedNs)}, ` +
    `but the key was gone by ${at(read.completedNs)}, ${Math.ceil(-marginNs / 1e6)} ms early`
  return { ...finding(EARLY, sentence, [grant, renewal, read]), key }
}

/**
 * Finds the keys that expired before their TTL, as an independent second implementation that confirms the checker's
 * findings. It makes one pass over the ops.
 */
function recheck(history: History): readonly RecheckFinding[] {
  const keys = new Map<string, { granted?: number; goneNs?: number; promisedNs: number }>()
  for (const op of history.ops()) {
    if (!isClientOp(op) || op.type !== 'ok' || op.key === undefined) continue
    const start = history.op(history.columns.pair[op.index] as number)
    const state = keys.get(op.key) ?? { promisedNs: 0 }
    if (op.f === 'grant') state.granted = op.index
    if (typeof op.value === 'number') state.promisedNs = Math.max(state.promisedNs, start.time + op.value * 1e6)
    if (op.value === false && start.index > (state.granted ?? op.index)) state.goneNs ??= op.time
    keys.set(op.key, state)
  }
  return [...keys].flatMap(([key, { promisedNs, goneNs = promisedNs }]) =>
    goneNs < promisedNs ? [{ name: EARLY, key }] : [],
  )
}
