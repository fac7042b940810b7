/**
 * Tests the option that sets a model's initial state. Each shipped model must accept its own example of such a state,
 * and starting from it must change the verdict.
 */
import { checkHistory, checkText, modelOf, SHIPPED_MODELS, shippedModel, WrongValue } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'

/** For each model, a first operation that is legal only if the object starts in the model's example state. */
const SEEN: { readonly [model: string]: readonly [f: string, asked: string, answered: string] } = {
  register: ['read', 'nil', '0'],
  'cas-register': ['cas', '[0 1]', '[0 1]'],
  'versioned-register': ['read', 'nil', '[7 "a"]'],
  'multi-register': ['txn', '[[:r :x nil] [:r :y nil]]', '[[:r :x 0] [:r :y 0]]'],
  'list-append': ['txn', '[[:r :x nil]]', '[[:r :x [1 2]]]'],
  kv: ['get', 'nil', '"a"'],
  counter: ['read', 'nil', '10'],
  set: ['read', 'nil', '[3 2 1]'],
  'fifo-queue': ['dequeue', 'nil', '1'],
  'unordered-queue': ['dequeue', 'nil', '2'],
  stack: ['pop', 'nil', '3'],
  'priority-queue': ['dequeue', 'nil', '3'],
  'append-log': ['read', '1', '[2 3]'],
  mutex: ['release', 'nil', 'nil'],
  'owner-mutex': ['release', '3', 'nil'],
  'reentrant-mutex': ['release', '3', 'nil'],
  'semaphore:2': ['release', '1', 'nil'],
}

const historyOf = ([f, asked, answered]: readonly [string, string, string]) =>
  `{:process 0, :type :invoke, :f :${f}, :value ${asked}}\n{:process 0, :type :ok, :f :${f}, :value ${answered}}`

describe.each(Object.entries(SEEN))('the model %s', (model, seen) => {
  it('starts in its example state if that is given as the initial state', () => {
    const initial = shippedModel(model)?.initial?.example
    expect(checkText('h', historyOf(seen), { model }).exitCode).toBe(1)
    const { exitCode, output } = checkText('h', historyOf(seen), { model, initial, json: true })
    expect(exitCode).toBe(0)
    // The output must not count or list the synthetic operations that set up the initial state.
    expect(JSON.parse(output)).toMatchObject({ operations: 1, order: [{ invoked: 1 }] })
  })
})

it('every shipped model accepts an initial state, and these tests cover each of them', () => {
  const names = SHIPPED_MODELS.map(({ name }) => name.replace('N', '2'))
  expect(names.filter((name) => shippedModel(name)?.initial === undefined)).toEqual([])
  // A fresh lock accepts any fencing token, so for this model the initial state makes a history illegal instead of
  // legal.
  expect(names.filter((name) => !(name in SEEN))).toEqual(['fenced-mutex'])
  const fence = historyOf(['acquire', 'nil', '33'])
  expect(checkText('h', fence, { model: 'fenced-mutex' }).exitCode).toBe(0)
  expect(checkText('h', fence, { model: 'fenced-mutex', initial: '33' }).exitCode).toBe(1)
})

it('an initial state applies to each key of the history, including numeric keys', () => {
  const reads = [1, 2].map((key) => historyOf(['read', `[${key} nil]`, `[${key} 5]`])).join('\n')
  expect(checkHistory(reads, modelOf('register'), { initial: 5 })).toMatchObject({ verdict: 'linearizable', keys: 2 })
  expect(checkHistory(reads, modelOf('register'), { initial: 6 }).verdict).toBe('violation')
  const txn = historyOf(['txn', '[[:r 1 nil] [:r 2 nil]]', '[[:r 1 5] [:r 2 6]]'])
  for (const initial of ['{1 5, 2 6}', '{"1": 5, "2": 6}', `'{"1":5,"2":6}'`])
    expect(checkText('h', txn, { model: 'multi-register', initial }).exitCode).toBe(0)
})

it('an initial state is shown in a violation that involves it, and is rejected if it does not fit the model', () => {
  const { output } = checkText('h', historyOf(['read', 'nil', 'nil']), { model: 'register', initial: '5' })
  expect(output).toContain('write 5  (before the history, by the first state)')
  expect(() => checkText('h', historyOf(['read', 'nil', 'nil']), { model: 'register', initial: '[1]' })).toThrow(
    'the first state of register is a plain value, not [1]',
  )
  expect(() => checkText('h', '', { model: 'register', initial: '1 2' })).toThrow(WrongValue)
})
