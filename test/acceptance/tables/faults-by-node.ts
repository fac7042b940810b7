/** Builds the table of each fault at each etcd node from the results of `faults-by-node` and `link-faults-by-node`. */

import { markdownTableLines } from '../../../reports/text/table.ts'
import { sum } from '../../bench/numbers.ts'

const CASES = ['faults-by-node', 'link-faults-by-node']

/** `lines` holds stored results of any suites. A case without a result contributes no rows. */
export function faultTable(lines) {
  const results = CASES.flatMap((name) => lines.filter((line) => line.case === name))
  const rows = results.flatMap((line) => line.rows ?? [])
  if (rows.length === 0) return `Not measured yet: \`npm run acceptance ${CASES.join(' ')}\`.`
  const from = results.map((line) => `\`${line.case}\` with ordeal ${line.ordeal}`).join('; ')
  const head = ['fault', 'node', 'mechanism', 'measured', 'healed in', 'all answer after', 'in force']
  const cells = rows.map((row) => [
    row.fault,
    row.node === row.leader ? `${row.node}, leads` : row.node,
    row.mechanism,
    effectOf(row),
    `${row.healMs} ms`,
    `${row.answersAfterMs} ms`,
    row.holds ? 'yes' : '**no**',
  ])
  return [`From ${from}.`, '', ...markdownTableLines(head, cells)].join('\n')
}

/** Describes a fault's measurement as text with units. */
export function effectOf({ node, measured }) {
  if (Array.isArray(measured)) return linksEffect(measured)
  const own = measured[node]
  if (typeof own === 'string') return own
  if (Array.isArray(own)) return own.map(({ offsetMs }) => `its process reads ${seconds(offsetMs)}`).join(', ')
  if (own?.allowedPercent !== undefined)
    return `${own.allowedPercent} % allowed, ${own.usedPercent} % used, throttled in ${own.throttledPeriods} periods`
  if (own?.newConnection !== undefined) {
    const { newConnection, oldConnection, packetsMet } = own
    return `new connections: ${newConnection}; the old one: ${oldConnection}; ${packetsMet} packets met`
  }
  if (measured.cut !== undefined)
    return `of the directed links between nodes ${measured.cut} cut, ${measured.open} open`
  return JSON.stringify(measured)
}

/** Summarises the measurements of all affected links as ranges and totals. */
function linksEffect(links) {
  const total = (what) => sum(links.map((link) => link[what] ?? 0))
  if (links.every(({ clogged }) => clogged)) return `none of ${total('sent')} datagrams came through`
  if (links.every(({ bitsPerSecond }) => bitsPerSecond !== undefined)) {
    const rates = links.map(({ bitsPerSecond }) => bitsPerSecond / 1e6)
    return `${span(rates, 2)} Mbit/s`
  }
  const percent = (what, of) => (100 * total(what)) / total(of)
  const medians = links.flatMap(({ medianUs }) => (medianUs === undefined ? [] : [medianUs / 1_000]))
  const delay = medians.length === 0 ? [] : [`median delay ${span(medians, 1)} ms`]
  const varied = links.flatMap(({ minUs, maxUs }) => (minUs === undefined ? [] : [(maxUs - minUs) / 1_000]))
  const jitter = varied.length === 0 ? [] : [`varying by ${span(varied, 1)} ms`]
  const lost = `${percent('lost', 'sent').toFixed(1)} % lost`
  const rest = [`${total('duplicates')} duplicated`, `${total('overtaken')} overtaken`]
  return [...delay, ...jitter, lost, ...rest, `of ${total('sent')}`].join(', ')
}

function seconds(ms) {
  return `${ms < 0 ? '-' : '+'}${(Math.abs(ms) / 1_000).toFixed(3)} s`
}

function span(values, digits) {
  const [least, most] = [Math.min(...values).toFixed(digits), Math.max(...values).toFixed(digits)]
  return least === most ? least : `${least} to ${most}`
}
