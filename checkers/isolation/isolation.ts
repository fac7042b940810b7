/**
 * Checks the transactions of a run against the isolation level that the system promises, using the package
 * isolation-ts.
 */

import { type Anomaly as Found, MalformedHistory, type Transaction } from 'isolation-ts'
import type { Checker } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History, Operation } from '../../harness/core/history/history.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { guaranteeNamed, isolationName } from '../../harness/core/isolation.ts'
import { type Anomaly, type CheckResult, concluded } from '../../harness/core/verdict.ts'
import { finalPhaseStart } from '../stats.ts'
import { ANOMALIES, anomalyName } from './anomalies.ts'
import { hiddenInTransactions } from './hidden-anomalies.ts'
import { judgeTransactions } from './judge.ts'
import { operationsOf } from './statements.ts'

const STATUS = { ok: 'committed', fail: 'aborted', info: 'unknown' } as const

export const isolation: Checker = {
  name: 'isolation',
  summary: 'transactions keep the isolation level that the system promises',
  anomalies: ANOMALIES,
  applies: ({ schema }) => TRANSACTION in schema || 'the workload has no transactions',
  check(history, run, budget): CheckResult {
    const level = run.isolation ?? 'serializable'
    const operations = operationsIn(history)
    const acknowledged = operations.filter(({ outcome }) => outcome === 'ok').length
    const totals = { noun: 'transaction', verb: 'committed', acknowledged }
    const common = { checker: 'isolation', anomalies: [], totals, stats: { level, transactions: operations.length } }
    try {
      const transactions = operations.map((operation) => transactionOf(history, operation))
      const { anomalies, strongestKept, undecided, ...outcome } = judgeTransactions(
        transactions,
        guaranteeNamed(level),
        budget,
      )
      if (outcome.verdict === 'unknown') return { ...common, ...outcome }
      const stats = {
        ...common.stats,
        strongestKept: strongestKept.join(', ') || 'none',
        ...(undecided.length === 0 ? {} : { undecided: undecided.join(', ') }),
      }
      const found = anomalies.map((anomaly) => anomalyOf(anomaly, operations))
      return {
        ...common,
        ...outcome,
        stats,
        ...(outcome.verdict === 'valid' ? { allowed: found } : { anomalies: found }),
      }
    } catch (error) {
      if (error instanceof MalformedHistory)
        return { ...common, ...concluded([], because('unreadable-history', error.message)) }
      throw error
    }
  },
  findHidden(history, run) {
    const operations = operationsIn(history)
    const transactions = operations.map((operation) => transactionOf(history, operation))
    const { found, doubt } = hiddenInTransactions(
      transactions,
      guaranteeNamed(run.isolation ?? 'serializable'),
      // After a closing phase, `durable-commits` decides about losses.
      run.hasClosingPhase ? undefined : (finalPhaseStart(history) ?? Infinity),
    )
    return { anomalies: found.map((anomaly) => anomalyOf(anomaly, operations)), doubt }
  },
}

function operationsIn(history: History): readonly Operation[] {
  const { f, functions } = history.columns
  return [...history.operations()].filter(({ invocation }) => functions[f[invocation] as number] === TRANSACTION)
}

/** Converts an operation of the history into a transaction. If its invocation has the index 12, it is named T12. */
function transactionOf({ columns }: History, { invocation, completion, outcome }: Operation): Transaction {
  const name = `T${invocation}`
  const answer = outcome === 'ok' ? columns.value[completion as number] : undefined
  const ops = operationsOf(name, columns.value[invocation], answer)
  return {
    name,
    ops,
    status: STATUS[outcome],
    session: columns.process[invocation] as number,
    start: invocation,
    end: completion ?? invocation,
  }
}

function anomalyOf(found: Found, operations: readonly Operation[]): Anomaly {
  const invocationOf = (txn: number) => (operations[txn] as Operation).invocation
  return {
    name: anomalyName(found),
    sentence: [...found.cycle, found].map(({ sentence }) => sentence).join(' '),
    ops: found.transactions
      .flatMap((txn) => [invocationOf(txn), operations[txn]?.completion ?? []].flat())
      .sort((a, b) => a - b),
    isolation: {
      breaks: isolationName(found.breaks),
      phenomenon: found.name,
      conclusion: found.sentence,
      isMinimal: found.isMinimal,
      keys: found.keys,
      cycle: found.cycle.map(({ from, to, kind, key, op, isAssumed, sentence }) => ({
        from: invocationOf(from),
        to: invocationOf(to),
        kind,
        ...(key === undefined ? {} : { key }),
        ...(op === undefined ? {} : { read: op }),
        ...(isAssumed === true ? { isAssumed } : {}),
        sentence,
      })),
    },
  }
}
