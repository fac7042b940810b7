/** Generates large histories of a correct store. */
import type { Operation, Transaction } from 'isolation-ts'
import { draws } from './random-history.ts'

export type Shape = {
  readonly transactions: number
  readonly sessions: number
  readonly keys: number
  readonly ops: number
  readonly object: 'register' | 'repeated' | 'list' | 'counter'
  /**
   * If true, reads come from the state at the transaction's begin, and the first committer wins. Otherwise a
   * transaction runs at its commit.
   */
  readonly snapshots?: boolean
  /** If true, each transaction only reads or only writes, as in Cobra's BlindW. */
  readonly blind?: boolean
  readonly readPercent?: number
  /** If `blind` is set, this many sessions only read, and the others only write. */
  readonly readers?: number
  /**
   * If true, transactions have times. Otherwise the history is sorted by session, so that nothing in it reveals the
   * true order.
   */
  readonly times?: boolean
}

type State = number | readonly number[] | null
type Running = { readonly start: number; readonly ops: Operation[]; readonly writes: ReadonlyMap<number, State> }

/** As in Jepsen's list-append test, a key is replaced when its list is this long. */
const LIST_MAX = 32

export function simulatedHistory(shape: Shape, seed = 1): Transaction[] {
  const { object, readPercent = 50 } = shape
  const below = draws(seed)
  const keys = Array.from({ length: shape.keys }, (_, key) => key)
  const store = new Map<number, { state: State; time: number }>()
  let unique = 0
  const execute = (start: number, session: number): Running => {
    const writes = new Map<number, State>()
    const onlyReads = shape.readers === undefined ? below(100) < readPercent : session < shape.readers
    const ops = Array.from({ length: shape.ops }, (): Operation => {
      const slot = below(keys.length)
      const key = keys[slot] as number
      const state = writes.get(key) ?? store.get(key)?.state ?? null
      if (shape.blind === true ? onlyReads : below(100) < readPercent)
        return ['r', key, Array.isArray(state) ? state.slice() : state]
      const value = object === 'repeated' || object === 'counter' ? 1 + below(5) : ++unique
      if (object !== 'list') {
        writes.set(key, object === 'counter' ? Number(state) + value : value)
        return [object === 'counter' ? 'inc' : 'w', key, value]
      }
      const list = ((state ?? []) as number[]).concat(value)
      if (list.length === LIST_MAX) keys[slot] = key + keys.length
      writes.set(key, list)
      return ['append', key, value]
    })
    return { start, ops, writes }
  }
  const history: Transaction[] = []
  const sessions = new Map<number, number | Running | Transaction>()
  for (let time = 0, committed = 0; history.length < shape.transactions; time++) {
    const session = below(shape.sessions)
    const current = sessions.get(session)
    sessions.delete(session)
    if (current === undefined) sessions.set(session, shape.snapshots === true ? execute(time, session) : time)
    else if (typeof current === 'number' || 'writes' in current) {
      const { start, ops, writes } = typeof current === 'number' ? execute(current, session) : current
      const conflicts =
        shape.snapshots === true && [...writes.keys()].some((key) => Number(store.get(key)?.time) > start)
      if (conflicts || committed++ >= shape.transactions) continue
      for (const [key, state] of writes) store.set(key, { state, time })
      sessions.set(session, { ops, start })
    } else
      history.push(
        shape.times === true
          ? { ops: current.ops, session, start: Number(current.start), end: time }
          : { ops: current.ops, session },
      )
  }
  return shape.times === true ? history : history.sort((a, b) => Number(a.session) - Number(b.session))
}
