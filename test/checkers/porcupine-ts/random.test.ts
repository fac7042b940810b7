/**
 * Compares the search with brute-force implementations on random histories. Its verdict must always be right, and both
 * legal and illegal histories must be frequent.
 */
import assert from 'node:assert/strict'
import {
  casRegister,
  checkOperations,
  type Model,
  type Operation,
  register,
  replayProblem,
  versionedRegister,
} from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../harness/core/random.ts'
import { isLinearizableByBruteForce, isVersionedLinearizableByBruteForce } from '../support/brute-force.ts'
import { concrete, randomHistory, unversioned, versioned } from '../support/random-histories.ts'

const HISTORIES = 24_000
const SHAPES = [
  { operationsMax: 7, clients: 2, values: 2 },
  { operationsMax: 7, clients: 3, values: 3 },
  { operationsMax: 7, clients: 5, values: 3 },
]
const ALL = ['read', 'write', 'cas'] as const

type Counts = { linearizable: number; violation: number; crashed: number }

function compare<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  expected: boolean,
  counts: Counts,
): void {
  const outcome = checkOperations(model, operations)
  const wanted = expected ? 'linearizable' : 'violation'
  if (outcome.type !== wanted) expect.fail(`${outcome.type}, not ${wanted}: ${JSON.stringify(operations)}`)
  if (outcome.type === 'linearizable') assert.equal(replayProblem(model, operations, outcome.order), undefined)
  if (outcome.type === 'violation') {
    // This checks that the search blames the right return: the history is linearizable up to just before that return,
    // and not linearizable with it.
    const end = operations[outcome.failed]?.return as number
    const before = cutAt(operations, end - 0.5)
    assert.equal(isLinearizableByBruteForce(model, before), true)
    assert.equal(isLinearizableByBruteForce(model, cutAt(operations, end)), false)
    assert.equal(replayProblem(model, before, reindex(operations, end - 0.5, outcome.deepest)), undefined)
  }
  counts[wanted]++
  if (operations.some((operation) => operation.return === undefined)) counts.crashed++
}

/** Returns the operations that were called by `end`. Those that return later become pending, but keep their answers. */
function cutAt<Input, Output>(operations: readonly Operation<Input, Output>[], end: number) {
  return operations
    .filter(({ call }) => call <= end)
    .map((operation): Operation<Input, Output> => {
      if (operation.return === undefined || operation.return <= end) return operation
      const { return: _, ...pending } = operation
      return pending
    })
}

function reindex(operations: readonly { readonly call: number }[], end: number, order: readonly number[]) {
  const kept = operations.flatMap(({ call }, index) => (call <= end ? [index] : []))
  return order.map((index) => kept.indexOf(index))
}

function frequent({ linearizable, violation, crashed }: Counts): void {
  expect(linearizable).toBeGreaterThan(HISTORIES / 6)
  expect(violation).toBeGreaterThan(HISTORIES / 6)
  expect(crashed).toBeGreaterThan(HISTORIES / 6)
}

describe('the search agrees with brute force on random small histories with crashed operations', () => {
  it.each([
    { model: register, functions: ['read', 'write'] as const },
    { model: casRegister, functions: ALL },
  ])('for the model $model.name', ({ model, functions }) => {
    const random = Random.stream(1, model.name)
    const counts = { linearizable: 0, violation: 0, crashed: 0 }
    for (let i = 0; i < HISTORIES; i++) {
      const operations = randomHistory(random, functions, random.pick(SHAPES)).map(unversioned)
      compare(model, operations, isLinearizableByBruteForce(model, operations), counts)
    }
    frequent(counts)
  })

  it('for the model versioned-register, which also agrees with trying all concrete revisions', () => {
    const random = Random.stream(2, 'versioned-register')
    const counts = { linearizable: 0, violation: 0, crashed: 0 }
    for (let i = 0; i < HISTORIES; i++) {
      const history = randomHistory(random, ALL, random.pick(SHAPES))
      const operations = history.map(versioned)
      const expected = isLinearizableByBruteForce(versionedRegister, operations)
      compare(versionedRegister, operations, expected, counts)
      const concretely = isVersionedLinearizableByBruteForce(history.map(concrete), 17)
      if (concretely !== expected)
        expect.fail(`model ${expected}, concrete ${concretely}: ${JSON.stringify(operations)}`)
    }
    frequent(counts)
  })
})
