/**
 * Compares the checker with a naive implementation that examines every pair of operations, on small random register
 * histories, most of which have one falsified answer. It also checks that no history that the checker rejects is
 * linearizable.
 */
import { checkOperations, versionedRegister } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { acknowledgedWrites } from '../../../checkers/acknowledged-writes/acknowledged-writes.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import type { Json } from '../../../harness/core/json.ts'
import { Random } from '../../../harness/core/random.ts'
import { REGISTER_SCHEMA } from '../../../harness/workloads/register-schema.ts'
import { type RandomOperation, randomHistory, versioned } from '../support/random-histories.ts'

const RUN: RunFacts = {
  schema: REGISTER_SCHEMA,
  model: 'versioned-register',
  requestedFaults: [],
  expectsFinalPhase: false,
}
const HISTORIES = 6_000

/** Builds a history in time order, with a separate process for each operation. */
function historyOf(operations: readonly RandomOperation[]): History {
  const builder = new HistoryBuilder()
  const events = operations.flatMap((operation, process) => {
    const { output } = versioned(operation)
    const call = { at: operation.call, process, type: 'invoke' as const, value: operation.input.value as Json }
    if (operation.return === undefined) return [{ ...call, f: operation.input.f }]
    const end = { at: operation.return, process, type: 'ok' as const, value: output as Json }
    return [call, end].map((event) => ({ ...event, f: operation.input.f }))
  })
  for (const { at, ...op } of events.sort((a, b) => a.at - b.at))
    builder.add({ ...op, index: builder.length, time: at })
  return builder.finish()
}

/**
 * Decides by brute force. `missed` is true if a read is older than a change that was acknowledged before it began, or a
 * change is no newer than one. `unwritten` is true if an operation saw a value that nobody can have written. An applied
 * compare-and-set sees the value that it replaced.
 */
function isBrokenByBruteForce(operations: readonly RandomOperation[]): {
  missed: boolean
  unwritten: boolean
  due: boolean
} {
  const isChange = ({ input, answer }: RandomOperation) => input.f !== 'read' && answer?.applied === true
  const writes = ({ input }: RandomOperation) => (input.f === 'cas' ? input.value[1] : input.value)
  const observations = operations.filter((operation) => operation.answer !== undefined && !isChange(operation))
  const pairs = observations.flatMap((observation) =>
    operations
      .filter((change) => isChange(change) && change.return !== undefined && change.return < observation.call)
      .map((change) => (observation.answer?.revision ?? 0) < (change.answer?.revision ?? 0)),
  )
  const changes = operations.filter((operation) => isChange(operation) && operation.return !== undefined)
  const goesBack = changes.some(({ call, answer: { revision = 0 } = {} }) =>
    changes.some((change) => (change.return ?? 0) < call && revision <= (change.answer?.revision ?? 0)),
  )
  const replaced = changes.flatMap(({ input, return: end = 0 }) =>
    input.f === 'cas' ? [{ value: input.value[0] as Json, end }] : [],
  )
  const seen = observations.map(({ answer, return: end = 0 }) => ({ value: (answer?.value ?? null) as Json, end }))
  const unwritten = [...seen, ...replaced].some(({ value, end }) => {
    const tried = operations.filter(({ input, call }) => input.f !== 'read' && call < end)
    return value !== null && !tried.some((operation) => writes(operation) === value)
  })
  return { missed: pairs.includes(true) || goesBack, unwritten, due: pairs.length > 0 }
}

describe('acknowledged-writes and a brute-force check', () => {
  it(`agree on ${HISTORIES} small histories, and no rejected history is linearizable`, () => {
    const met = { missed: 0, unwritten: 0, valid: 0, unknown: 0 }
    for (let seed = 0; seed < HISTORIES; seed++) {
      const shape = { operationsMax: 9, clients: 3, values: 4 }
      const operations = randomHistory(Random.stream(seed, 'history'), ['read', 'write', 'cas'], shape)
      const { verdict, anomalies } = acknowledgedWrites.check(historyOf(operations), RUN, DEFAULT_BUDGET)
      const naive = isBrokenByBruteForce(operations)
      const expected = naive.missed || naive.unwritten ? 'invalid' : naive.due ? 'valid' : 'unknown'
      expect([seed, verdict]).toEqual([seed, expected])
      const names = new Set(anomalies.map(({ name }) => name))
      expect([seed, names.has('lost-write') || names.has('stale-read')]).toEqual([seed, naive.missed])
      expect([seed, names.has('garbage-read')]).toEqual([seed, naive.unwritten])
      if (verdict === 'invalid') {
        const sorted = [...operations].sort((a, b) => a.call - b.call).map(versioned)
        expect([seed, checkOperations(versionedRegister, sorted, DEFAULT_BUDGET).type]).toEqual([seed, 'violation'])
      }
      if (verdict === 'valid' || verdict === 'unknown') met[verdict] += 1
      if (naive.missed) met.missed += 1
      if (naive.unwritten) met.unwritten += 1
    }
    for (const [what, times] of Object.entries(met)) expect(times, what).toBeGreaterThan(100)
  })
})
