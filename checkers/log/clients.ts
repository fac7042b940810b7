/**
 * Follows each client through its operations, and sorts what it sent, polled and committed by log. A poll of Kafka does
 * not say which offsets it covers, so that is derived from where the same consumer had stopped.
 */
import { NO, STATE_OF } from './log-columns.ts'
import { type LogPass, OperationTable, type Rebalanced, SteppedLog } from './step-log.ts'
import { KEY_FUNCTIONS, type LogStep, type PolledRecord, type Rebalance, type StepOperation } from './steps.ts'

/** The offset that a consumer polls next, and the invocation of the operation that moved the consumer to it. */
type Position = { readonly next: number; readonly after: number }
/** A consumer's state for one assigned key. `isPlaced` is true if the consumer group chose its starting offset. */
type Hold = {
  position: Position | undefined
  readonly rebalance: Rebalanced | undefined
  readonly isPlaced: boolean
  awaitsStart: boolean
}
/** The state of one client. A `crash` operation resets it, except for `process`, which identifies its Jepsen process. */
type Client = {
  readonly process: number
  producer: number
  isSubscribed: boolean
  readonly holds: Map<string, Hold>
  replay: LogPass | undefined
}

/** The state that is kept while one operation's sends, polls and commits are processed. */
type Turn = {
  readonly operation: StepOperation
  readonly client: Client
  /** For each partition that this operation polled, the first of the consecutive rows that it added to that partition's `polls`. */
  readonly polled: Map<SteppedLog, number>
  /** The keys that were rebalanced in this operation, or true if any key may have been. */
  readonly moved: ReadonlyMap<string, unknown> | true
}

export class LogClients {
  readonly logs = new Map<string, SteppedLog>()
  readonly operations = new OperationTable()
  /** The history index at which the last poll with a missing result ended. Such a poll may have consumed any records. */
  lastBlindPoll = -1
  /** The logs by key. A numeric key is also stored as a number, so that a send need not convert it to a string. */
  readonly #byKey = new Map<string | number, SteppedLog>()
  readonly #clients = new Map<number | string, Client>()

  /** Processes each operation completely before taking the next, and keeps none, so the history can be streamed. */
  constructor(operations: Iterable<StepOperation>) {
    for (const operation of operations) {
      const { f, invocation, outcome, steps } = operation
      const client = this.#clientOf(operation)
      const hasPoll = steps.some(isPoll)
      this.operations.add(operation, hasPoll)
      // An assign, subscribe or crash may carry rebalances. Those happened first, so they are handled before the operation itself.
      if (steps.length > 0 && f !== 'crash') this.#run(operation, client, hasPoll)
      if (outcome !== 'fail' && KEY_FUNCTIONS.includes(f)) this.#choose(operation, client)
      // A send of unknown outcome may arrive after later ones, so the later sends count as another producer's.
      if (outcome === 'info') client.producer = -invocation - 1
      if (hasPoll && outcome !== 'fail' && steps.some(isBlindPoll))
        this.lastBlindPoll = Math.max(this.lastBlindPoll, operation.completion)
    }
  }

  #clientOf({ f, process, invocation }: StepOperation): Client {
    const known = this.#clients.get(process)
    if (known !== undefined && f !== 'crash') return known
    const number = known?.process ?? this.#clients.size
    const client = { process: number, producer: invocation, isSubscribed: false, holds: new Map(), replay: undefined }
    this.#clients.set(process, client)
    return client
  }

  #choose(by: StepOperation, client: Client): void {
    const { f, outcome, invocation } = by
    const keys = new Set(by.keys.map(String))
    const wasSubscribed = client.isSubscribed
    client.isSubscribed = f === 'subscribe' || (wasSubscribed && outcome === 'info')
    client.replay = undefined
    if (outcome === 'info' || wasSubscribed !== client.isSubscribed || f === 'assign-from-beginning')
      client.holds.clear()
    for (const [key, { rebalance, isPlaced }] of client.holds) {
      // A new subscription takes effect in a later rebalance, so the consumer owns its keys until then.
      if (f === 'subscribe' && rebalance !== undefined) client.holds.set(key, holdOf(rebalance, isPlaced))
      else if (f === 'subscribe' || !keys.has(key)) client.holds.delete(key)
    }
    if (f !== 'assign-from-beginning' || outcome !== 'ok') return
    client.replay = { by: invocation, emptyPoll: NO }
    for (const key of keys) {
      client.holds.set(key, { ...holdOf(), position: { next: 0, after: invocation } })
      this.#log(key).replays.push(client.replay)
    }
  }

  #run(operation: StepOperation, client: Client, hasPoll: boolean): void {
    const { steps, outcome } = operation
    const turn: Turn = {
      operation,
      client,
      polled: hasPoll ? new Map() : UNPOLLED,
      moved: rebalance(operation, client),
    }
    for (const step of steps) {
      if (step[0] === 'send') this.#send(turn, step)
      else if (step[0] === 'poll' && step[1])
        for (const key of Object.keys(step[1])) this.#poll(turn, key, step[1][key])
    }
    if (outcome === 'ok' && hasPoll) advance(turn)
    for (const step of steps) if (step[0] === 'commit') this.#commit(turn, step[1] ?? undefined)
  }

  #send({ operation: { invocation, outcome }, client }: Turn, step: Extract<LogStep, { 0: 'send' }>): void {
    const log = this.#log(step[1])
    const { 2: sent, 3: input } = step
    if (input !== undefined) log.addInput(String(input[0]), input[1])
    if (typeof sent === 'number') log.addSend(sent, NO, invocation, client.producer, STATE_OF[outcome])
    else log.addSend(sent[1], sent[0] ?? NO, invocation, client.producer, STATE_OF[outcome])
  }

  /** Stores a poll's records as one or more offset ranges, within each of which the consumer should have skipped no record. */
  #poll({ operation, client, polled, moved }: Turn, key: string, records: readonly PolledRecord[] = []): void {
    if (records.length === 0) return
    const { invocation, completion } = operation
    const log = this.#log(key)
    const hold = client.holds.get(key)
    // Forget a subscriber's previous offset unless it reports its rebalances, since an unreported rebalance may have moved the offset.
    let before = !client.isSubscribed || hold?.rebalance?.isOwner ? hold?.position : undefined
    if (polled.has(log)) before = positionIn(log)
    else {
      polled.set(log, log.polls.by.length)
      if (hold?.awaitsStart && hold.rebalance !== undefined)
        log.starts.push({ offset: (records[0] as PolledRecord)[0], assigned: hold.rebalance.by, by: invocation })
    }
    const hasMoved = moved === true || moved.has(key)
    for (let i = 0; i < records.length; before = positionIn(log)) {
      const offset = (records[i] as PolledRecord)[0]
      if (hasMoved) before = undefined
      if (before !== undefined && offset < before.next) {
        const description = `a consumer that had polled offset ${before.next - 1} then polled offset ${offset}`
        log.stepsBack.push({ name: 'nonmonotonic-poll', description, invocations: [before.after, invocation] })
      }
      // Split the poll's records into ranges of ascending offsets. If the partition was rebalanced, each record is its own range.
      let next = offset
      do {
        const record = records[i++] as PolledRecord
        log.addRecord(record[0], record[1])
        next = record[0] + 1
      } while (!hasMoved && i < records.length && (records[i] as PolledRecord)[0] >= next)
      log.addPoll(invocation, completion, Math.min(before?.next ?? offset, offset), next, before?.after ?? invocation)
    }
  }

  #commit(turn: Turn, given: { readonly [key: string]: number } | undefined): void {
    const { outcome, steps, invocation } = turn.operation
    if (given !== undefined) for (const [key, offset] of Object.entries(given)) this.#commitKey(turn, key, offset)
    else {
      if (outcome !== 'fail' && steps.some(isBlindPoll)) this.operations.blindCommits.push(invocation)
      turn.polled.forEach((first, { name, polls }) => {
        let highest = 0
        for (let poll = first; poll < polls.next.length; poll++) highest = Math.max(highest, polls.next.get(poll))
        this.#commitKey(turn, name, highest)
      })
    }
  }

  #commitKey(
    { operation: { f, outcome, invocation }, client, polled, moved }: Turn,
    key: string,
    offset: number,
  ): void {
    const hold = client.holds.get(key) ?? holdOf()
    const firstPoll = polled.get(this.logs.get(key) as SteppedLog) ?? NO
    // A commit of offsets that earlier operations polled did not end ok. The history does not say how far the consumer then rewinds.
    if (outcome !== 'ok' && firstPoll === NO) Object.assign(hold, { position: undefined, awaitsStart: false })
    if (outcome === 'fail') return
    this.#log(key).addCommit({
      by: invocation,
      offset,
      process: client.process,
      firstPoll,
      rebalance: moved !== true && (hold.isPlaced || !moved.has(key)) ? hold.rebalance : undefined,
      isOrderly: hold.isPlaced && (outcome === 'ok' || f !== 'commit'),
      isSubscribed: client.isSubscribed || hold.rebalance !== undefined,
    })
  }

  #log(key: string | number): SteppedLog {
    const known = this.#byKey.get(key)
    if (known !== undefined) return known
    const name = String(key)
    const log = this.logs.get(name) ?? new SteppedLog(name)
    this.logs.set(name, log)
    this.#byKey.set(key, log)
    return log
  }
}

function holdOf(rebalance?: Rebalanced, isPlaced = false, awaitsStart = false): Hold {
  return { position: undefined, rebalance, isPlaced, awaitsStart }
}

/** Returns where the latest poll of the log left its consumer. */
function positionIn({ polls: { next, by } }: SteppedLog): Position {
  return { next: next.get(next.length - 1), after: by.get(by.length - 1) }
}

/** Advances the consumer's offsets past the polled records. If the operation did not end ok, the client rewinds instead. */
function advance({ operation, client, polled, moved }: Turn): void {
  const isBlind = operation.steps.some(isBlindPoll)
  if (client.replay !== undefined) client.replay.emptyPoll = polled.size === 0 && !isBlind ? operation.invocation : NO
  // A poll whose response is missing may have consumed any record, so a later empty poll proves nothing either.
  if (isBlind) client.replay = undefined
  if (moved === true) return
  for (const log of polled.keys()) {
    const hold = client.holds.get(log.name) ?? holdOf()
    if (moved.has(log.name) && !hold.isPlaced) continue
    hold.position = positionIn(log)
    hold.awaitsStart = false
    client.holds.set(log.name, hold)
  }
}

function isBlindPoll(step: LogStep): boolean {
  return step[0] === 'poll' && !step[1]
}

function isPoll(step: LogStep): step is Extract<LogStep, { 0: 'poll' }> {
  return step[0] === 'poll'
}

const UNPOLLED = new Map<SteppedLog, number>()
const UNMOVED: ReadonlyMap<string, unknown> = new Map()

/**
 * Updates the consumer's key assignments from the operation's rebalances, and returns the affected keys. Jepsen does
 * not record when a rebalance happened among the operation's sends and polls, so that order is ignored.
 */
function rebalance(by: StepOperation, { holds }: Client): Turn['moved'] {
  let moved: Map<string, { readonly kind: Rebalance; readonly isFirst: boolean }> | undefined
  for (const step of by.steps) {
    // A successful poll whose answer is missing may have moved the consumer to any place.
    if (by.outcome === 'ok' && isBlindPoll(step)) {
      holds.clear()
      return true
    }
    if (step[0] === 'send' || step[0] === 'poll' || step[0] === 'commit') continue
    if (step[0] === 'abort' || step[0] === 'abandon') continue
    if (!step[1]) {
      holds.clear()
      return true
    }
    moved ??= new Map()
    for (const key of step[1]) moved.set(String(key), { kind: step[0], isFirst: !moved.has(String(key)) })
  }
  if (moved === undefined) return UNMOVED
  const earlierPolls = by.steps.filter(isPoll).slice(0, -1)
  moved.forEach(({ kind, isFirst }, key) => {
    const isOwner = kind === 'assigned'
    // A consumer rebalances inside a poll, before that poll returns records. An earlier poll in the same operation may
    // have returned records of this key from before it was reassigned.
    const hadKey = !isFirst || holds.get(key)?.rebalance?.isOwner === true
    const isPlaced = isOwner && !(hadKey && earlierPolls.some((poll) => (poll[1]?.[key]?.length ?? 0) > 0))
    holds.set(key, kind === 'rebalanced' ? holdOf() : holdOf({ isOwner, by: by.invocation }, isPlaced, isPlaced))
  })
  return moved
}
