/**
 * The tests of the linearizability search. Random histories of many objects compare it with a plain reference search,
 * and special histories bound its number of steps. The search is a parameter, so that a copy with a planted error can
 * take the same tests.
 */
import {
  type CheckOptions,
  type CheckOutcome,
  ILLEGAL,
  type Model,
  type Operation,
  type RegisterInput,
  type RegisterOutput,
  replayProblem,
  type VersionedOutput,
  versionedRegister,
} from 'porcupine-ts'
import { Random } from '../../../harness/core/random.ts'
import { objectHistory, type Shape } from './object-histories.ts'
import {
  casObject,
  counterObject,
  kvObject,
  mutexObject,
  queueObject,
  registerObject,
  setObject,
  type TestObject,
} from './objects.ts'
import { randomHistory, versioned } from './random-histories.ts'
import { wingGongLowe } from './wing-gong-lowe.ts'

/** The exports of porcupine-ts, or of a copy with a planted error. */
export type Checker = {
  readonly ILLEGAL: unknown
  checkOperations<State, Input, Output>(
    model: Model<State, Input, Output>,
    operations: readonly Operation<Input, Output>[],
    options?: CheckOptions,
  ): CheckOutcome
}

const RECHECK_STEPS = 4_000
const STEPS = 40_000
/** A history with more operations than this counts as wide. Either search may leave a wide history undecided. */
const WIDE = 40

/**
 * Counts the histories by expected verdict and by kind. `widest` is the largest number of operations that were open at
 * once.
 */
export type Tally = {
  linearizable: number
  violation: number
  undecided: number
  crashed: number
  wide: number
  widest: number
}

/**
 * Checks `count` random histories of the object, counts them in `tally`, and describes the first wrong result, if any.
 * `steps` is the budget of the search. If that is too little for a history that the reference search decides, the
 * search gets a second try with the budget `again`.
 */
export function disagreement<State, Input, Output>(
  checker: Checker,
  object: TestObject<State, Input, Output>,
  seed: number,
  count: number,
  tally: Tally = { linearizable: 0, violation: 0, undecided: 0, crashed: 0, wide: 0, widest: 0 },
  steps = STEPS,
  again = steps,
): string | undefined {
  let i = -1
  for (const { history, isTrue } of historiesOf(object, seed, count)) {
    i++
    // A history without a falsified answer is legal by construction.
    const expected = isTrue || referenceVerdict(object.model, history)
    const problem = problemWith(checker, object.model, history, expected, steps, again)
    if (problem !== undefined) return `${object.model.name} ${i}: ${problem}: ${JSON.stringify(history)}`
    tally[expected === undefined ? 'undecided' : expected ? 'linearizable' : 'violation']++
    if (history.some((operation) => operation.return === undefined)) tally.crashed++
    if (history.length > WIDE) tally.wide++
    tally.widest = Math.max(tally.widest, openAtOnce(history))
  }
  return undefined
}

/** Returns the largest number of concurrent operations. A crashed operation stays open to the end of the history. */
function openAtOnce(history: readonly Operation<unknown, unknown>[]): number {
  const returns = history.flatMap(({ return: end }) => (end === undefined ? [] : [end])).sort((a, b) => a - b)
  let returned = 0
  let most = 0
  for (const [called, { call }] of history.entries()) {
    while ((returns[returned] ?? call) < call) returned++
    most = Math.max(most, called + 1 - returned)
  }
  return most
}

type Made<Input, Output> = { readonly history: readonly Operation<Input, Output>[]; readonly isTrue: boolean }

/**
 * This many histories are cached for each object and seed, with their reference verdicts, because every planted error
 * is tested against the same ones.
 */
const KEPT = 250
const kept = new Map<string, Made<unknown, unknown>[]>()
const verdicts = new WeakMap<object, Map<string, boolean | undefined>>()

function* historiesOf<State, Input, Output>(
  object: TestObject<State, Input, Output>,
  seed: number,
  count: number,
): Generator<Made<Input, Output>> {
  const stream = `battery ${object.model.name}`
  const known = (kept.get(`${seed} ${stream}`) ?? []) as Made<Input, Output>[]
  kept.set(`${seed} ${stream}`, known as Made<unknown, unknown>[])
  yield* known.slice(0, count)
  let skipped = known.length
  if (skipped >= count) return
  const random = Random.stream(seed, stream)
  for (let i = 0; i < count; i++) {
    const shape = shapeOf(random)
    const made = { history: objectHistory(random, object, shape), isTrue: shape.lieRate === 0 }
    if (skipped-- > 0) continue
    if (known.length < KEPT) known.push(made)
    yield made
  }
}

/**
 * Returns whether the plain reference search finds `cut(history)` linearizable, or undefined if it runs out of steps.
 * The result is cached for each history under the key `part`.
 */
function referenceVerdict<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  part = 'all',
  cut: (history: readonly Operation<Input, Output>[]) => readonly Operation<Input, Output>[] = (all) => all,
): boolean | undefined {
  const known = verdicts.get(history) ?? new Map<string, boolean | undefined>()
  verdicts.set(history, known)
  if (!known.has(part)) known.set(part, wingGongLowe(model, cut(history), JSON.stringify, RECHECK_STEPS).isLinearizable)
  return known.get(part)
}

function shapeOf(random: Random): Shape {
  const crashRate = random.pick([0, 0.05, 0.2, 0.35])
  const lieRate = random.pick([0, 0.05, 0.25])
  if (random.fraction() < 0.05) {
    const clients = random.integer(33, 64)
    const rates = { crashRate: crashRate / 4, lieRate: lieRate / 8 }
    return { operations: clients + 8, clients, values: 100, ...rates, eagerness: 0.3 }
  }
  const clients = random.integer(2, 6)
  return { operations: random.integer(3, 22), clients, values: random.integer(1, 4), crashRate, lieRate }
}

/**
 * Describes what is wrong with the search's result for one history. `expected` is the correct verdict, or undefined if
 * that is unknown.
 */
function problemWith<State, Input, Output>(
  checker: Checker,
  model: Model<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  expected: boolean | undefined,
  steps = STEPS,
  again = steps,
): string | undefined {
  const outcome = checker.checkOperations(translated(checker, model), history, { steps, decide: false })
  if (outcome.type === 'undecided') {
    const isHard = history.length > WIDE || referenceVerdict(model, history) === undefined
    if (isHard) return undefined
    return again > steps ? problemWith(checker, model, history, expected, again) : 'undecided'
  }
  if (outcome.type === 'linearizable') {
    const problem = replayProblem(model, history, outcome.order)
    if (problem !== undefined) return problem
    return expected === false ? 'linearizable, against the reference' : undefined
  }
  if (expected === true) return 'violation, against the reference'
  const end = history[outcome.failed]?.return
  if (end === undefined) return 'a crashed operation failed'
  if (referenceVerdict(model, history, `before ${end}`, (all) => before(all, end)) === false)
    return 'the failing prefix is not the shortest'
  if (referenceVerdict(model, history, `through ${end}`, (all) => through(all, end)) === true)
    return 'the failing prefix is legal'
  return undefined
}

/**
 * Returns the history up to just before position `end`. An operation that returns later loses its return but keeps its
 * answer.
 */
export function before<Input, Output>(history: readonly Operation<Input, Output>[], end: number) {
  return through(history, end - 0.5)
}

export function through<Input, Output>(history: readonly Operation<Input, Output>[], end: number) {
  const called = history.filter(({ call }) => call <= end)
  return called.map((operation): Operation<Input, Output> => {
    if (operation.return === undefined || operation.return <= end) return operation
    const { return: _, ...open } = operation
    return open
  })
}

/** Adapts a model to a copy of porcupine-ts, which recognises only its own ILLEGAL symbol. */
function translated<State, Input, Output>(
  { ILLEGAL: illegal }: Checker,
  model: Model<State, Input, Output>,
): Model<State, Input, Output> {
  return {
    ...model,
    step(state, input, output) {
      const next = model.step(state, input, output)
      return next === ILLEGAL ? (illegal as typeof ILLEGAL) : next
    },
  }
}

const VERSIONED = { operationsMax: 9, clients: 3, values: 3, crashRate: 0.2 }
const versionedHistories: (readonly Operation<RegisterInput, VersionedOutput>[])[] = []

/**
 * Compares the search with the reference on histories of the versioned register. There even a read can change the
 * model's state, because it reveals the revision that a crashed write made.
 */
function versionedDisagreement(checker: Checker, count: number): string | undefined {
  if (versionedHistories.length < count) {
    versionedHistories.length = 0
    const random = Random.stream(9, 'versioned')
    for (let i = 0; i < count; i++)
      versionedHistories.push(randomHistory(random, ['read', 'write', 'cas'], VERSIONED).map(versioned))
  }
  for (const [i, history] of versionedHistories.slice(0, count).entries()) {
    const expected = referenceVerdict(versionedRegister, history)
    const problem = problemWith(checker, versionedRegister, history, expected)
    if (problem !== undefined) return `versioned ${i}: ${problem}: ${JSON.stringify(history)}`
  }
  return undefined
}

/**
 * Runs the search on histories that it can decide quickly only by pruning, and describes the first one on which it
 * takes more steps than allowed.
 */
function tooManySteps(checker: Checker): string | undefined {
  const read = (value: number, call: number) => ({
    input: { f: 'read', value: null } as const,
    output: value,
    call,
    return: call + 1,
  })
  const write = (value: number, call: number) => ({ input: { f: 'write', value } as const, call })
  const range = (count: number) => Array.from({ length: count }, (_, i) => i)
  const { enables: _, ...register } = registerObject.model
  const { enables: __, ...casRegister } = casObject.model
  const add = { f: 'add', value: 1 } as const
  const steps = <State, Input, Output>(
    model: Model<State, Input, Output>,
    operations: readonly Operation<Input, Output>[],
  ) => checker.checkOperations(translated(checker, model), operations, { steps: 50_000, decide: false }).steps
  const bounds: readonly (readonly [string, number, number])[] = [
    ['idle: crashed writes', 3500, steps(register, [...range(40).map((i) => write(i, i)), read(-1, 100)])],
    [
      'enabling: crashed writes of which none is what was read',
      60,
      steps(registerObject.model, [...range(40).map((i) => write(i, i)), read(-1, 100)]),
    ],
    [
      'enabling: of crashed writes the one that was read',
      160,
      steps(registerObject.model, [
        ...range(40).map((i) => write(i, i)),
        ...range(40).map((i) => read(39 - i, 100 + 2 * i)),
      ]),
    ],
    [
      'symmetry: identical crashed adds',
      500,
      steps(counterObject.model, [
        ...range(20).map((i) => ({ input: add, call: i })),
        { input: { f: 'read', value: null } as const, output: 99, call: 100, return: 101 },
      ]),
    ],
    [
      'twins: identical adds',
      700,
      steps(counterObject.model, [
        ...range(16).map((i) => ({ input: add, call: i, output: 0, return: 200 + i })),
        { input: { f: 'read', value: null } as const, output: 99, call: 100, return: 101 },
      ]),
    ],
    [
      'closure: reads beside a read of garbage',
      1200,
      steps(register, [
        ...range(4).map((i) => ({ ...write(i, 0), output: i, return: 90 + i })),
        ...range(16).map((i) => ({ ...read(i % 4, 1 + i), return: 50 + i })),
        read(-1, 95),
      ]),
    ],
    [
      'dominance: many crashed operations',
      15_000,
      crashed(0.05).reduce((sum, history) => sum + steps(casRegister, history), 0),
    ],
    [
      'just in time: a long quiet history',
      2500,
      steps(
        register,
        range(400).flatMap((i) => [
          { ...write(i, 10 * i), output: i, return: 10 * i + 3 },
          { ...write(i + 1000, 10 * i + 1), output: i, return: 10 * i + 4 },
          read(i + 1000, 10 * i + 5),
        ]),
      ),
    ],
  ]
  const over = bounds.find(([, most, taken]) => taken > most)
  return over === undefined ? undefined : `${over[0]}: ${over[2]} steps, more than ${over[1]}`
}

const crashedHistories = new Map<number, readonly (readonly Operation<RegisterInput, RegisterOutput>[])[]>()

/** Returns longer histories in which many operations crash. */
function crashed(lieRate: number) {
  const known = crashedHistories.get(lieRate)
  if (known !== undefined) return known
  const random = Random.stream(5, 'dominance')
  const shape = { operations: 100, clients: 5, values: 4, crashRate: 0.15, lieRate }
  const made = Array.from({ length: lieRate === 0 ? 60 : 15 }, () => objectHistory(random, casObject, shape))
  crashedHistories.set(lieRate, made)
  return made
}

/** Names the first history that is legal by construction but for which the search gives a wrong result. */
function notFoundLegal(checker: Checker): string | undefined {
  const wrong = crashed(0).findIndex((history) => problemWith(checker, casObject.model, history, true) !== undefined)
  return wrong === -1 ? undefined : `legal history ${wrong} of many crashed operations`
}

const varied: Made<RegisterInput, RegisterOutput>[] = []

/**
 * Tests the search on long histories in which all values differ. They have so many distinct operations that the search
 * cannot cache the model's transitions in its dense table.
 */
function variedDisagreement(checker: Checker): string | undefined {
  const random = Random.stream(13, 'varied')
  for (let i = varied.length; i < 12; i++) {
    const lieRate = i % 2 === 0 ? 0 : 0.01
    const shape = { operations: 400, clients: 3, values: 0, crashRate: 0.01, lieRate }
    varied.push({ history: objectHistory(random, casObject, shape), isTrue: lieRate === 0 })
  }
  for (const [i, { history, isTrue }] of varied.entries()) {
    const expected = isTrue || referenceVerdict(casObject.model, history)
    const problem = problemWith(checker, casObject.model, history, expected)
    if (problem !== undefined) return `varied ${i}: ${problem}`
  }
  return undefined
}

export const OBJECTS = [
  kvObject,
  registerObject,
  casObject,
  queueObject,
  mutexObject,
  setObject,
  counterObject,
] as unknown as readonly TestObject<unknown, unknown, unknown>[]

/** Runs all tests on the search, and describes the first failure. It returns undefined if all pass. */
export function failing(checker: Checker, count: number): string | undefined {
  const quick = tooManySteps(checker) ?? versionedDisagreement(checker, count)
  if (quick !== undefined) return quick
  for (const object of OBJECTS) {
    const problem = disagreement(checker, object, 3, count)
    if (problem !== undefined) return problem
  }
  return notFoundLegal(checker) ?? variedDisagreement(checker)
}
