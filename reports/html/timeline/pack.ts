/**
 * Packs everything that the timeline shows about single operations: the operations in columns that compress well, the
 * orders that the checker found, the witnesses and the nodes' log lines. browser/operations.ts unpacks it.
 */

import { gzipSync } from 'node:zlib'
import { type KeyOrder, ordersOf } from '../../../checkers/linearizability/orders.ts'
import { type History, NO_PAIR } from '../../../harness/core/history/history.ts'
import type { Json } from '../../../harness/core/json.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import type { Anomaly, DamagedOperations } from '../../../harness/core/verdict.ts'
import { clientOf, type Windows, windowsOf } from '../../../harness/core/windows.ts'
import type { DamageLabel, NamedDamage } from '../../damage.ts'
import { findingsOf } from '../../findings.ts'
import { value } from '../../format.ts'
import type { RunLog } from '../../log-window.ts'
import { isInvocation, type OperationView, operationsOf, operationView } from '../../operation-view.ts'
import { clipped, visibleLine } from '../../visible.ts'
import { axisTime } from '../charts/times.ts'
import { roleText } from '../inside/role-bars.ts'
import { plainWords } from '../plain-words.ts'
import { MOST_WITNESS_OPERATIONS } from '../witness-window.ts'

const MOST_OPERATIONS = 120_000
/** This limit keeps a page below 4 MB. */
const MOST_BYTES = 2_200_000
const MOST_WITNESSES = 60
/** So many damaged messages are drawn even if they are not the first of their windows. */
const MOST_EXTRA_LANES = 200
const MOST_STATES = 20_000
const MOST_EVENTS = 4000
const MOST_KEYS_OF_ONE = 16
const VALUE_LENGTH = 120

/** Each column has one entry for each operation, in order of invocation. A row is a position in the columns. */
export type TimelineRows = {
  /** The time from the previous row's invocation to this row's invocation. */
  readonly gapUs: readonly number[]
  /** The duration of each operation, or null if the operation never completed. */
  readonly tookUs: readonly (number | null)[]
  /** The process of each operation. A history file may use any name, or none, which is stored as ''. */
  readonly process: readonly (number | string)[]
  /** If set, `process` has the user's names for the callers, each of which may have several calls under way. */
  readonly hasCallers?: true
  readonly node: readonly string[]
  /** The keys that each operation touches. A transaction may have several. */
  readonly keys: readonly (readonly string[])[]
  readonly outcome: readonly string[]
  /** The rows of the operations that a checker names as lost, duplicated or stale. */
  readonly damaged?: DamagedOperations
  readonly asked: readonly string[]
  readonly result: readonly string[]
  readonly orders: readonly {
    /** The rows of the operations in linearization order, delta-encoded. */
    readonly steps: readonly number[]
    /** The model's state after each operation of the linearization. The list is empty if the page had no room for it. */
    readonly states: readonly string[]
    readonly failed?: { readonly row: number; readonly state: string }
  }[]
  readonly witnesses: readonly { readonly rows: readonly number[]; readonly key?: string; readonly sentence: string }[]
  readonly lines: RunLog['lines']
  /** For a history file, the line number of each event. Each event takes one microsecond of the axis. */
  readonly events?: readonly string[]
}

export type PackedTimeline = {
  /** The `TimelineRows`, serialized as JSON, gzipped and encoded in base64. */
  readonly packed: string
  readonly held: number
  readonly total: number
  /** The anomalies that the timeline can highlight, in the same order as in the packed data. */
  readonly anomalies: readonly Pick<Anomaly, 'name' | 'key' | 'ops'>[]
  readonly damages: readonly DamageLabel[]
  readonly hasOrder: boolean
  readonly hasWindows?: boolean
  /** The source of the lines: the logs of real nodes, whole or in part, or what simulated nodes did. */
  readonly lines: 'logs' | 'part of the logs' | 'events' | 'none'
}

export function packTimeline(
  record: RunRecord,
  history: History,
  runLog?: RunLog,
  damages: readonly NamedDamage[] = [],
): PackedTimeline {
  const witnessed = witnessesOf(record, history)
  const windows = windowsOf(record.scenario)
  const ranked = rankedOperations(history, witnessed, damages, windows)
  const keys = ranked.map((index) => history.columns.keys[history.columns.key[index] as number])
  const orders = ordersOf(history, record.results, keys)
  const lines = (runLog?.lines ?? eventsOf(record)).map((line) => ({ ...line, node: shortName(line.node) }))
  const { packed, held } = packFitting(ranked.length, (most) => {
    const invocations = ranked.slice(0, most).sort((a, b) => a - b)
    const rowOf = new Map(invocations.map((index, row) => [index, row]))
    const witnesses = witnessed.map(({ anomaly, invocations: own }) => witnessRow(anomaly, own, rowOf))
    const rowsOf = (damage: NamedDamage) => damage.invocations.flatMap((index) => rowOf.get(index) ?? [])
    const damaged = Object.fromEntries(damages.map((damage) => [damage.kind, rowsOf(damage)]))
    return { ...columnsOf(record, history, invocations), damaged, orders: orderRows(orders, rowOf), witnesses, lines }
  })
  const source = runLog === undefined ? 'events' : runLog.isWhole ? 'logs' : 'part of the logs'
  return {
    packed,
    held,
    total: history.operations().reduce((count) => count + 1, 0),
    anomalies: witnessed.map(({ anomaly }) => anomaly),
    damages,
    hasWindows: windows !== undefined,
    hasOrder: orders.length > 0,
    lines: lines.length === 0 ? 'none' : source,
  }
}

/** Compresses as many of `total` operations as fit the page's size limit. It calls `rowsOf` with smaller counts until the result fits. */
export function packFitting(total: number, rowsOf: (most: number) => TimelineRows) {
  const pack = (most: number) => gzipSync(JSON.stringify(rowsOf(most))).toString('base64')
  let held = Math.min(total, MOST_OPERATIONS)
  let packed = pack(held)
  while (packed.length > MOST_BYTES && held > 0) {
    held = Math.floor((held * 0.9 * MOST_BYTES) / packed.length)
    packed = pack(held)
  }
  return { packed, held }
}

export function witnessRow(
  { key, sentence }: { readonly key?: string | undefined; readonly sentence: string },
  invocations: readonly number[],
  rowOf: ReadonlyMap<number, number>,
): TimelineRows['witnesses'][number] {
  return {
    rows: invocations.flatMap((index) => rowOf.get(index) ?? []),
    ...(key === undefined ? {} : { key: shortName(key) }),
    sentence: clipped(visibleLine(sentence), 600),
  }
}

type Witnessed = { readonly anomaly: Anomaly; readonly invocations: readonly number[] }

/** Returns the anomalies that have operations in this history, with each finding's main anomaly first. */
function witnessesOf(record: RunRecord, history: History): readonly Witnessed[] {
  const findings = findingsOf(record)
  const rest = findings.flatMap(({ elsewhere, consequences, inside }) => [...elsewhere, ...consequences, ...inside])
  return [...findings.map(({ lead }) => lead), ...rest]
    .slice(0, MOST_WITNESSES)
    .map(({ anomaly }) => ({
      anomaly,
      invocations: operationsOf(history, anomaly.ops, MOST_WITNESS_OPERATIONS).operations.map(({ index }) => index),
    }))
    .filter(({ invocations }) => invocations.length > 0)
}

/**
 * Returns as many invocations as a page can hold, ordered by their priority: the witnesses, then the operations on the
 * first witness's key, the damaged ones, and the others. Within each group, those nearest to the end of that witness come first.
 */
function rankedOperations(
  history: History,
  witnessed: readonly Witnessed[],
  damages: readonly NamedDamage[],
  windows?: Windows,
): readonly number[] {
  const { key, keys, process } = history.columns
  const damaged = new Set(damages.flatMap(({ invocations }) => invocations))
  // A lane for each place of each window would make thousands, so the first message stands for its window.
  const hasLane = (index: number) =>
    clientOf(process[index] as number, windows) === process[index] ||
    (damaged.size <= MOST_EXTRA_LANES && damaged.has(index))
  const ofWitness = new Set(witnessed.flatMap(({ invocations }) => invocations))
  const [first] = witnessed
  const at = first?.invocations.at(-1) ?? 0
  const nearest = (belongs: (index: number) => boolean): readonly number[] => {
    const found: number[] = []
    const visit = (index: number) =>
      isInvocation(history, index) && hasLane(index) && belongs(index) && found.push(index)
    for (let step = 0; step < history.length && found.length < MOST_OPERATIONS; step++) {
      if (step <= at) visit(at - step)
      if (step > 0 && at + step < history.length) visit(at + step)
    }
    return found
  }
  const witnesses = [...ofWitness].sort((a, b) => Math.abs(a - at) - Math.abs(b - at) || a - b)
  const ofKey = first === undefined ? [] : nearest((index) => keys[key[index] as number] === first.anomaly.key)
  const ofDamage = damaged.size === 0 ? [] : nearest((index) => damaged.has(index))
  return [...new Set([...witnesses, ...ofKey, ...ofDamage, ...nearest(() => true)])].slice(0, MOST_OPERATIONS)
}

function columnsOf(record: RunRecord, history: History, invocations: readonly number[]) {
  const plain = plainWords(record, history)
  const all = invocations.map((index) => asTransaction(history, plain(operationView(history, index, VALUE_LENGTH))))
  const timeOf = axisTime(history)
  const us = (index: number | undefined) => (index === undefined ? 0 : Math.round(timeOf(index) / 1000))
  const { pair } = history.columns
  return {
    gapUs: invocations.map((index, i) => us(index) - us(invocations[i - 1])),
    tookUs: invocations.map((index) => (pair[index] === NO_PAIR ? null : us(pair[index]) - us(index))),
    process: all.map(({ caller, process }) => caller ?? process),
    ...(history.columns.caller && { hasCallers: true as const }),
    node: all.map(({ node = '' }) => shortName(node)),
    keys: all.map(({ key, index }) =>
      (key === undefined ? keysIn(statementsIn(history.columns.value[index])) : [key]).map(shortName),
    ),
    outcome: all.map(({ outcome }) => (outcome === 'info' ? 'unknown' : outcome)),
    asked: all.map(({ asked }) => asked),
    result: all.map(({ result }) => result),
  }
}

type Statement = readonly [f: string, key: string | number, value?: Json]

/** Returns the statements of a value that is a transaction: a list of [function, key, value]. */
export function statementsIn(list: Json | undefined): readonly Statement[] {
  const isStatement = (each: Json) =>
    Array.isArray(each) &&
    each.length <= 3 &&
    typeof each[0] === 'string' &&
    ['string', 'number'].includes(typeof each[1])
  return Array.isArray(list) && list.every(isStatement) ? list : []
}

export function keysIn(statements: readonly Statement[]): readonly string[] {
  return [...new Set(statements.map(([, key]) => String(key)))].slice(0, MOST_KEYS_OF_ONE)
}

/** Formats a transaction as one text with its read results inline, and names it as the anomaly reports do, such as T12. */
function asTransaction(history: History, operation: OperationView): OperationView {
  const { index, outcome } = operation
  const { value: values, pair } = history.columns
  const statements = statementsIn(values[outcome === 'ok' ? (pair[index] as number) : index])
  if (statements.length === 0 || statementsIn(values[index]).length === 0) return operation
  const asked = `T${index} ${statementsText(statements, outcome === 'ok')}`
  return { ...operation, asked, result: outcome === 'ok' ? 'ok' : operation.result }
}

export function statementsText(statements: readonly Statement[], isAnswered: boolean): string {
  const texts = statements.slice(0, MOST_KEYS_OF_ONE).map(([f, key, json = null]) => {
    if (f === 'r') return isAnswered ? `read ${key} = ${value(json, 40)}` : `read ${key}`
    if (f === 'w') return `write ${key} = ${value(json, 40)}`
    return f === 'append' ? `append ${value(json, 40)} to ${key}` : `${f} ${key} ${value(json, 40)}`
  })
  const more = statements.length > texts.length ? '; …' : ''
  return clipped(visibleLine(texts.join('; ') + more), 2 * VALUE_LENGTH)
}

/** Encodes the linearization orders. The model's states take much room, so only some keys get them, violated keys first. */
export function orderRows(
  orders: readonly Omit<KeyOrder, 'key'>[],
  rowOf: ReadonlyMap<number, number>,
): TimelineRows['orders'] {
  let room = MOST_STATES
  return orders
    .toSorted((a, b) => Number(b.failed !== undefined) - Number(a.failed !== undefined))
    .flatMap(({ invocations, states, failed }) => {
      const rows = invocations.flatMap((index) => rowOf.get(index) ?? [])
      const row = rowOf.get(failed?.invocation ?? -1)
      if (rows.length === 0 && row === undefined) return []
      const described = invocations.length <= room ? states() : []
      room -= described.length
      return {
        steps: rows.map((each, i) => each - (rows[i - 1] ?? 0)),
        states: described.filter((_, i) => rowOf.has(invocations[i] as number)).map(stateText),
        ...(failed === undefined || row === undefined ? {} : { failed: { row, state: stateText(failed.state) } }),
      }
    })
}

/** Simulated nodes keep no log, so their changes of role and the events that led to a violation take its place. */
function eventsOf({ nodeRoles, inside }: RunRecord): RunLog['lines'] {
  const roles = (nodeRoles ?? inside?.nodes ?? []).flatMap(({ node, spans }) =>
    spans.map((span) => ({ node, timeNs: span.fromNs, text: `${shortName(node)} is ${roleText(span)}` })),
  )
  const events = (inside?.events ?? [])
    .filter(({ kind, wrong }) => wrong || kind === 'log')
    .map(({ nodes, timeNs, sentence }) => ({
      node: nodes.join(', '),
      timeNs,
      text: clipped(visibleLine(sentence), 300),
    }))
  return [...events, ...roles.sort((a, b) => a.timeNs - b.timeNs)]
    .slice(0, MOST_EVENTS)
    .sort((a, b) => a.timeNs - b.timeNs)
}

function stateText(state: string): string {
  return clipped(visibleLine(state), VALUE_LENGTH)
}

export function shortName(text: string): string {
  return clipped(visibleLine(text), 60)
}
