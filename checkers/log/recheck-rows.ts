/**
 * Prepares the data for an independent cross-check of Kafka-style transactions and consumer groups. The main checker tracks each
 * client's state in objects. This instead flattens each process's operations into rows, one for each record or offset.
 */
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp } from '../../harness/core/history/op.ts'

type AnyStep = readonly unknown[]

/** An operation. It ended before another began if its `completion` is below the other's `invocation`. */
export type RowCall = {
  readonly f: string
  readonly process: number | string
  readonly outcome: string
  readonly invocation: number
  readonly completion: number
  readonly steps: readonly AnyStep[]
  readonly keys: readonly unknown[]
}

export type RecordRow = { readonly call: RowCall; readonly key: string; readonly value: number }
/** `life` is the same for all sends that one client made without an unknown outcome or a crash between them. */
export type WrittenRow = RecordRow & {
  readonly offset: number | null
  readonly life: string
  readonly input?: [string, number]
}
/** A polled record. `due` is the offset at which the consumer was required to continue, or undefined if it was free to move. */
export type ReadRow = RecordRow & { readonly offset: number; readonly due: number | undefined }
/** A rebalance that assigned a partition to a consumer, or revoked it. `isClean`: the consumer began at the group's offset. */
export type RebalanceRow = { readonly call: RowCall; readonly owns: boolean; readonly isClean: boolean }
type Place = { readonly call: RowCall; readonly key: string; readonly offset: number }
export type Stored = Place & { readonly tenure?: RebalanceRow; readonly isInGroup: boolean }
export type Resumed = Place & { readonly tenure: RebalanceRow }

export type RecheckRows = {
  readonly written: WrittenRow[]
  readonly read: ReadRow[]
  readonly stored: Stored[]
  readonly resumed: Resumed[]
  /** The cases in which a consumer read a log from its beginning until a poll returned nothing. */
  readonly dry: RowCall[]
}

/** Returns the history's operations, or undefined if none of them contains micro-operations such as sends and polls. */
export function callsWithSteps(history: History): readonly RowCall[] | undefined {
  const calls: RowCall[] = []
  const open = new Map<number, number>()
  for (const op of history.ops()) {
    if (!isClientOp(op)) continue
    const { f, process, type, index } = op
    const list = Array.isArray(op.value) ? op.value : []
    const steps = /^(?:txn|send|poll|commit)$/.test(f) ? (list.filter(Array.isArray) as AnyStep[]) : []
    const at = open.get(process) as number
    if (type !== 'invoke') calls[at] = { ...(calls[at] as RowCall), outcome: type, completion: index, steps }
    else {
      open.set(process, calls.length)
      calls.push({ f, process, outcome: 'info', invocation: index, completion: Infinity, steps, keys: list })
    }
  }
  return calls.some(({ steps }) => steps.some(([kind]) => kind === 'send' || kind === 'poll')) ? calls : undefined
}

export function rowsOf(calls: readonly RowCall[]): RecheckRows {
  const rows: RecheckRows = { written: [], read: [], stored: [], resumed: [], dry: [] }
  const lives = new Map<number | string, number>()
  for (const call of calls) {
    const life = `${call.process} ${lives.get(call.process) ?? 0}`
    for (const [kind, key, sent, input] of call.steps) {
      if (kind !== 'send') continue
      const [offset, value] = Array.isArray(sent) ? sent : [null, sent]
      const from = Array.isArray(input) && { input: [String(input[0]), input[1]] as [string, number] }
      rows.written.push({ call, key: String(key), value, offset, life, ...from })
    }
    if (call.outcome === 'info' || call.f === 'crash') lives.set(call.process, call.invocation + 1)
  }
  for (const own of Map.groupBy(calls, ({ process }) => process).values()) readConsumer(own, rows)
  rows.read.sort((a, b) => a.call.invocation - b.call.invocation)
  rows.stored.sort((a, b) => a.call.invocation - b.call.invocation)
  return rows
}

/** A consumer's state for one partition. `isFresh` means that it has polled nothing since a rebalance put it at the group's offset. */
type Entry = { readonly next?: number; readonly tenure?: RebalanceRow | undefined; readonly isFresh?: boolean }
type Entries = Map<string, Entry>

function readConsumer(own: readonly RowCall[], rows: RecheckRows): void {
  let entries: Entries = new Map()
  let isMember = false
  let replay: { call: RowCall; isDry: boolean } | undefined
  const endReplay = () => {
    if (replay?.isDry) rows.dry.push(replay.call)
    replay = undefined
  }
  for (const call of own) {
    const { f, outcome } = call
    if (f === 'crash' || (/^(?:assign|subscribe)/.test(f) && outcome !== 'fail')) {
      endReplay()
      readCall(call, entries, isMember, rows)
      entries = outcome === 'ok' && f !== 'crash' ? afterChoice(call, entries, isMember) : new Map()
      isMember = f === 'subscribe' || (isMember && outcome === 'info' && f !== 'crash')
      if (f === 'assign-from-beginning' && outcome === 'ok') replay = { call, isDry: false }
      continue
    }
    const before = rows.read.length
    readCall(call, entries, isMember, rows)
    if (hidesAnswer(call)) replay = undefined
    if (replay !== undefined && outcome === 'ok' && call.steps.some(([kind]) => kind === 'poll'))
      replay.isDry = rows.read.length === before
  }
  endReplay()
}

function hidesAnswer({ outcome, steps }: RowCall): boolean {
  return outcome === 'ok' && steps.some(([kind, answer]) => kind === 'poll' && !answer)
}

function afterChoice({ f, keys }: RowCall, entries: Entries, wasMember: boolean): Entries {
  const names = keys.map(String)
  if (f === 'assign-from-beginning') return new Map(names.map((key) => [key, { next: 0 }]))
  if (wasMember !== (f === 'subscribe')) return new Map()
  if (wasMember) return new Map([...entries].map(([key, { tenure }]) => [key, { tenure }]))
  return new Map(names.map((key) => [key, entries.get(key) ?? {}]))
}

type Answer = { readonly [key: string]: readonly (readonly [number, number])[] }

function readCall(call: RowCall, entries: Entries, isMember: boolean, rows: RecheckRows): void {
  const { steps, outcome } = call
  const answers = steps.flatMap(([kind, answer]) => (kind === 'poll' ? [(answer ?? {}) as Answer] : []))
  const events = steps.filter(([kind]) => /^(?:assigned|revoked|lost|rebalanced)$/.test(kind as string))
  const isAllMoved = hidesAnswer(call) || events.some(([, keys]) => !Array.isArray(keys))
  if (isAllMoved) entries.clear()
  const moved = isAllMoved ? [] : events.flatMap(([kind, keys]) => (keys as unknown[]).map((key) => ({ kind, key })))
  const movesOf = Map.groupBy(moved, ({ key }) => String(key))
  for (const [key, moves] of movesOf) {
    const owns = moves.at(-1)?.kind === 'assigned'
    const firstPoll = answers.findIndex((answer) => answer[key]?.length)
    const isNew = moves.length === 1 && !entries.get(key)?.tenure?.owns
    const isClean = owns && (isNew || firstPoll === -1 || firstPoll === answers.length - 1)
    entries.set(key, moves.at(-1)?.kind === 'rebalanced' ? {} : { tenure: { call, owns, isClean }, isFresh: isClean })
  }
  const highest = new Map<string, number>()
  for (const key of new Set(answers.flatMap(Object.keys))) {
    const records = answers.flatMap((answer) => (Object.hasOwn(answer, key) ? (answer[key] ?? []) : []))
    const { next, tenure, isFresh } = entries.get(key) ?? {}
    const isExcused = isAllMoved || movesOf.has(key)
    let due = isMember && !tenure?.owns ? undefined : next
    for (const [offset, value] of records) {
      if (isFresh && tenure && !highest.has(key)) rows.resumed.push({ call, key, offset, tenure })
      rows.read.push({ call, key, value, offset, due: isExcused ? undefined : due })
      due = offset + 1
      highest.set(key, Math.max(due, highest.get(key) ?? 0))
    }
    if (outcome === 'ok' && records.length > 0 && (!isExcused || tenure?.isClean))
      entries.set(key, { next: due as number, tenure })
  }
  for (const [, given] of steps.filter(([kind]) => kind === 'commit')) {
    for (const [key, offset] of given ? Object.entries(given) : highest) {
      const { tenure } = entries.get(key) ?? {}
      if (outcome !== 'ok' && !highest.has(key)) entries.set(key, { tenure })
      const isCertain = tenure !== undefined && (tenure.call !== call || tenure.isClean)
      if (outcome !== 'fail')
        rows.stored.push({
          call,
          key,
          offset,
          isInGroup: isMember || tenure !== undefined,
          ...(isCertain && { tenure }),
        })
    }
  }
}
