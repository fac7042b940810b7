/** Parses a client's transaction, which is either a list of micro-operations or { compares, ops }. */
import type { Json } from '../../../harness/core/json.ts'
import type { Compare, MicroOp, TxnCommand } from './command.ts'
import { isArray, isIndex, isText, isValue } from './json-checks.ts'
import type { ParsedRequest } from './request.ts'
import type { MachineRules } from './rules.ts'

/** Returns the transaction as a query or command, or undefined if it is malformed or has no operations. */
export function parseTransaction(value: Json, rules: MachineRules): ParsedRequest | undefined {
  const compares = parsedAll(isArray(value) ? [] : memberOf(value, 'compares'), parseCompare)
  const ops = parsedAll(isArray(value) ? value : memberOf(value, 'ops'), parseMicroOp)
  return compares && ops && requestOf({ compares, ops }, rules)
}

/** Parses the statements of the transactional workloads, which are micro-operations with integer keys. */
export function parseStatements(value: Json, rules: MachineRules): ParsedRequest | undefined {
  const ops = parsedAll(value, (each) =>
    isArray(each) && isValue(each[1]) ? parseMicroOp(each.with(1, String(each[1]))) : undefined,
  )
  return ops && requestOf({ compares: [], ops, asStatements: true }, rules)
}

function requestOf(transaction: Omit<TxnCommand, 'type'>, rules: MachineRules): ParsedRequest | undefined {
  if (transaction.ops.length === 0) return undefined
  return rules.isReadOnly(transaction.ops)
    ? { type: 'query', query: { type: 'read-txn', ...transaction }, local: false }
    : { type: 'command', command: { type: 'txn', ...transaction } }
}

function parseMicroOp(value: Json): MicroOp | undefined {
  if (!isArray(value) || value.length !== 3) return undefined
  const [f, key, argument] = value
  if (!isText(key)) return undefined
  if (f === 'r') return argument === null ? ['r', key, null] : undefined
  return (f === 'w' || f === 'inc' || f === 'append') && isValue(argument) ? [f, key, argument] : undefined
}

function parseCompare(value: Json): Compare | undefined {
  if (!isArray(value) || value.length !== 3) return undefined
  const [what, key, wanted] = value
  if (!isText(key)) return undefined
  if (what === 'revision') return isIndex(wanted) ? ['revision', key, wanted] : undefined
  return what === 'value' && (wanted === null || isValue(wanted)) ? ['value', key, wanted] : undefined
}

function parsedAll<Part>(
  values: Json | undefined,
  parse: (value: Json) => Part | undefined,
): readonly Part[] | undefined {
  if (!isArray(values)) return undefined
  const parts: Part[] = []
  for (const value of values) {
    const part = parse(value)
    if (part === undefined) return undefined
    parts.push(part)
  }
  return parts
}

function memberOf(value: Json, name: 'compares' | 'ops'): Json | undefined {
  if (typeof value !== 'object' || value === null || isArray(value)) return undefined
  return Object.hasOwn(value, name) ? value[name] : undefined
}
