/** Lists what the operations of a history wrote to a key or read from it, in one shape for registers, sets, lists and transactions. */
import type { Statement } from '../isolation.ts'
import type { Json } from '../json.ts'
import { type History, NEMESIS, NO_PAIR, OP_TYPES } from './history.ts'
import { type ClientOp, TRANSACTION } from './op.ts'
import { registerOperation } from './register-values.ts'

export type KeyAccess = {
  /** The indices of the invocation and the completion. `end` is Infinity if the outcome is unknown. */
  readonly call: number
  readonly end: number
  readonly node: string | undefined
  /** A `write` replaces the value, and an `add` adds an element. Any `other` operation may have changed the key in any way. */
  readonly kind: 'read' | 'write' | 'add' | 'other'
  /** A read of a set or a list has all its elements here. */
  readonly value: Json
  readonly revision?: number | undefined
  /** The value that a compare-and-set found and replaced. */
  readonly replaced?: Json | undefined
}

type Effect = Pick<KeyAccess, 'kind' | 'value' | 'revision' | 'replaced'>

const STATEMENT_KINDS = { r: 'read', w: 'write', append: 'add', inc: 'other' } as const

/** It keeps only indices, and reads the values of a key when they are asked for, because a long history has them in a file. */
export class KeyAccesses {
  readonly #history: History
  readonly #calls = new Map<string | undefined, number[]>()

  constructor(history: History) {
    this.#history = history
    const { process, type, pair, key, keys, f, functions } = history.columns
    for (let call = 0; call < history.length; call++) {
      if (process[call] === NEMESIS || OP_TYPES[type[call] as number] !== 'invoke') continue
      if (OP_TYPES[type[pair[call] as number] as number] === 'fail') continue
      const statements =
        functions[f[call] as number] === TRANSACTION && (history.op(call).value as readonly Statement[])
      const touched = statements ? new Set(statements.map(([, each]) => String(each))) : [keys[key[call] as number]]
      for (const each of touched) {
        if (!this.#calls.has(each)) this.#calls.set(each, [])
        this.#calls.get(each)?.push(call)
      }
    }
  }

  get keys(): Iterable<string | undefined> {
    return this.#calls.keys()
  }

  /** Returns the accesses that began after the index `after`, in that order. Failures and unanswered reads are left out. */
  of(key: string | undefined, after = -1): readonly KeyAccess[] {
    const history = this.#history
    return (this.#calls.get(key) ?? []).flatMap((call) => {
      if (call <= after) return []
      const invocation = history.op(call) as ClientOp
      const pair = history.columns.pair[call] as number
      const completion = pair === NO_PAIR || pair >= history.length ? undefined : (history.op(pair) as ClientOp)
      const answer = completion?.type === 'ok' ? completion : undefined
      const place = { call, end: answer ? pair : Infinity, node: invocation.node ?? completion?.node }
      return effectsOf(history, invocation, answer, key)
        .filter(({ kind }) => kind !== 'read' || answer !== undefined)
        .map((effect) => ({ ...place, ...effect }))
    })
  }
}

function effectsOf(history: History, invocation: ClientOp, answer: ClientOp | undefined, key?: string): Effect[] {
  const { f, value, index } = invocation
  if (f === TRANSACTION) {
    const statements = (answer?.value ?? value) as readonly Statement[]
    return statements.flatMap(([verb, at, value]) => (String(at) === key ? { kind: STATEMENT_KINDS[verb], value } : []))
  }
  if (f === 'add' || f === 'append') return [{ kind: 'add', value }]
  if (f === 'read-list') {
    const [revision, elements = null] = (answer?.value ?? []) as readonly [number?, Json?]
    return [{ kind: 'read', value: elements, revision }]
  }
  const { functions } = history.columns
  if (f === 'read' && (answer === undefined || functions.includes('add') || functions.includes('append')))
    return [{ kind: 'read', value: answer?.value ?? null }]
  const { wrote, saw, replaced } = registerOperation(history, index) ?? {}
  if (wrote !== undefined) return [{ kind: 'write', ...wrote, replaced }]
  if (saw !== undefined) return [{ kind: 'read', ...saw }]
  // A refused compare-and-set changed nothing, and need not say what it found.
  return f === 'cas' ? [] : [{ kind: 'other', value }]
}
