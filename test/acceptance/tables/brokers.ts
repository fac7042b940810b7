/**
 * Builds the table that compares RabbitMQ with Kafka from their stored results. brokers/runs.ts lists the kinds of
 * results.
 */

import { markdownTableLines } from '../../../reports/text/table.ts'
import { sum } from '../../bench/numbers.ts'

const BROKERS = [
  ['rabbitmq', 'RabbitMQ'],
  ['kafka', 'Kafka'],
]
const NOT_MEASURED = 'not measured yet'

/** These lists group the anomaly names of both brokers' checkers by the row that counts them. */
const LOST = ['lost', 'lost-write']
const TWICE = ['duplicate', 'duplicated']
const MISORDERED = ['out-of-order', 'inconsistent-offsets', 'nonmonotonic-poll', 'nonmonotonic-send', 'poll-skip']
const INVENTED = ['unexpected', 'garbage-read', 'aborted-read', 'delivered-though-failed']

/** Returns the Markdown table that compares the brokers. `lines` holds the stored acceptance results by suite. */
export function brokersTable(lines) {
  const results = Object.fromEntries(BROKERS.map(([name]) => [name, lines[name] ?? []]))
  const row = (what, cell) => [what, ...BROKERS.map(([name]) => cell(results[name], name) ?? NOT_MEASURED)]
  const rows = [
    row('safe settings, under kill, pause and partition', safeSettings),
    row('**delivery**: lost, of those acknowledged', (all) => counted(all, LOST)),
    row('stored or delivered twice without a redelivery flag', (all) => counted(all, TWICE)),
    row('delivered though nobody sent it', (all) => counted(all, INVENTED)),
    row('**order**: delivered out of order', (all) => counted(all, MISORDERED)),
    row('**replay**', replay),
    row('an acknowledged message survives the crash of its leader', survives),
    row('**median time to recover** after a leader was killed', recovery),
    row('leaders\u2019 wall clocks up to 30 minutes off', wallClock),
  ]
  const losses = BROKERS.flatMap(([name, title]) =>
    results[name]
      .filter(({ shows }) => shows === 'control')
      .map(({ settings, what, caught, of, anomalies }) => [
        title,
        `\`${settings}\``,
        what,
        named(anomalies),
        `${caught} of ${of}`,
      ]),
  )
  return [
    ...markdownTableLines(['', ...BROKERS.map(([, title]) => title)], rows),
    '',
    '### How often a loss is found',
    '',
    losses.length === 0
      ? `${NOT_MEASURED}.`
      : markdownTableLines(['broker', 'setting', 'fault', 'runs with each anomaly', 'runs that found it'], losses).join(
          '\n',
        ),
    '',
    sources(results),
  ].join('\n')
}

const safeRuns = (all) => all.filter(({ shows }) => shows === 'safe')
const only = (all, kind) => all.find(({ shows }) => shows === kind)

function safeSettings(all) {
  const runs = safeRuns(all)
  if (runs.length === 0) return undefined
  const valid = runs.filter(({ verdict }) => verdict === 'valid').length
  const settings = [...new Set(runs.map((each) => `${each.workload}: \`${each.settings}\``))].join('; ')
  return `${settings}; ${valid} of ${runs.length} runs valid, ${sum(runs.map(({ leaderChanges }) => leaderChanges))} leader changes`
}

function counted(all, names) {
  const runs = safeRuns(all)
  if (runs.length === 0) return undefined
  const found = sum(runs.flatMap((run) => names.map((name) => run.found?.[name] ?? 0)))
  return `${found} of ${sum(runs.map(({ acknowledged }) => acknowledged ?? 0))}`
}

/**
 * Returns the table cell that says whether a broker can replay messages. A Kafka log can be read again from any offset,
 * whereas a RabbitMQ queue deletes a message once a consumer acknowledges it.
 */
function replay(all, broker) {
  const runs = safeRuns(all)
  if (runs.length === 0) return undefined
  if (broker === 'rabbitmq') return 'none: an acknowledged message is gone'
  const polled = sum(runs.map(({ recordsPolled }) => recordsPolled ?? 0))
  const moved = sum(runs.map(({ found }) => found?.['inconsistent-offsets'] ?? 0))
  return `${polled} records polled, many of them repeatedly; ${moved} at another offset than before`
}

function survives(all) {
  const line = only(all, 'survives')
  return line && `held ${line.held} of ${line.repeats}`
}

function recovery(all) {
  const line = only(all, 'recovery')
  return line && `${line.medianSeconds} s until ${line.until}; the slowest of ${line.kills} took ${line.maxSeconds} s`
}

function wallClock(all) {
  const lines = all.filter(({ shows }) => shows === 'wall-clock')
  if (lines.length === 0) return undefined
  const valid = lines.filter(({ verdict }) => verdict === 'valid').length
  const gaps = lines.map(({ longestGapSeconds }) => longestGapSeconds ?? 0)
  return `${valid} of ${lines.length} valid; the longest outage was ${Math.max(...gaps)} s`
}

function named(anomalies = {}) {
  return Object.entries(anomalies)
    .map(([name, runs]) => `${name} in ${runs}`)
    .join(', ')
}

function sources(results) {
  return BROKERS.every(([name]) => results[name].length === 0)
    ? `\`npm run acceptance ${BROKERS.map(([name]) => name).join(' ')}\` measures it.`
    : '[The stored results](../measured/results) have the commit and date of each figure.'
}
