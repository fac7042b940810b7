/** Checks `--max-outage`. It counts only time in which service was definitely down although clients could reach a connected majority. */
import type { Checker } from '../../harness/contracts/checker.ts'
import { formatDurationMs } from '../../harness/core/duration.ts'
import { findOutages } from '../../harness/core/outages/find-outages.ts'
import { boundsText, LONG_OUTAGE, type Outage, requestText } from '../../harness/core/outages/outage.ts'
import { isSuccess, serviceAsked } from '../../harness/core/outages/requests.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { unknown } from '../../harness/core/verdict.ts'
import { recheckOutages } from './recheck.ts'

const NAME = 'availability'
const MOST_ANOMALIES = 10
/** If ordeal's own process stalls for this many ns, sessions and connections may expire, so ordeal may have caused the next outage. */
const HARMFUL_PAUSE_NS = 1e9
const IN_DOUBT =
  'an outage exceeded the limit while the servers lacked only a port or a service without clients, and ordeal cannot tell whether they need it. ' +
  'Cut whole links, or give that service `x-ordeal: { needed: true }` or `false` in the compose file. If it is already running and needed, add it to --port'
const SILENT_CLIENTS =
  'an outage exceeded the limit, but its clients may still have been starting. ' +
  'Make the client start faster and answer by its deadline, or raise --max-outage'

const [SERVED, REFUSED] = [{ f: 'write' }, { f: 'write', type: 'fail', afterMs: 600 }] as const

export const availability: Checker = {
  name: NAME,
  summary: 'with --max-outage: no outage beside a connected majority is longer than the limit',
  anomalies: {
    'long-outage': {
      meaning: 'no write or no read succeeded for longer than the limit, although a connected majority was reachable',
      samples: [
        {
          invalid: [SERVED, REFUSED, REFUSED, REFUSED, SERVED],
          valid: [SERVED, REFUSED, REFUSED, SERVED, REFUSED],
          facts: { maxOutageMs: 1000, conditions: { majorities: [{ timeNs: 0, nodes: ['n1'] }], pauses: [] } },
        },
      ],
    },
  },
  applies: ({ maxOutageMs }) => maxOutageMs !== undefined || 'the run has no --max-outage',
  check(history, { maxOutageMs = Infinity, conditions }) {
    if (conditions === undefined) return unknown(NAME, 'the run did not record when a connected majority was reachable')
    const { startingUntilNs } = conditions
    const outages = findOutages(history, conditions, startingUntilNs).filter(({ node }) => node === undefined)
    const isLong = ({ node, majorityNs = 0 }: Outage) => node === undefined && majorityNs > maxOutageMs * 1e6
    const long = outages.filter(isLong)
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
      .map((outage) => anomalyOf(outage, maxOutageMs))
    const longestMs = Math.floor(outages.reduce((most, { majorityNs = 0 }) => Math.max(most, majorityNs), 0) / 1e6)
    const result = { checker: NAME, anomalies, stats: { limitMs: maxOutageMs, longestMs } }
    if (anomalies.length > 0) return { ...result, verdict: 'invalid' }
    if (long.length > 0)
      return unknown(
        NAME,
        'an outage exceeded the limit, but a pause of ordeal’s own process may have caused it. Run it again on a less busy machine',
      )
    const majorities = conditions.majorities.map(({ timeNs, nodes, possibly }) => ({
      timeNs,
      nodes: possibly ?? nodes,
    }))
    if (findOutages(history, { ...conditions, majorities }, startingUntilNs).some(isLong))
      return unknown(NAME, IN_DOUBT)
    // A client that starts slowly looks the same as a store that hangs.
    if (findOutages(history, { ...conditions, majorities }).some(isLong)) return unknown(NAME, SILENT_CLIENTS)
    const hasServed = history.columns.type.some((_, index) => isSuccess(history, index) && serviceAsked(history, index))
    return hasServed ? { ...result, verdict: 'valid' } : unknown(NAME, 'no write and no read succeeded')
  },
  twin: recheckOutages,
}

function anomalyOf(outage: Outage, limitMs: number): KnownAnomaly {
  const { fromNs, majorityNs = 0, requests, ops, key } = outage
  const sentence =
    `From ${(fromNs / 1e9).toFixed(1)} s, no ${requestText(outage)} succeeded for ${boundsText(outage)}, although clients sent ${requests}. ` +
    `A connected majority was reachable for at least ${Math.floor(majorityNs / 1e6) / 1e3} s of that, and the limit is ${formatDurationMs(limitMs)}.`
  return { name: LONG_OUTAGE, sentence, ops, ...(key !== undefined && { key }) }
}
