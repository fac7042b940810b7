/**
 * Extracts the sends and polls of each log from a history. Their values have the shapes that
 * harness/workloads/log-schema.ts defines, and are validated again here, since a stored history may come from anywhere.
 */
import { type History, NO_NAME, valueAt } from '../../harness/core/history/history.ts'
import { isNatural, type Json } from '../../harness/core/json.ts'

export const SEND = 'send'
export const POLL = 'poll'

/** One send to a log. `invocation` is the index of its invoke op in the history. */
export type LogSend = {
  readonly value: number
  readonly invocation: number
  readonly process: number
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The index of the op that acknowledged the send, or undefined if it was not acknowledged. */
  readonly acknowledged: number | undefined
  /** The offset that the acknowledgement reported, if it reported one. */
  readonly offset: number | undefined
}

/** A poll that was answered ok. */
export type Poll = {
  readonly invocation: number
  readonly completion: number
  readonly process: number
  readonly asked: 'next' | 'beginning' | 'after-crash'
  /**
   * The poll covers the offsets from `from` up to, but not including, `next`. It claims to return every record in that
   * range.
   */
  readonly from: number
  readonly next: number
  /** The returned records in the order of the answer, flattened to offset, value, offset, value, and so on. */
  readonly records: readonly number[]
}

/** The operations on one log. Every list is in order of invocation. */
export type LogHistory = {
  /** The log's name, or undefined if the ops name no key. */
  readonly name: string | undefined
  readonly sends: readonly LogSend[]
  readonly polls: readonly Poll[]
  /**
   * The polls that asked to restart at the beginning of the log, but were not answered ok. The client's position is no
   * longer that of its previous poll.
   */
  readonly failedSeeks: readonly { readonly invocation: number; readonly process: number }[]
}

/** Either the logs in order of first invocation, or a description of the first op with a malformed value. */
export type LogHistories =
  | { readonly type: 'logs'; readonly logs: readonly LogHistory[] }
  | { readonly type: 'problem'; readonly problem: string }

type Growing = {
  readonly name: string | undefined
  readonly sends: LogSend[]
  readonly polls: Poll[]
  readonly failedSeeks: { invocation: number; process: number }[]
}

export function logHistories(history: History): LogHistories {
  const { columns } = history
  const logs = new Map<number, Growing>()
  for (const { invocation, completion, outcome } of history.operations()) {
    const f = columns.functions[columns.f[invocation] as number]
    if (f !== SEND && f !== POLL) continue
    const log = logOf(history, invocation, logs)
    const process = columns.process[invocation] as number
    const answer = outcome === 'ok' && completion !== undefined ? completion : undefined
    const asked = valueAt(columns.value, invocation)
    if (f === SEND) {
      const offset = answer === undefined ? undefined : offsetIn(valueAt(columns.value, answer))
      if (!isNatural(asked) || offset === 'problem')
        return problem(answer ?? invocation, f, valueAt(columns.value, answer ?? invocation))
      log.sends.push({ value: asked, invocation, process, outcome, acknowledged: answer, offset })
    } else if (answer !== undefined) {
      const seen = seenIn(valueAt(columns.value, answer))
      if (seen === undefined || !isSeek(asked)) return problem(answer, f, valueAt(columns.value, answer))
      log.polls.push({ invocation, completion: answer, process, asked, ...seen })
    } else if (asked !== 'next') log.failedSeeks.push({ invocation, process })
  }
  return { type: 'logs', logs: [...logs.values()] }
}

function logOf({ columns }: History, invocation: number, logs: Map<number, Growing>): Growing {
  const id = columns.key[invocation] as number
  const known = logs.get(id)
  if (known !== undefined) return known
  const fresh = { name: id === NO_NAME ? undefined : columns.keys[id], sends: [], polls: [], failedSeeks: [] }
  logs.set(id, fresh)
  return fresh
}

function offsetIn(value: Json | undefined): number | undefined | 'problem' {
  if (!Array.isArray(value) || value.length !== 2) return 'problem'
  const offset = (value as readonly Json[])[0]
  if (offset === null) return undefined
  return isNatural(offset) ? offset : 'problem'
}

function seenIn(value: Json | undefined): Pick<Poll, 'from' | 'next' | 'records'> | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined
  const { from, next, records } = value as { readonly [name: string]: Json }
  if (!isNatural(from) || !isNatural(next) || !Array.isArray(records)) return undefined
  const flat: number[] = []
  for (const record of records as readonly Json[]) {
    if (!Array.isArray(record) || record.length !== 2) return undefined
    const [offset, sent] = record as readonly Json[]
    if (!isNatural(offset) || !isNatural(sent)) return undefined
    flat.push(offset, sent)
  }
  return { from, next, records: flat }
}

function isSeek(value: Json | undefined): value is Poll['asked'] {
  return value === 'next' || value === 'beginning' || value === 'after-crash'
}

function problem(index: number, f: string, value: Json | undefined): LogHistories {
  return { type: 'problem', problem: `op ${index}: ${f} of ${JSON.stringify(value)?.slice(0, 80)}` }
}
