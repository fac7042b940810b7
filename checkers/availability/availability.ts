/** Checks `--max-outage`. A run is invalid if an outage's lower bound exceeds the limit, and valid only if no upper bound does. */
import type { Checker } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { formatDurationMs } from '../../harness/core/duration.ts'
import { findOutages } from '../../harness/core/outages/find-outages.ts'
import {
  boundsText,
  type Conditions,
  isProbed,
  LONG_OUTAGE,
  majorityText,
  type Outage,
  overlapNs,
  requestText,
} from '../../harness/core/outages/outage.ts'
import { isSuccess, outageKindAsked } from '../../harness/core/outages/requests.ts'
import { isProbe } from '../../harness/core/probes.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { concluded, undecided } from '../../harness/core/verdict.ts'
import { hiddenByProbes, restsOnFailingProbes } from './misleading-probes.ts'
import { recheckOutages } from './recheck.ts'
import { type DoubtfulPeriod, longestDoubt } from './upper-bounds.ts'

const NAME = 'availability'
const MOST_ANOMALIES = 10
/** If ordeal's own process stalls for this many ns, sessions and connections may expire, so ordeal may have caused the next outage. */
const HARMFUL_PAUSE_NS = 1e9
const IN_DOUBT = because(
  'outage-undecided',
  'an outage exceeded the limit while the servers lacked only a port or a service without clients, and ordeal cannot tell whether they need it',
  'Cut whole links, or give that service `x-ordeal: { needed: true }` or `false` in the compose file. If it is already running and needed, add it to --port',
)
const SILENT_CLIENTS = because(
  'outage-undecided',
  'clients went unserved for longer than the limit, but they may still have been starting',
  'Make the client start faster and answer by its deadline, or raise --max-outage',
)
const FAILING_PROBES = because(
  'outage-undecided',
  'only probes went unserved for longer than the limit, and none of their kind ever succeeded, so the client may be unable to send them',
  'Their errors are in the history, from process 1000000000 on. The client must accept any key and large values, and run in several instances',
)

const [SERVED, REFUSED] = [{ f: 'write' }, { f: 'write', type: 'fail', afterMs: 600 }] as const

export const availability: Checker = {
  name: NAME,
  summary: 'with --max-outage: no outage lasts longer than the limit while a majority of the nodes is connected',
  anomalies: {
    'long-outage': {
      meaning: 'no write or no read succeeded for longer than the limit, although a connected majority was reachable',
      samples: [
        {
          invalid: [SERVED, REFUSED, REFUSED, REFUSED, SERVED],
          valid: [SERVED, REFUSED, SERVED, REFUSED, SERVED],
          facts: { maxOutageMs: 1000, conditions: { majorities: [{ timeNs: 0, nodes: ['n1'] }], pauses: [] } },
        },
      ],
    },
  },
  applies: ({ maxOutageMs }) => maxOutageMs !== undefined || 'the run has no --max-outage',
  check(history, { maxOutageMs = Infinity, conditions }) {
    if (conditions === undefined)
      return undecided(
        NAME,
        because('missing-evidence', 'the run did not record when a connected majority was reachable'),
      )
    const { startingUntilNs } = conditions
    const outages = findOutages(history, conditions, startingUntilNs).filter(isOfStore)
    const isLong = (outage: Outage) => isOfStore(outage) && (outage.majorityNs ?? 0) > maxOutageMs * 1e6
    const hasProbes = history.columns.process.some(isProbe)
    const own = hasProbes ? findOutages(history, conditions, startingUntilNs, isProbe).filter(isOfStore) : []
    const comparison = { history, conditions, own, limitNs: maxOutageMs * 1e6 }
    const long = outages.filter((each) => isLong(each) && !(hasProbes && restsOnFailingProbes(each, comparison)))
    const pauses = conditions.pauses.filter(({ fromNs, toNs }) => toNs - fromNs >= HARMFUL_PAUSE_NS)
    // A pause of ordeal's own process does not excuse an outage if the limit was exceeded before the pause.
    const isProven = ({ fromNs, toNs, majorityNs = 0 }: Outage) =>
      pauses.every(
        (pause) =>
          pause.toNs + HARMFUL_PAUSE_NS < fromNs ||
          majorityNs - (toNs - pause.toNs) > maxOutageMs * 1e6 ||
          pause.fromNs >= toNs,
      )
    const anomalies = long
      .filter(isProven)
      .slice(0, MOST_ANOMALIES)
      .map((outage) => anomalyOf(outage, maxOutageMs, conditions))
    const longestMs = Math.floor(outages.reduce((most, { majorityNs = 0 }) => Math.max(most, majorityNs), 0) / 1e6)
    const result = { checker: NAME, anomalies, stats: { limitMs: maxOutageMs, longestMs } }
    if (anomalies.length > 0) return { ...result, verdict: 'invalid' }
    if (long.length > 0)
      return undecided(
        NAME,
        because('busy-machine', 'an outage exceeded the limit, but a pause of ordeal’s own process may have caused it'),
      )
    if (outages.some(isLong)) return undecided(NAME, FAILING_PROBES)
    const hidden = hiddenByProbes(comparison)
    if (hidden !== undefined) return undecided(NAME, hiddenOutage(hidden))
    const majorities = conditions.majorities.map(({ timeNs, nodes, possibly }) => ({
      timeNs,
      nodes: possibly ?? nodes,
    }))
    if (findOutages(history, { ...conditions, majorities }, startingUntilNs).some(isLong))
      return undecided(NAME, IN_DOUBT)
    // A client that starts slowly looks the same as a store that hangs.
    if (findOutages(history, { ...conditions, majorities }).some(isLong)) return undecided(NAME, SILENT_CLIENTS)
    const doubt = longestDoubt(history, { ...conditions, majorities })
    if (doubt !== undefined && doubt.countedNs > maxOutageMs * 1e6)
      return { ...result, ...concluded([], undecidedLimit(doubt, maxOutageMs, conditions)) }
    const hasServed = history.columns.type.some(
      (_, index) => isSuccess(history, index) && outageKindAsked(history, index, conditions.rules),
    )
    return hasServed
      ? { ...result, verdict: 'valid' }
      : undecided(NAME, because('no-success', 'no write and no read succeeded'))
  },
  twin: recheckOutages,
}

function isOfStore({ node, isSetUp }: Outage): boolean {
  return node === undefined && !isSetUp
}

function hiddenOutage(outage: Outage): Doubt {
  return because(
    'outage-undecided',
    `from ${(outage.fromNs / 1e9).toFixed(1)} s, the workload’s ${requestText(outage, 's')} went unserved for ${boundsText(outage)}, ` +
      'although probes succeeded',
    'Its keys or its clients may have been stuck, so look at their errors in the report',
  )
}

function undecidedLimit(doubt: DoubtfulPeriod, limitMs: number, conditions: Conditions): Doubt {
  const length = boundsText({ leastNs: 0, ...(doubt.countedNs < Infinity && { mostNs: doubt.countedNs }) })
  return because(
    'outage-undecided',
    `the limit of ${formatDurationMs(limitMs)} is undecided: from ${(doubt.fromNs / 1e9).toFixed(1)} s, ${requestText(doubt, 's')} may have been ` +
      `unavailable for ${length}`,
    adviceOn(doubt, conditions),
  )
}

function adviceOn(doubt: DoubtfulPeriod, conditions: Conditions): string {
  if (conditions.pauses.some((pause) => overlapNs(pause, doubt) > 0))
    return 'Ordeal’s own process stood still meanwhile, so run it again on a less busy machine'
  if (doubt.countedNs === Infinity) return 'The run ended before any of them succeeded again'
  if (doubt.isSetUp)
    return 'The workload may still have been setting up its topics, queues or sessions. Raise --max-outage'
  if (!isProbed(doubt, conditions))
    return (
      'The run has no probes for these requests, so they show an outage only to within the deadline. ' +
      'Shorten --deadline, or raise --concurrency or --max-outage'
    )
  if ((conditions.clientStartNs ?? 0) > doubt.countedNs / 10)
    return 'A client’s start may hide a part of that time, so make the client start faster, or raise --max-outage'
  return 'Choose a limit that is further from this length'
}

function anomalyOf(outage: Outage, limitMs: number, conditions: Conditions): KnownAnomaly {
  const { fromNs, majorityNs = 0, requests, ops, key } = outage
  const sentence =
    `From ${(fromNs / 1e9).toFixed(1)} s, no ${requestText(outage)} succeeded for ${boundsText(outage)}, ` +
    `although clients sent ${requests} request${requests === 1 ? '' : 's'}. ` +
    `${majorityText(conditions, outage).replace(/^./, (first) => first.toUpperCase())} for at least ${Math.floor(majorityNs / 1e6) / 1e3} s of that, ` +
    `and the limit is ${formatDurationMs(limitMs)}.`
  return { name: LONG_OUTAGE, sentence, ops, ...(key !== undefined && { key }) }
}
