/**
 * Computes the effect of a transaction's statements on a key's value, for systems whose adapter or simulation must
 * compute it.
 */
import type { Statement } from '../harness/core/isolation.ts'

/** The value of a key, which is null if the key has never been written. */
export type Value = Statement[2]
export type WriteStatement = Exclude<Statement, { readonly 0: 'r' }>

export function isWrite(statement: Statement): statement is WriteStatement {
  return statement[0] !== 'r'
}

export function valueAfter(before: Value, [f, , argument]: WriteStatement): Value {
  if (f === 'append') return [...((before ?? []) as readonly number[]), argument]
  return f === 'inc' ? ((before ?? 0) as number) + argument : argument
}
