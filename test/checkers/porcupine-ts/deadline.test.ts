/** Tests deadlines with a fake clock, and the option that skips the replay of a linearization. */
import { checkHistory, checkOperations, historyText, ILLEGAL, type Model, modelOf, type Operation } from 'porcupine-ts'
import { expect, it } from 'vitest'

/** In this model every order leads to a different state, and no order makes the last operation legal. */
const hard: Model<string, number, string> = {
  name: 'orders',
  init: '',
  step: (state, input) => (input === 8 ? ILLEGAL : `${state}${input}`),
  describe: String,
}
const operations: readonly Operation<number, string>[] = Array.from({ length: 9 }, (_, i) => ({
  input: i,
  output: '',
  call: i,
  return: 100 + i,
}))

it('the search gives up at the deadline, and reports the deadline as the reason', () => {
  let now = 0
  const outcome = checkOperations(hard, operations, { deadline: 3, clock: () => now++ })
  expect(outcome).toMatchObject({ type: 'undecided', budget: 'deadline' })
  // The fake clock advances at each reading, and the search reads it before each batch of steps. Two batches run before
  // the deadline.
  expect(outcome.steps).toBe(400)
})

it('a deadline has no effect while the clock stands still, and a step limit that is reached first is reported', () => {
  const decided = checkOperations(hard, operations)
  expect(decided.type).toBe('violation')
  expect(checkOperations(hard, operations, { deadline: 1, clock: () => 7 })).toEqual(decided)
  expect(checkOperations(hard, operations, { deadline: 1, clock: () => 7, steps: 600 })).toMatchObject({
    budget: 'steps',
  })
})

it('a deadline uses the real clock by default, and a deadline of NaN is rejected', () => {
  expect(checkOperations(hard, operations, { deadline: 0 })).toMatchObject({ type: 'undecided', budget: 'deadline' })
  expect(() => checkOperations(hard, operations, { deadline: Number.NaN })).toThrow('a deadline of NaN ms')
})

it('a linearization is replayed unless validation is turned off, and the output says whether it was', () => {
  const lines = ['invoke', 'ok'].map((type) => `{"process":0,"type":"${type}","f":"write","value":1}`).join('\n')
  const [validated, bare] = [true, false].map((validate) => checkHistory(lines, modelOf('register'), { validate }))
  expect([validated, bare]).toMatchObject([{ validated: true }, { validated: false }])
  expect(historyText('h', validated as never)).toContain('was found, and replayed.')
  expect(historyText('h', bare as never)).toContain('was found.')
})
