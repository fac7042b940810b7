/**
 * Builds transactions from the operations of Jepsen's tests list-append, rw-register, long-fork, bank, counter and set.
 */
import { type Initial, MalformedHistory, type Operation, type Transaction } from 'isolation-ts'
import type { PairedOperations } from 'porcupine-ts'
import { hasFields } from '../../harness/core/json.ts'
import { type Located, locateAll, ONLY_KEY, transactionName } from './jepsen-keys.ts'
import type { RecordedFile } from './recorded-orders.ts'
import { operationsOf, withoutAnswers } from './statements.ts'

/** The placeholder for a nil balance, which Jepsen always rejects. As null it would count as an unwritten counter, 0. */
export const NIL_BALANCE = 'nil'

/**
 * The accounts that occur in a history of Jepsen's bank test. A history with independent keys has one bank for each
 * key, so they are grouped by key.
 */
type Accounts = ReadonlyMap<unknown, ReadonlySet<string>>

/**
 * Converts Jepsen's operations into transactions, which get only the times and sessions that the file records. Throws
 * MalformedHistory.
 */
export function jepsenHistory(
  { operations, failed, lacksRealTime, lacksSessions, uninvoked }: PairedOperations,
  initial?: Initial,
): Pick<RecordedFile, 'history' | 'initial' | 'widelyTimed'> & { readonly notes: readonly string[] } {
  const all = locateAll([...operations, ...failed])
  const hasSets = all.some(({ f, answered }) => f === 'read' && Array.isArray(answered))
  const accounts = accountsOf(all)
  const hasTimes = !lacksRealTime || uninvoked !== undefined
  const history = all.map((located, at): Transaction => {
    const { operation } = located
    const name = transactionName(operation)
    const { call: start, return: end } = operation.sure ?? operation
    const ops = translate(name, located, hasSets, accounts)
    const transaction: { -readonly [field in keyof Transaction]: Transaction[field] } =
      end === undefined
        ? { name, ops: withoutAnswers(ops), status: at < operations.length ? 'unknown' : 'aborted' }
        : { name, ops }
    if (!lacksSessions) transaction.session = operation.invocation.process
    if (hasTimes) transaction.start = start
    if (hasTimes && end !== undefined) transaction.end = end
    return transaction
  })
  return {
    ...(uninvoked === undefined
      ? { history }
      : { history: history.map(({ start: _, end: __, ...untimed }) => untimed), widelyTimed: history }),
    initial: initial ?? firstBalances(all.slice(0, operations.length), accounts),
    notes: [...negativeBalances(all, accounts), ...(uninvoked === undefined ? [] : [uninvokedNote(uninvoked)])],
  }
}

function uninvokedNote([first, ...others]: readonly number[]): string {
  const lines = others.length === 0 ? `Line ${first} has` : `Line ${first} and ${others.length} more have`
  return `${lines} no invocation, so the file seems to be an excerpt.`
}

/**
 * Infers the initial balances, which a bank history does not record, from a read that ended before any transfer began.
 */
function firstBalances(operations: readonly Located[], accounts: Accounts): Initial {
  const ofBank = Map.groupBy(accounts.size === 0 ? [] : operations, ({ key }) => key)
  const balances = [...accounts].flatMap(([bank, ids]) => {
    const own = ofBank.get(bank) ?? []
    const transfers = own.filter(({ f }) => f === 'transfer')
    const first = transfers.reduce((least, { operation }) => Math.min(least, operation.call), Number.POSITIVE_INFINITY)
    const early = own.filter(({ operation }) => Number(operation.return) < first).map(balancesOf)
    const complete = early.filter((each) => each.size === ids.size)
    const best = complete.find((each) => ![...each.values()].includes(null)) ?? complete[0]
    if (best !== undefined) return [...best]
    throw new MalformedHistory(
      `it has transfers, but not the first balances; give each that is not 0. ${balancesAdvice(ofBank, accounts)}`,
    )
  })
  return Object.fromEntries(balances) as Initial
}

/** Suggests `--initial` for a bank: all money in one account, or spread evenly. Without a read, the total is Jepsen's 100. */
function balancesAdvice(ofBank: ReadonlyMap<unknown, readonly Located[]>, accounts: Accounts): string {
  const banks = [...accounts].map(([bank, ids]) => {
    const read = (ofBank.get(bank) ?? []).map(balancesOf).find(({ size }) => size > 0)
    const total = [...(read?.values() ?? [100])].reduce((sum: number, each) => sum + Number(each), 0)
    const [first] = [...ids].sort(new Intl.Collator('en', { numeric: true }).compare)
    return { first, total, share: total / ids.size }
  })
  const inFirst = JSON.stringify(Object.fromEntries(banks.map(({ first, total }) => [first, total])))
  const [share, ...others] = new Set(banks.map((each) => each.share))
  const even = Number.isInteger(share) && others.length === 0 ? `; if it was spread evenly, --initial ${share}` : ''
  return `If all the money began in the first account, that is --initial '${inFirst}'${even}`
}

/** Whether an account may be overdrawn is an option of Jepsen's test, which its history does not record. */
function negativeBalances(operations: readonly Located[], accounts: Accounts): readonly string[] {
  const overdrawn = (located: Located) => [...balancesOf(located)].find(([, balance]) => Number(balance) < 0)
  const [first, ...others] = operations.filter((each) => accounts.has(each.key) && overdrawn(each) !== undefined)
  if (first === undefined) return []
  const [id, balance] = overdrawn(first) ?? []
  const more = others.length === 0 ? '' : `, and ${others.length} more read${others.length === 1 ? '' : 's'} saw one`
  return [
    `${transactionName(first.operation)} read a negative balance, ${balance} in account ${id}${more}. That is not judged here. ` +
      'Jepsen rejects it as :negative-value unless the test sets :negative-balances?.',
  ]
}

function accountsOf(operations: readonly Located[]): Accounts {
  const ofBanks = operations.filter(({ f, answered }) => f === 'transfer' || (f === 'read' && hasFields(answered)))
  const accounts = new Map(ofBanks.map(({ key }) => [key, new Set<string>()]))
  for (const operation of accounts.size === 0 ? [] : operations) {
    const { f, key, asked } = operation
    const named =
      f === 'transfer' && hasFields(asked)
        ? [account(key, asked['from']), account(key, asked['to'])]
        : balancesOf(operation).keys()
    for (const each of named) accounts.get(key)?.add(each)
  }
  return accounts
}

/** Returns the balances that a bank read shows. Jepsen records them as a map, or in older tests as a vector. */
function balancesOf({ f, key, answered }: Located): ReadonlyMap<string, unknown> {
  const balances = f === 'read' && typeof answered === 'object' ? (answered ?? {}) : {}
  return new Map(Object.entries(balances).map(([id, balance]) => [account(key, id), balance]))
}

function account(bank: unknown, id: unknown): string {
  return bank === ONLY_KEY ? `${id}` : `${bank}/${id}`
}

function translate(name: string, located: Located, hasSets: boolean, accounts: Accounts): readonly Operation[] {
  const { f, key, asked, answered } = located
  if (f === 'txn') {
    const ops = operationsOf(name, asked, answered)
    return key === ONLY_KEY ? ops : ops.map((op) => op.with(1, `${key}/${op[1]}`) as unknown as Operation)
  }
  if (f === 'read') {
    const bank = accounts.get(key)
    if (bank === undefined) return [['r', key, answered] as Operation]
    // An account that is missing from the answer has the balance 0.
    const balances = balancesOf(located)
    const balance = (id: string) => (balances.has(id) ? (balances.get(id) ?? NIL_BALANCE) : 0)
    return [...bank].map((id) => ['r', id, balance(id)] as unknown as Operation)
  }
  const written = asked ?? answered ?? null
  if (f === 'add') return [[hasSets ? 'add' : 'inc', key, written] as Operation]
  if (f !== 'transfer') return [[f === 'write' ? 'w' : f, key, written] as Operation]
  const { from, to, amount } = hasFields(asked) ? asked : {}
  if (from === undefined || to === undefined || typeof amount !== 'number')
    throw new MalformedHistory(`${name}: a transfer needs from, to and amount`)
  return [
    ['inc', account(key, from), -amount],
    ['inc', account(key, to), amount],
  ]
}
