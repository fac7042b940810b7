/**
 * Builds transactions from the operations of Jepsen's tests list-append, rw-register, long-fork, bank, counter and set.
 */
import { type History, type Initial, MalformedHistory, type Operation, type Transaction } from 'isolation-ts'
import type { PairedOperation, PairedOperations } from 'porcupine-ts'
import { operationsOf, withoutAnswers } from './statements.ts'

/**
 * Converts Jepsen's operations into transactions. One that was invoked on line 12 is named T12. Throws
 * MalformedHistory.
 */
export function jepsenTransactions({ operations, failed }: PairedOperations): History {
  const hasSets = operations.some((each) => isRead(each) && Array.isArray(located(each).answered))
  const accounts = accountsOf([...operations, ...failed])
  const transactionOf = (operation: PairedOperation, hasFailed: boolean): Transaction => {
    const { line, column, process } = operation.invocation
    const name = column === undefined ? `T${line}` : `T${line}:${column}`
    const { call: start, return: end } = operation.sure ?? operation
    const ops = translate(name, operation, hasSets, accounts)
    if (end !== undefined) return { name, ops, session: process, start, end }
    return { name, ops: withoutAnswers(ops), session: process, start, status: hasFailed ? 'aborted' : 'unknown' }
  }
  return [...operations.map((each) => transactionOf(each, false)), ...failed.map((each) => transactionOf(each, true))]
}

/**
 * Infers the initial balances, which a bank history does not record, from a read that ended before any transfer began.
 */
export function firstBalances({ operations, failed }: PairedOperations): Initial {
  const ofBank = Map.groupBy(operations, (each) => located(each).key)
  const balances = [...accountsOf([...operations, ...failed])].flatMap(([bank, accounts]) => {
    const own = ofBank.get(bank) ?? []
    const first = own.filter(isTransfer).reduce((least, { call }) => Math.min(least, call), Number.POSITIVE_INFINITY)
    const early = own.find((each) => Number(each.return) < first && balancesOf(each).size === accounts.size)
    if (early !== undefined) return [...balancesOf(early)]
    throw new MalformedHistory(
      `it has transfers, but not the first balances; give each that is not 0, as in --initial '{"0": 60, "1": 40}'`,
    )
  })
  return Object.fromEntries(balances) as Initial
}

/**
 * The accounts that occur in a history of Jepsen's bank test. A history with independent keys has one bank for each
 * key, so they are grouped by key.
 */
type Accounts = ReadonlyMap<unknown, ReadonlySet<string>>

function accountsOf(operations: readonly PairedOperation[]): Accounts {
  const ofBanks = operations.filter((each) => isTransfer(each) || (isRead(each) && isMap(located(each).answered)))
  const accounts = new Map(ofBanks.map((each) => [located(each).key, new Set<string>()]))
  for (const operation of accounts.size === 0 ? [] : operations) {
    const { key, asked } = located(operation)
    const named =
      isTransfer(operation) && isMap(asked)
        ? [account(key, asked['from']), account(key, asked['to'])]
        : balancesOf(operation).keys()
    for (const each of named) accounts.get(key)?.add(each)
  }
  return accounts
}

/** Returns the balances that a bank read shows. Jepsen records them as a map, or in older tests as a vector. */
function balancesOf(operation: PairedOperation): ReadonlyMap<string, unknown> {
  const { key, answered } = located(operation)
  return new Map(
    Object.entries(isRead(operation) ? (answered ?? {}) : {}).map(([id, balance]) => [account(key, id), balance]),
  )
}

function account(bank: unknown, id: unknown): string {
  return bank === ONLY_KEY ? `${id}` : `${bank}/${id}`
}

function translate(
  name: string,
  operation: PairedOperation,
  hasSets: boolean,
  accounts: Accounts,
): readonly Operation[] {
  const f = functionOf(operation)
  const { key, asked, answered } = located(operation)
  if (f === 'txn' || f === 'transaction' || (Array.isArray(asked) && Array.isArray(asked[0]))) {
    const ops = operationsOf(name, asked, answered)
    return key === ONLY_KEY ? ops : ops.map((op) => op.with(1, `${key}/${op[1]}`) as unknown as Operation)
  }
  if (isRead(operation)) {
    const bank = accounts.get(key)
    if (bank === undefined) return [['r', key, answered] as Operation]
    // An account that is missing from the answer has the balance 0.
    const balances = balancesOf(operation)
    return [...bank].map((each) => ['r', each, balances.get(each) ?? 0] as unknown as Operation)
  }
  const written = asked ?? answered ?? null
  if (f === 'add') return [[hasSets ? 'add' : 'inc', key, written] as Operation]
  if (f === 'write' || f === 'append') return [[f === 'write' ? 'w' : f, key, written] as Operation]
  if (f !== 'transfer')
    throw new MalformedHistory(
      `${name}: '${f}' is none of txn, read, write, append, add and transfer; other objects are checked with --model`,
    )
  const { from, to, amount } = isMap(asked) ? asked : {}
  if (from === undefined || to === undefined || typeof amount !== 'number')
    throw new MalformedHistory(`${name}: a transfer needs from, to and amount`)
  return [
    ['inc', account(key, from), -amount],
    ['inc', account(key, to), amount],
  ]
}

/** The key that is used when a history is about a single object and names no key. */
const ONLY_KEY = 'x'

/**
 * Separates an operation's key from its value. The key is either its own field, or part of a [key value] tuple as in
 * Jepsen's independent keys.
 */
function located({ invocation, asked, answered }: PairedOperation): {
  key: unknown
  asked: unknown
  answered: unknown
} {
  const isTuple =
    invocation.key === undefined &&
    Array.isArray(asked) &&
    asked.length === 2 &&
    !Array.isArray(asked[0]) &&
    (asked[1] === null || !isRead({ invocation }))
  if (!isTuple) return { key: invocation.key ?? ONLY_KEY, asked, answered }
  return { key: asked[0], asked: asked[1], answered: Array.isArray(answered) ? answered[1] : answered }
}

function functionOf({ invocation }: Pick<PairedOperation, 'invocation'>): string {
  return invocation.f.toLowerCase()
}

function isRead(operation: Pick<PairedOperation, 'invocation'>): boolean {
  return functionOf(operation) === 'read' || functionOf(operation) === 'final-read'
}

function isTransfer(operation: PairedOperation): boolean {
  return functionOf(operation) === 'transfer'
}

function isMap(value: unknown): value is { readonly [name: string]: unknown } {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
