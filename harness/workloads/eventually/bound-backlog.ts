/**
 * Slows the sending of messages to the pace of the application. A queue accepts messages however slow its consumers are, so a
 * fixed rate can build a backlog that outlasts the run. While a consumer is behind, the clients mostly just poll it.
 */
import type { Generator, GeneratorEvent, Worker } from '../../contracts/generator.ts'
import type { Json } from '../../core/json.ts'
import type { Request } from '../../generator/source.ts'
import { followedBy, isClient, pending } from '../../generator/steps.ts'
import { type InputLog, learn, NO_INPUTS } from './inputs.ts'

/** A consumer is behind if its unprocessed messages exceed this number plus those that it processed in about the last `RECENT_NS`. */
const WAITING_MIN = 20
const RECENT_NS = 3e9
/** Each poll returns all messages that a consumer has processed, so polls become rarer as that list grows. */
const POLL_NS = { least: 200e6, perEffect: 0.1e6 }
/** During a backlog, sends slow down but never stop: only a later message being processed can show that the earlier ones were lost. */
const TRICKLE = { leastNs: 500e6, shareOfWait: 0.2 }

/** What the reads have shown of the messages that one consumer has processed for one key. */
type List = {
  readonly read: Request
  readonly length: number
  readonly newest: number
  readonly readNs: number
  readonly recent: number
  readonly behindSinceNs: number | undefined
}

type State = {
  readonly inputs: InputLog
  readonly addedNs: number
  readonly polledNs: number
  /** For each worker, the consumer whose processed messages it asked for in its last read. */
  readonly asked: ReadonlyMap<Worker, Json>
  readonly lists: ReadonlyMap<string, List>
}

const START: State = { inputs: NO_INPUTS, addedNs: 0, polledNs: 0, asked: new Map(), lists: new Map() }

export function boundBacklog(inner: Generator, state: State = START): Generator {
  return {
    next(context) {
      const { timeNs, free } = context
      const behind = [...state.lists.values()].find(({ behindSinceNs }) => behindSinceNs !== undefined)
      const waitedNs = state.addedNs - (behind?.behindSinceNs ?? 0)
      const addNs = state.addedNs + Math.max(TRICKLE.leastNs, Math.round(waitedNs * TRICKLE.shareOfWait))
      if (behind === undefined || timeNs >= addNs) {
        const step = inner.next(context)
        return step.type === 'done' ? step : followedBy(step, boundBacklog(step.next, state))
      }
      const pollNs = state.polledNs + Math.max(POLL_NS.least, behind.length * POLL_NS.perEffect)
      if (timeNs < pollNs) return pending(this, Math.min(pollNs, addNs))
      // The clients take turns polling, because the node that one of them uses may be down.
      const workers = free.filter(isClient)
      const worker = workers[Math.floor(timeNs / POLL_NS.least) % workers.length]
      if (worker === undefined) return pending(this, undefined)
      return { type: 'op', op: { ...behind.read, worker }, next: boundBacklog(inner, { ...state, polledNs: timeNs }) }
    },
    update: (event) => boundBacklog(inner.update(event), after(state, event)),
  }
}

function after(state: State, event: GeneratorEvent): State {
  const { f, type, worker, key, value, timeNs } = event
  if (f === 'add')
    return { ...state, inputs: learn(state.inputs, event, false), ...(type === 'invoke' && { addedNs: timeNs }) }
  if (f !== 'read' || key === undefined) return state
  if (type === 'invoke') return { ...state, asked: new Map(state.asked).set(worker, value) }
  if (type !== 'ok' || !Array.isArray(value)) return state
  const read = { f, key, value: state.asked.get(worker) ?? null }
  const id = `${key} ${read.value}`
  const old = state.lists.get(id) ?? { length: 0, newest: 0, readNs: 0, recent: 0, behindSinceNs: undefined }
  const length = Math.max(old.length, value.length)
  const newest = value.reduce<number>((most, input) => Math.max(most, Number(input)), old.newest)
  const recent = old.recent * Math.exp((old.readNs - timeNs) / RECENT_NS) + length - old.length
  // Count only messages after the newest processed one. Older ones may be lost or await a timer, and must not hold up the run.
  let waiting = 0
  for (let each = state.inputs.accepted; each !== undefined && each.input > newest; each = each.before)
    if (each.key === key) waiting += 1
  const behindSinceNs = waiting > WAITING_MIN + recent ? (old.behindSinceNs ?? timeNs) : undefined
  const list = { read, length, newest, readNs: timeNs, recent, behindSinceNs }
  return { ...state, lists: new Map(state.lists).set(id, list) }
}
