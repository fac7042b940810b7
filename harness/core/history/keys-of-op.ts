/** Says which keys an operation touches. A transaction names them in its statements, and any other operation in its `key`. */
import type { Statement } from '../isolation.ts'
import type { Json } from '../json.ts'
import { type ClientOp, TRANSACTION } from './op.ts'

type Call = Pick<ClientOp, 'f' | 'key' | 'value'>

/** Returns the keys that a write changes, or tries to change. */
export function keysWrittenBy({ f, key, value }: Call): readonly string[] {
  if (f !== TRANSACTION) return key === undefined ? [] : [key]
  return (value as readonly Statement[]).flatMap(([kind, written]) => (kind === 'r' ? [] : String(written)))
}

/** Returns what a successful read found at each of its keys. */
export function valuesReadBy({ f, key, value }: Call): readonly (readonly [key: string, value: Json])[] {
  if (f !== TRANSACTION) return key === undefined ? [] : [[key, value]]
  return (value as readonly Statement[]).flatMap(([kind, read, found]) => (kind === 'r' ? [[String(read), found]] : []))
}
