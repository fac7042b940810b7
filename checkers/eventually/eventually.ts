/**
 * Checks that every accepted input has its effect as often as the user asks, however late. It differs from set-full,
 * for which a read that misses an acknowledged element is already a violation, and from pubsub, which learns from the
 * broker that a queue is empty. Here only probes and a quiet time show that nothing more will come.
 *
 * Apart from sorting, time and memory are linear in the elements of all reads plus inputs × consumers × nodes.
 */
import type { Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { formatDurationMs } from '../../harness/core/duration.ts'
import { type EffectFigures, EVENTUALLY, USUAL_EFFECT_RULES } from '../../harness/core/eventually.ts'
import { type History, NO_NAME } from '../../harness/core/history/history.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, concluded, undecided } from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { EVENTUALLY_ANOMALIES } from './declared.ts'
import { type EffectsHistory, effectsHistory, type Input, namesNodes, placeText } from './effects-history.ts'
import { lostIn, missingIn, overdueIn, type Unsettled, watchedMs, whyUnsettled } from './missing.ts'
import { recheckEventually } from './recheck.ts'
import { whyRevived } from './revived.ts'
import { type EffectFinding, type Scan, scan } from './scan.ts'

/** At most this many anomalies of each kind are reported for one key. The statistics still count every request. */
const REPORTED_MAX = 5

export const eventually: Checker = {
  name: EVENTUALLY,
  summary:
    'every accepted input has its effect as often as asked, however late, and no other effect appears or vanishes',
  anomalies: EVENTUALLY_ANOMALIES,
  applies: ({ effects }) => effects !== undefined || 'the run is not one of the workload eventually',
  twin: recheckEventually,
  check,
}

function check(history: History, run: RunFacts): CheckResult {
  const effects = effectsHistory(history, run.effects ?? USUAL_EFFECT_RULES)
  if (typeof effects === 'string')
    return undecided(EVENTUALLY, because('unreadable-history', `the history cannot be read: ${effects}`))
  const { views, rules } = effects
  const scans = views.map((view) => scan(effects, view))
  const doubt = whyUnsettled(effects, scans, run)
  const missing = scans.flatMap((each) => missingIn(effects, each))
  const lost = doubt === undefined ? scans.flatMap((each) => lostIn(effects, each)) : []
  const lostNumbers = new Set(lost.map(({ number }) => number))
  const outstanding = new Set(missing.map(({ number }) => number)).size - lostNumbers.size
  const stats = figuresOf(effects, scans, { lost: lostNumbers.size, outstanding })
  const overdue = views.flatMap((view) => overdueIn(effects, view)).filter(({ number }) => !lostNumbers.has(number))
  const found = [
    ...(rules.each === 'at-most-once' ? [] : [...lost, ...overdue]),
    ...scans.flatMap(({ findings }) => findings),
  ]
  const anomalies = firstFew(found).map((finding) => anomalyOf(effects, finding))
  const waiting = missing.find(({ number }) => !lostNumbers.has(number))
  const reason =
    reasonOf(effects, stats, doubt ?? whyWaiting(effects, waiting)) ??
    (rules.hasBrokerFacts ? undefined : whyRevived(effects, scans, run.ownFamilies))
  const invocationsOf = (numbers: ReadonlySet<number>) =>
    [...numbers].flatMap((number) => effects.inputs.get(number)?.invocation ?? [])
  const { accepted: acknowledged, handledTwice: duplicated } = stats
  return {
    checker: EVENTUALLY,
    ...concluded(anomalies, reason),
    anomalies,
    stats,
    totals: { noun: 'input', verb: 'accepted', acknowledged, lost: stats.lost, unread: outstanding, duplicated },
    ...namedDamage(history, { lost: invocationsOf(lostNumbers), duplicated: invocationsOf(repeatedIn(scans)) }),
  }
}

/** Names the place in which a missing input waits. If duplicates are forbidden, even a handled input must not come again. */
function whyWaiting({ brokers, rules }: EffectsHistory, missing: Input | undefined): string | undefined {
  const place = missing ? brokers?.placeOf(missing.number) : rules.each === 'exactly-once' && brokers?.duePlace
  return place ? `messages still wait in ${place}` : undefined
}

function reasonOf(
  effects: EffectsHistory,
  figures: EffectFigures,
  unsettled: Unsettled | undefined,
): Doubt | undefined {
  const { rules, inputs, final } = effects
  const { accepted, outstanding } = figures
  const isStuck = typeof unsettled === 'object'
  const doubt = isStuck ? `a consumer seems stuck: ${unsettled.stuck}` : unsettled
  // Requests of the final phase are sent after all faults have healed, so a run in which only those succeeded tested nothing.
  if (![...inputs.values()].some(({ outcome, invocation }) => outcome === 'ok' && invocation < final))
    return because('no-success', 'no input was accepted before the final phase')
  if (outstanding === 0 || rules.each === 'at-most-once')
    return doubt === undefined
      ? undefined
      : because('delivery-pending', `more effects may still come, because ${doubt}`)
  const why = doubt ?? 'no read began after the time limit'
  const advice = rules.withinMs === undefined && !rules.hasBrokerFacts ? ' (--set within=TIME sets a limit)' : ''
  const missing = `${outstanding} of ${accepted} accepted inputs may be lost or only late`
  return because('delivery-pending', isStuck ? `${why}${advice}, so ${missing}` : `${missing}, because ${why}${advice}`)
}

function figuresOf(
  effects: EffectsHistory,
  scans: readonly Scan[],
  missing: Pick<EffectFigures, 'lost' | 'outstanding'>,
): EffectFigures {
  const outcomes = { ok: 0, fail: 0, info: 0 }
  for (const { outcome } of effects.inputs.values()) outcomes[outcome]++
  const delays = delaysNs(effects, scans).sort()
  // This is the nearest-rank percentile, so every figure is a delay that was measured.
  const at = (percent: number) => Math.ceil((delays[Math.ceil((percent * delays.length) / 100) - 1] as number) / 1e6)
  const watched = watchedMs(effects)
  return {
    accepted: outcomes.ok,
    refused: outcomes.fail,
    uncertain: outcomes.info,
    ...missing,
    handledTwice: repeatedIn(scans).size,
    ...(watched !== undefined && { watchedMs: watched }),
    ...(delays.length > 0 && { delayMs: { median: at(50), p99: at(99), longest: at(100) } }),
  }
}

function repeatedIn(scans: readonly Scan[]): ReadonlySet<number> {
  return new Set(scans.flatMap(({ repeated }) => [...repeated]))
}

/** Returns each request's delay until all consumers have handled it. A consumer has handled it once a read on any node shows that. */
function delaysNs({ history }: EffectsHistory, scans: readonly Scan[]): Float64Array {
  const { time } = history.columns
  const delays: number[] = []
  for (const ofKey of Map.groupBy(scans, ({ view }) => view.key).values()) {
    const consumers = [...Map.groupBy(ofKey, ({ view }) => view.consumer).values()]
    for (const { number, invocation } of ofKey[0]?.view.accepted ?? []) {
      const shownAt = ({ firstShown }: Scan) => firstShown.get(number)?.completion ?? Infinity
      const arrival = Math.max(...consumers.map((nodes) => Math.min(...nodes.map(shownAt))))
      if (arrival > invocation && arrival < Infinity)
        delays.push((time[arrival] as number) - (time[invocation] as number))
    }
  }
  return Float64Array.from(delays)
}

/** Keeps one finding of each kind for each request, however many nodes and consumers show it. */
function firstFew(found: readonly EffectFinding[]): readonly EffectFinding[] {
  const reported = new Map<string, Set<number>>()
  return found.filter(({ name, view, number }) => {
    const numbers = reported.get(`${name} ${view.key}`) ?? new Set()
    if (numbers.size === REPORTED_MAX || numbers.has(number)) return false
    reported.set(`${name} ${view.key}`, numbers.add(number))
    return true
  })
}

export function anomalyOf(effects: EffectsHistory, finding: EffectFinding): KnownAnomaly {
  const { history, inputs } = effects
  const { name, number, view, read, earlier, overtaker } = finding
  const invocations = [inputs.get(number), read, earlier, overtaker].flatMap((each) => each?.invocation ?? [])
  return {
    name,
    sentence: sentenceOf(effects, finding),
    ops: opsOf(history, invocations),
    ...(view.key !== NO_NAME && { key: history.columns.keys[view.key] as string }),
  }
}

function sentenceOf(effects: EffectsHistory, { name, number, view, read, earlier, overtaker }: EffectFinding): string {
  const { history, inputs, rules } = effects
  const { time, keys } = history.columns
  const input = inputs.get(number)
  const at = (index = 0) => `at ${((time[index] as number) / 1e9).toFixed(3)} s`
  const aRead = `a read${placeText(effects, view)} by ${whoWhen(history, read.invocation, namesNodes(effects))}`
  const accepted = `input ${number} was accepted ${at(input?.completion)}`
  switch (name) {
    case 'lost-input':
      if (rules.hasBrokerFacts)
        return `${accepted}, but the results lack it, although the service has ended and it waits nowhere on the broker`
      return `${accepted}, but ${aRead} lacks its effect, although every probe had been handled and nothing had changed for ${formatDurationMs(rules.quietMs)}`
    case 'overdue-effect':
      return `${accepted}, but ${aRead} still lacks its effect after the limit of ${formatDurationMs(rules.withinMs ?? 0)}`
    case 'vanished-effect':
      return `the effect of input ${number} was shown ${at(earlier?.completion)}, but ${aRead} lacks it`
    case 'duplicate-effect':
      return `input ${number} had its effect ${read.shown.filter((each) => each === number).length} times, as ${aRead} shows`
    case 'refused-effect':
      return `input ${number} was refused ${at(input?.completion)}, but ${aRead} shows its effect`
    case 'reordered-effect':
      return `${accepted}, before input ${overtaker?.number} was sent, but ${aRead} shows their effects in the opposite order`
    case 'unexpected-effect':
      return input === undefined || input.key === view.key
        ? `${aRead} shows an effect of input ${number}, which no client had sent by then`
        : `${aRead} shows an effect of input ${number}, which belongs to key ${keys[input.key]}`
  }
}
