/**
 * Draws the witness of an isolation anomaly: each transaction with its statements and times, and the dependency cycle
 * between them.
 */

import type { History } from '../../harness/core/history/history.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import type { Statement } from '../../harness/core/isolation.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly, CycleEdge } from '../../harness/core/verdict.ts'
import { counted, seconds } from '../format.ts'
import {
  anomalyText,
  type DrawnTransaction,
  type DrawnWitness,
  levelText,
  statementText,
} from '../isolation-sentences.ts'
import { decimalsFor, type OperationView, operationsOf } from '../operation-view.ts'
import { clipped } from '../visible.ts'
import { card, note } from './blocks.ts'
import { type Content, constantMarkup, html, lines, type Markup } from './markup.ts'

/**
 * A cycle of more transactions than this is drawn in two rows. If two rows are not enough either, it runs down the
 * page.
 */
const MOST_IN_A_ROW = 4
const MOST_OUTSIDE_CYCLE = 8
const MOST_STATEMENTS = 32
const OUTCOMES = { ok: 'committed', fail: 'aborted', info: 'outcome unknown' } as const

/** Returns undefined if the anomaly is not about transactions. */
export function transactionsPicture(history: History, { ops, isolation, key }: Anomaly): Markup | undefined {
  if (isolation === undefined && (key === undefined || !history.columns.functions.includes(TRANSACTION)))
    return undefined
  const { operations } = operationsOf(history, ops)
  if (isolation === undefined && operations[0]?.f !== TRANSACTION) return undefined
  const decimals = decimalsFor(operations)
  const transactions = operations.map((operation) => transactionOf(history, operation, decimals))
  return witnessFigure(isolation ?? { cycle: [], isMinimal: true, keys: [Number(key)] }, transactions, 'in record.json')
}

function transactionOf(history: History, operation: OperationView, decimals: number): DrawnTransaction {
  const { index, process, node, startNs, endNs, outcome } = operation
  const { value, pair } = history.columns
  const recorded = value[outcome === 'ok' ? (pair[index] as number) : index]
  const statements = (Array.isArray(recorded) ? recorded.filter(Array.isArray) : []) as unknown as readonly Statement[]
  const facts = [
    `process ${process}${node === undefined ? '' : ` on ${clipped(node, 40)}`}`,
    `${seconds(startNs, decimals)} to ${endNs === undefined ? 'the end' : seconds(endNs, decimals)}`,
  ]
  return { index, name: `T${index}`, outcome, facts, statements }
}

/** `elsewhere` says where the reader finds the transactions that do not fit. */
export function witnessFigure(witness: DrawnWitness, all: readonly DrawnTransaction[], elsewhere: string): Markup {
  const { cycle, isMinimal } = witness
  const boxes = (some: readonly DrawnTransaction[]) => some.map((transaction) => box(transaction, witness))
  const boxOf = (txn: number) => boxes(all.filter(({ index }) => index === txn))
  const nameOf = (txn: number) => all.find(({ index }) => index === txn)?.name ?? `T${txn}`
  const others = all.filter(({ index }) => !cycle.some(({ from }) => from === index))
  const hidden = others.length - MOST_OUTSIDE_CYCLE
  const content = lines(
    cyclePicture(cycle, boxOf, (edge) => edgeLabel(edge, nameOf)),
    cycle.length > 0 &&
      others.length > 0 &&
      note('The proof also needs these transactions. They wrote what was read, or show the order of the writes.'),
    !isMinimal && note('The search ended near these transactions. The proof may need others too.'),
    html`<div class="outside">${boxes(others.slice(0, MOST_OUTSIDE_CYCLE))}</div>`,
  )
  const more = hidden > 0 && note(`And ${counted(hidden, 'more transaction')} ${elsewhere}.`)
  return html`<figure class="transactions">${content}${more}</figure>`
}

/**
 * Draws the cycle, clockwise if it takes two rows. The markup stays in the order of the cycle, for narrow screens and
 * screen readers.
 */
function cyclePicture(
  cycle: readonly CycleEdge[],
  boxOf: (txn: number) => Content,
  labelOf: (edge: CycleEdge) => Content,
): Content {
  if (cycle.length === 0) return undefined
  const row = (edges: readonly CycleEdge[], lastArrow: 'turn' | 'back') => {
    const steps = edges.map(
      (edge, at) => html`${boxOf(edge.from)}${at < edges.length - 1 && html`<p class="edge">${labelOf(edge)}</p>`}`,
    )
    return html`<div class="chain">${steps}</div><p class="${lastArrow}">${labelOf(edges.at(-1) as CycleEdge)}</p>`
  }
  if (cycle.length <= MOST_IN_A_ROW) return html`<div class="cycle in-a-row">${row(cycle, 'back')}</div>`
  const half = Math.ceil(cycle.length / 2)
  const rows = [row(cycle.slice(0, half), 'turn'), row(cycle.slice(half), 'back')]
  return html`<div class="cycle${half <= MOST_IN_A_ROW && ' in-two-rows'}">${rows}</div>`
}

/**
 * Shows the anomalies that the checked isolation level allows. They demonstrate that the test could have caught them at
 * a stricter level.
 */
export function allowedAnomalies({ results }: RunRecord, history: History): Content {
  const allowed = results.flatMap((result) => result.allowed ?? []).filter(({ isolation }) => isolation !== undefined)
  if (allowed.length === 0) return undefined
  const articles = allowed.map((anomaly) => {
    const title = `${clipped(anomalyText(anomaly), 80)}: it would break ${levelText(anomaly.isolation?.breaks ?? '')}`
    const body = [html`<p>${clipped(anomaly.sentence, 1_000)}</p>`, transactionsPicture(history, anomaly)]
    return html`<article class="finding"><h3>${title}</h3>${body}</article>`
  })
  return card('allowed', 'Allowed at this isolation level', articles)
}

function edgeLabel(edge: CycleEdge, nameOf: (txn: number) => string): Markup {
  const { kind, isAssumed } = edge
  const [from, to, key] = [nameOf(edge.from), nameOf(edge.to), clipped(String(edge.key ?? ''), 60)]
  const reason = {
    ww: `${to} wrote the newer version of key ${key} (ww)`,
    wr: `${to} saw ${from}’s write to key ${key} (wr)`,
    rw: `${from} missed ${to}’s write to key ${key} (rw)`,
    session: `${from} ran earlier in the same session`,
    'real-time': `${from} ended before ${to} began`,
  }[kind]
  return html`<b>${from} before ${to}:</b> ${isAssumed === true ? 'assume that ' : ''}${reason}`
}

function box({ index, name, outcome, facts, statements }: DrawnTransaction, { cycle, keys }: DrawnWitness): Markup {
  const isInCycle = cycle.some(({ from }) => from === index)
  const isMarked = (statement: Statement, at: number) =>
    isInCycle ? cycle.some((edge) => concerns(edge, index, statement, at)) : keys.includes(statement[1])
  const rows = statements.slice(0, MOST_STATEMENTS).map((statement, at) => {
    const text = clipped(statementText(statement, outcome === 'ok'), 120)
    return html`<li>${isMarked(statement, at) ? html`<mark>${text}</mark>` : text}</li>`
  })
  const hidden = statements.length - rows.length
  const parts = [
    html`<p><b>${name}</b> ${OUTCOMES[outcome]}</p>`,
    facts.map(note),
    html`<ol class="mono">${rows}${hidden > 0 && html`<li>${counted(hidden, 'more statement')}</li>`}</ol>`,
  ]
  return html`<div class="transaction">${parts}</div>`
}

function concerns({ from, to, kind, key, read }: CycleEdge, txn: number, statement: Statement, at: number): boolean {
  if (txn !== from && txn !== to) return false
  const isReader = kind === (txn === from ? 'rw' : 'wr')
  return isReader ? at === read : statement[0] !== 'r' && statement[1] === key
}

export const TRANSACTION_STYLE: Markup = constantMarkup(`
.transactions { margin: 14px 0; --arrow: var(--witness); --marked: var(--witness-wash); }
#allowed .transactions { --arrow: var(--soft); --marked: var(--grid); }
.transaction { border: 1px solid var(--soft); border-radius: 8px; padding: 6px 10px; line-height: 1.35;\
 break-inside: avoid; }
.transaction ol { margin: 4px 0 0; padding: 0; list-style: none; }
.transaction li { padding: 1px 0; }
.transaction mark { background: var(--marked); color: inherit; font-weight: 700; }
.transactions .outside { display: flex; flex-wrap: wrap; gap: 10px; margin-top: 6px; }
.cycle { max-width: 520px; margin-bottom: 8px; }
.cycle :is(.edge, .turn, .back) { position: relative; font-size: 13px; line-height: 1.35; margin-left: 24px;\
 padding: 10px 12px; border: 0 solid var(--arrow); border-left-width: 2px; }
.cycle :is(.edge, .turn, .back)::after { content: ""; position: absolute; left: -8px; bottom: -8px;\
 border: 7px solid transparent; border-top: 10px solid var(--arrow); }
@media screen and (min-width: 1000px) {
  .cycle.in-a-row { max-width: 100%; width: fit-content; }
  :is(.in-a-row, .in-two-rows) .chain { display: flex; }
  :is(.in-a-row, .in-two-rows) .edge { flex: 0 1000000 auto; width: 190px; min-width: 104px; align-self: flex-start;\
 margin: 20px 0 0; padding: 6px 8px; text-align: center; border-width: 2px 0 0; }
  :is(.in-a-row, .in-two-rows) .edge::after { inset: -8px -8px auto auto; border: 7px solid transparent;\
 border-left: 10px solid var(--arrow); }
  .in-a-row .back { contain: inline-size; margin: 0 60px; padding: 10px 12px 4px; text-align: center;\
 border-width: 0 2px 2px; border-radius: 0 0 10px 10px; }
  :is(.in-a-row, .in-two-rows) .back::after { inset: -8px auto auto -8px; border: 7px solid transparent;\
 border-bottom: 10px solid var(--arrow); }
  .cycle.in-two-rows { max-width: 100%; display: grid; grid-template-columns: 1fr 1fr; }
  .in-two-rows .chain { grid-column: 1 / -1; }
  .in-two-rows .edge { flex-grow: 1; }
  .in-two-rows .back { grid-area: 2 / 1; }
  .in-two-rows .turn { grid-area: 2 / 2; margin: 0 24px 0 0; text-align: right; border-width: 0 2px 0 0; }
  .in-two-rows .turn::after { left: auto; right: -8px; }
  .in-two-rows .turn + .chain { flex-direction: row-reverse; }
  .in-two-rows .turn + .chain .edge::after { inset: -8px auto auto -8px; transform: scaleX(-1); }
}
`)
