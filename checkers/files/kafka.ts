/**
 * Judges the histories of Jepsen's and Maelstrom's kafka workloads with the rules of the checker log. Their polls do not
 * say which offsets they cover, so that is derived from where the same consumer had stopped.
 */
import type { Value } from 'porcupine-ts'
import { logChecker, odditiesOf } from '../log/log.ts'
import { isNatural, type LogHistory, type Poll, type Send } from '../log/log-history.ts'
import { type LogTable, logTable } from '../log/log-table.ts'
import type { Oddity } from '../log/oddity.ts'
import {
  type FileAnomaly,
  type FileOperation,
  type FileWorkload,
  Numbering,
  notUnderstood,
  operationText,
  verdictOf,
} from './workload.ts'

const REPORTED_MAX = 3
const STEPS = 'a list of [:send key value] and [:poll {key [[offset value] ...]}]'

export const KAFKA_FILES: FileWorkload = {
  name: logChecker.name,
  promise: 'every acknowledged record stays at its offset, and consumers skip none',
  functions: ['send', 'poll', 'txn', 'assign', 'subscribe', 'crash', 'debug-topic-partitions'],
  judge(operations, budget) {
    const logs = new Logs(operations)
    if (logs.offsetsPassed > budget.steps)
      return verdictOf([], `the polls passed ${logs.offsetsPassed} offsets, and there are ${budget.steps} steps for it`)
    const judged = [...logs.byKey.values()].map((log) => ({ log, table: logTable(log) }))
    const anomalies = judged.flatMap(({ log, table }) => {
      const found = odditiesOf(log, table, log.stepsBack)
      const oddities = found.some(({ name }) => name === 'lost-write') ? found : [...found, ...neverPolled(log, table)]
      const kinds = [...Map.groupBy(oddities, ({ name }) => name).values()]
      return kinds.flatMap((kind) => kind.slice(0, REPORTED_MAX)).map((oddity) => logs.anomalyOf(log, oddity))
    })
    const polled = judged.flatMap(({ log, table }) =>
      log.sends.filter(({ outcome }) => outcome === 'ok').map(({ value }) => table.shown.has(value)),
    )
    const unread = polled.filter((isPolled) => !isPolled).length
    const doubt = unread > 0 ? `${unread} acknowledged records lie beyond everything that was polled` : logs.doubt
    return verdictOf(
      anomalies,
      doubt ?? (polled.length === 0 ? 'no record was acknowledged' : undefined),
      operations.some(({ f }) => f === 'txn') ? ['Cycles between transactions (G0, G1c) are not looked for.'] : [],
    )
  },
}

/** Finds the acknowledged records that no poll shows, although polls went beyond them. Jepsen calls them lost too. */
function neverPolled({ sends }: LogHistory, { shown, shownAt }: LogTable): readonly Oddity[] {
  const last = shownAt.get([...shownAt.keys()].reduce((most, offset) => Math.max(most, offset), -1))
  return sends.flatMap(({ value, offset, invocation }): readonly Oddity[] => {
    if (last === undefined || offset === undefined || offset > last.offset || shown.has(value)) return []
    const description = `${value} was acknowledged at offset ${offset}, and no poll shows it, though one shows offset ${last.offset}`
    return [{ name: 'lost-write', description, invocations: [invocation, last.by] }]
  })
}

type Log = LogHistory & { readonly sends: Send[]; readonly polls: Poll[]; readonly stepsBack: Oddity[] }
/** A consumer that subscribes is moved by its group at any time, so only an assigned one must continue where it was. */
type Consumer = { readonly id: number; isSubscribed: boolean; lastPolls: Map<string, Poll> }

class Logs {
  readonly byKey = new Map<string, Log>()
  offsetsPassed = 0
  doubt: string | undefined
  readonly #values = new Numbering()
  readonly #consumers = new Map<string | number, Consumer>()
  readonly #operations: readonly FileOperation[]
  /** The number of operations that began by the time each one ended, minus one. It orders an end among the calls. */
  readonly #ends: Map<FileOperation, number>

  constructor(operations: readonly FileOperation[]) {
    this.#operations = operations
    let begun = 0
    const answered = operations.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.end - b.end)
    this.#ends = new Map(
      answered.map((each) => {
        while ((operations[begun]?.call ?? Number.POSITIVE_INFINITY) <= each.end) begun++
        return [each, begun - 0.5]
      }),
    )
    for (const [nth, operation] of operations.entries()) this.#add(operation, nth)
    for (const log of this.byKey.values()) this.#leaveOutRepeats(log)
  }

  anomalyOf(log: Log, { name, description, invocations }: Oddity): FileAnomaly {
    const operations = [...new Set(invocations)]
      .sort((a, b) => a - b)
      .map((nth) => this.#operations[nth] as FileOperation)
    return {
      name,
      sentence: `log '${log.name}': ${this.#values.restore(description)}`,
      operations: operations.map(operationText),
    }
  }

  #add(operation: FileOperation, nth: number): void {
    const { f, outcome, recorded } = operation
    const { invocation, completion, asked, answered = asked } = recorded
    const consumer = this.#consumers.get(invocation.process) ?? { id: nth, isSubscribed: false, lastPolls: new Map() }
    this.#consumers.set(invocation.process, consumer)
    const hasMoved = invocation.hasMoved === true || completion?.hasMoved === true
    if (hasMoved || (outcome !== 'ok' && f !== 'send')) consumer.lastPolls.clear()
    if (f === 'assign' || f === 'subscribe') {
      if (outcome !== 'fail') consumer.isSubscribed = f === 'subscribe'
      const keys = Array.isArray(asked) && f === 'assign' ? asked.map(String) : []
      consumer.lastPolls = new Map([...consumer.lastPolls].filter(([key]) => keys.includes(key)))
    }
    if (f !== 'send' && f !== 'poll' && f !== 'txn') return
    if (!Array.isArray(answered) || !answered.every(Array.isArray)) throw notUnderstood(operation, STEPS)
    for (const [kind, first, second] of answered as readonly (readonly Value[])[]) {
      if (kind === 'send' && second !== undefined) this.#send(operation, nth, consumer, String(first), second)
      else if (kind !== 'poll' || Array.isArray(first) || typeof (first ?? {}) !== 'object')
        throw notUnderstood(operation, STEPS)
      else if (outcome === 'ok')
        for (const [key, records] of Object.entries(first ?? {}))
          this.#poll(operation, nth, consumer, key, records as Value, hasMoved)
    }
  }

  #send(operation: FileOperation, invocation: number, { id }: Consumer, key: string, sent: Value): void {
    const { outcome } = operation
    const [offset, value] = Array.isArray(sent) && sent.length === 2 ? sent : [null, sent]
    if (offset !== null && !isNatural(offset)) throw notUnderstood(operation, STEPS)
    this.#log(key).sends.push({
      value: this.#values.of(value),
      invocation,
      process: id,
      outcome,
      acknowledged: this.#ends.get(operation),
      offset: outcome === 'ok' ? (offset ?? undefined) : undefined,
    })
  }

  #poll(
    operation: FileOperation,
    invocation: number,
    consumer: Consumer,
    key: string,
    records: Value,
    hasMoved: boolean,
  ): void {
    if (
      !Array.isArray(records) ||
      !records.every((each) => Array.isArray(each) && each.length === 2 && isNatural(each[0]))
    )
      throw notUnderstood(operation, STEPS)
    const log = this.#log(key)
    const common = {
      invocation,
      completion: this.#ends.get(operation) as number,
      process: consumer.id,
      asked: 'next',
    } as const
    let before = consumer.isSubscribed ? undefined : consumer.lastPolls.get(key)
    // Each record becomes a poll of its own, which covers the offsets since the consumer's previous record.
    for (const [offset, value] of records as readonly (readonly [number, Value])[]) {
      if (hasMoved) before = undefined
      if (before !== undefined && offset < before.next) {
        const description = `a consumer that had polled offset ${before.next - 1} then polled offset ${offset}`
        log.stepsBack.push({ name: 'nonmonotonic-poll', description, invocations: [before.invocation, invocation] })
      }
      const from = Math.min(before?.next ?? offset, offset)
      before = { ...common, from, next: offset + 1, records: [offset, this.#values.of(value)] }
      log.polls.push(before)
      this.offsetsPassed += offset + 1 - from
      if (!hasMoved) consumer.lastPolls.set(key, before)
    }
  }

  /** The rules take each value of a log to be sent once. Failed tries are left out, and other repeats prevent a verdict. */
  #leaveOutRepeats(log: Log): void {
    const possible = log.sends.filter(({ outcome }) => outcome !== 'fail')
    const values = new Set(possible.map(({ value }) => value))
    const sends = log.sends.filter(({ outcome, value }) => outcome !== 'fail' || !values.has(value))
    const isRepeated = values.size < possible.length
    if (isRepeated)
      this.doubt = `a value was sent to log '${log.name}' more than once, so its records cannot be told apart`
    this.byKey.set(log.name as string, isRepeated ? { ...log, sends: [], polls: [] } : { ...log, sends })
  }

  #log(name: string): Log {
    const log = this.byKey.get(name) ?? { name, sends: [], polls: [], failedSeeks: [], stepsBack: [] }
    this.byKey.set(name, log)
    return log
  }
}
