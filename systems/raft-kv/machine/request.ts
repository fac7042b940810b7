/**
 * Parses client requests into commands and queries. The validation is hand-written for speed, because it runs for every
 * operation.
 *
 * | f          | key  | value                                   | becomes                                   |
 * |------------|------|-----------------------------------------|-------------------------------------------|
 * | read       | key  | null                                    | query                                     |
 * | read-local | key  | null                                    | query, answered from the node's own state |
 * | read-list  | key  | null                                    | query                                     |
 * | write      | key  | value                                   | command                                   |
 * | cas        | key  | [from, to]                              | command                                   |
 * | append     | key  | value                                   | command                                   |
 * | txn        | none | [op, ...] or { compares: [...], ops }   | query if it only reads, else command      |
 * | acquire    | lock | owner                                   | command                                   |
 * | release    | lock | [owner, fence]                          | command                                   |
 * | holder     | lock | null                                    | query                                     |
 * | watch      | key  | the first revision to report            | query                                     |
 * | change     | none | { writes: [[key, value or null], ...] } | command                                   |
 * | compact    | none | the first revision to keep              | command                                   |
 *
 * `transaction` is like `txn` with a list, but its keys are integers, as in the transactional workloads.
 * Values are safe integers. Keys, locks and owners are non-empty strings.
 */

import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { TRANSACTION } from '../../../harness/core/history/op.ts'
import type { Json } from '../../../harness/core/json.ts'
import { CHANGE } from '../../../harness/core/watch.ts'
import { parseWrites } from './changes.ts'
import type { KvCommand } from './command.ts'
import { isArray, isIndex, isText, isValue } from './json-checks.ts'
import { parseStatements, parseTransaction } from './parse-transaction.ts'
import type { Query } from './query.ts'
import { MACHINE_RULES, type MachineRules } from './rules.ts'

/** A parsed client request. A `local` query is answered from the node's own state, which may be stale. */
export type ParsedRequest =
  | { readonly type: 'command'; readonly command: KvCommand }
  | { readonly type: 'query'; readonly query: Query; readonly local: boolean }

/** The client functions that parseRequest accepts. */
export const MACHINE_FUNCTIONS: readonly string[] = [
  'read',
  'read-local',
  'read-list',
  'write',
  'cas',
  'append',
  'txn',
  'acquire',
  'release',
  'holder',
  'watch',
  CHANGE,
  'compact',
  TRANSACTION,
]

/** Parses a client request. Returns undefined if it is malformed. */
export function parseRequest(
  { f, key, value }: ClientRequest,
  rules: MachineRules = MACHINE_RULES,
): ParsedRequest | undefined {
  if (f === 'txn') return key === undefined ? parseTransaction(value, rules) : undefined
  if (f === TRANSACTION) return key === undefined ? parseStatements(value, rules) : undefined
  if (f === CHANGE || f === 'compact') return parseUpdate(f, value)
  if (!isText(key)) return undefined
  switch (f) {
    case 'read':
    case 'read-local':
      return value === null ? { type: 'query', query: { type: 'read', key }, local: f === 'read-local' } : undefined
    case 'read-list':
      return value === null ? query({ type: 'read-list', key }) : undefined
    case 'holder':
      return value === null ? query({ type: 'holder', lock: key }) : undefined
    case 'watch':
      return isIndex(value) ? query({ type: 'watch', key, revision: value }) : undefined
    case 'write':
      return isValue(value) ? command({ type: 'write', key, value }) : undefined
    case 'append':
      return isValue(value) ? command({ type: 'append', key, value }) : undefined
    case 'acquire':
      return isText(value) ? command({ type: 'acquire', lock: key, owner: value }) : undefined
    case 'cas':
    case 'release':
      return parsePair(f, key, value)
    default:
      return undefined
  }
}

function parseUpdate(f: typeof CHANGE | 'compact', value: Json): ParsedRequest | undefined {
  if (f === 'compact') return isIndex(value) ? command({ type: f, revision: value }) : undefined
  const writes = parseWrites(value)
  return writes && command({ type: f, writes })
}

function parsePair(f: 'cas' | 'release', key: string, value: Json): ParsedRequest | undefined {
  if (!isArray(value) || value.length !== 2) return undefined
  const [first, second] = value
  if (f === 'cas')
    return isValue(first) && isValue(second) ? command({ type: 'cas', key, from: first, to: second }) : undefined
  return isText(first) && isIndex(second)
    ? command({ type: 'release', lock: key, owner: first, fence: second })
    : undefined
}

function command(asked: KvCommand): ParsedRequest {
  return { type: 'command', command: asked }
}

function query(asked: Query): ParsedRequest {
  return { type: 'query', query: asked, local: false }
}
