/**
 * Contradictions that tests plant in legal histories of the built-in models. Each can be proved from a few operations
 * or by counting, regardless of the other operations and of the outcome of crashed ones. A history that contains one is
 * therefore illegal by construction. A plant returns undefined if the history has no suitable place for it.
 */
import type { Operation } from 'porcupine-ts'
import type { Random } from '../../../harness/core/random.ts'

// biome-ignore lint/suspicious/noExplicitAny: inputs and outputs of all models
type Each = Operation<any, any>
export type History = readonly Each[]
export type Contradiction = (random: Random, history: History) => History | undefined

const isBefore = (a: Each, b: Each) => a.return !== undefined && a.return < b.call
const returned = (each: Each) => each.return !== undefined
const answering = (history: History, changed: Each, output: unknown) =>
  history.map((each) => (each === changed ? { ...each, output } : each))

/** Tries the candidates in random order, and returns the first result of `find` that is defined. */
function firstOf<Found>(random: Random, candidates: History, find: (each: Each) => Found | undefined) {
  for (const each of random.shuffle(candidates)) {
    const found = find(each)
    if (found !== undefined) return found
  }
  return undefined
}

/**
 * Plants an outdated answer: the read `early` sees a value, an irreversible change returns, and then the read `late`,
 * which has the same input, sees that value again. `ends` decides whether a change invalidates what `early` saw.
 */
const backAgain =
  (isRead: (each: Each) => boolean, ends: (change: Each, early: Each) => boolean): Contradiction =>
  (random, history) =>
    firstOf(
      random,
      history.filter((each) => returned(each) && isRead(each)),
      (early) => {
        const change = history.find((each) => isBefore(early, each) && returned(each) && ends(each, early))
        if (change === undefined) return undefined
        const late = history.find((each) => isBefore(change, each) && returned(each) && asksSame(each, early))
        return late && answering(history, late, early.output)
      },
    )

const asksSame = (a: Each, b: Each) => JSON.stringify(a.input) === JSON.stringify(b.input)

/** Makes a read see the initial value after a change has returned, although no operation can restore that value. */
const initialAgain =
  (initial: unknown, isChange: (each: Each) => boolean): Contradiction =>
  (random, history) =>
    firstOf(
      random,
      history.filter((each) => returned(each) && isRead(each)),
      (read) =>
        history.some((each) => isBefore(each, read) && isChange(each)) ? answering(history, read, initial) : undefined,
    )

const isRead = ({ input: { f } }: Each) => f === 'read' || f === 'get'
const isWrite = ({ input: { f } }: Each) => f === 'write'

/**
 * Makes a read see an overwritten value: every operation that can have written it returned before a later write was
 * called.
 */
const staleRead: Contradiction = (random, history) =>
  firstOf(
    random,
    history.filter((each) => returned(each) && isRead(each)),
    (read) => {
      const last = history.findLast((each) => isWrite(each) && isBefore(each, read))
      if (last === undefined) return undefined
      const written = ({ input: { f, value } }: Each) => (f === 'write' ? value : f === 'cas' ? value[1] : undefined)
      const values = new Set(history.filter((each) => isBefore(each, last)).map(written))
      for (const each of history) if (!isBefore(each, last)) values.delete(written(each))
      values.delete(undefined)
      const stale = [...values].at(-1)
      return stale === undefined || stale === last.input.value ? undefined : answering(history, read, stale)
    },
  )

/** Makes a value come out of a collection once more than it was put in. */
const takenTwice: Contradiction = (random, history) => {
  const takes = history.filter((each) => each.input.value === null && returned(each))
  return firstOf(random, takes, (take) => {
    const other = takes.find((each) => each !== take && each.output !== null && each.output !== take.output)
    if (other === undefined) return undefined
    const count = (those: History, value: (each: Each) => unknown) =>
      those.filter((each) => value(each) === other.output).length
    const puts = count(history, ({ input }) => input.value)
    const planted = answering(history, take, other.output)
    const taken = count(planted.filter(returned), ({ input, output }) => (input.value === null ? output : undefined))
    return taken > puts ? planted : undefined
  })
}

/**
 * Makes a take find the collection empty, although more values were put in before it than all other takes can have
 * removed.
 */
const emptyTooSoon: Contradiction = (random, history) =>
  firstOf(
    random,
    history.filter((each) => each.input.value === null && (each.output ?? null) !== null),
    (take) => {
      if (!returned(take)) return undefined
      const there = history.filter((each) => each.input.value !== null && isBefore(each, take)).length
      const taken = history.filter(
        (each) =>
          each !== take && each.input.value === null && each.output !== null && each.call < (take.return as number),
      ).length
      return there > taken ? answering(history, take, null) : undefined
    },
  )

/**
 * Makes two values come out in the wrong order, although both were present when the first take was called. `isFirst`
 * receives the two puts, and decides whether the value of the first must come out first.
 */
const swapped =
  (isFirst: (a: Each, b: Each) => boolean): Contradiction =>
  (random, history) => {
    const putOf = new Map(history.flatMap((each) => (each.input.value === null ? [] : [[each.input.value, each]])))
    if (putOf.size < history.filter((each) => each.input.value !== null).length) return undefined
    const takes = history.filter((each) => each.input.value === null && returned(each) && each.output !== null)
    return firstOf(random, takes, (early) => {
      const first = putOf.get(early.output) as Each
      const late = takes.find((each) => {
        const second = putOf.get(each.output) as Each
        return isBefore(early, each) && isBefore(first, early) && isBefore(second, early) && isFirst(first, second)
      })
      return late && answering(answering(history, early, late.output), late, early.output)
    })
  }

/** Adds a new client that acquires a permit when none can be free, or releases one when nobody can hold one. */
const lockedTwice =
  (f: 'acquire' | 'release', permits: number): Contradiction =>
  (random, history) => {
    const amount = ({ input }: Each) => (input.value as number | null) ?? 1
    const other = f === 'acquire' ? 'release' : 'acquire'
    const moments = history.flatMap(({ return: end }) => (end === undefined ? [] : [end]))
    for (const moment of random.shuffle(moments)) {
      const sum = (those: History) => those.reduce((all, each) => all + amount(each), 0)
      const definitely = sum(history.filter((each) => each.input.f === f && (each.return ?? moment + 1) <= moment))
      const maybe = sum(history.filter((each) => each.input.f === other && each.call <= moment))
      const room = f === 'acquire' ? permits - (definitely - maybe) : maybe - definitely
      if (room >= 1) continue
      const input = { f, value: history[0]?.input.value === null ? null : 1, owner: -1 }
      return [...history, { input, output: true, call: moment + 0.25, return: moment + 0.5 }]
    }
    return undefined
  }

/** Gives an acquire a fencing token that is not greater than the token of an earlier, completed acquire. */
const oldFence: Contradiction = (random, history) => {
  const acquires = history.filter((each) => each.input.f === 'acquire' && returned(each))
  return firstOf(random, acquires, (late) => {
    const early = acquires.find((each) => isBefore(each, late))
    return early && answering(history, late, early.output - random.integer(0, 1))
  })
}

/** Makes a read of a counter return more than any subset of the increments called so far can add up to. */
const sumTooHigh: Contradiction = (random, history) =>
  firstOf(
    random,
    history.filter((each) => returned(each) && isRead(each)),
    (read) => {
      const adds = history.filter((each) => each.input.f === 'add')
      const most = adds.filter((each) => each.input.value > 0 && each.call < (read.return as number))
      const sure = adds.filter((each) => each.input.value < 0 && isBefore(each, read))
      return answering(
        history,
        read,
        [...most, ...sure].reduce((sum, each) => sum + each.input.value, 1),
      )
    },
  )

/** Makes a read miss an element that was added before the read and that nobody had begun to remove. */
const missed: Contradiction = (random, history) =>
  firstOf(
    random,
    history.filter((each) => returned(each) && isRead(each)),
    (read) => {
      const isGone = (value: unknown) =>
        history.some(
          ({ input, call }) => input.f === 'remove' && input.value === value && call < (read.return as number),
        )
      const add = history.find((each) => each.input.f === 'add' && isBefore(each, read) && !isGone(each.input.value))
      return (
        add &&
        answering(
          history,
          read,
          read.output.filter((element: unknown) => element !== add.input.value),
        )
      )
    },
  )

/** Makes a read see an element before anybody began to add it. */
const tooEarly: Contradiction = (random, history) =>
  firstOf(
    random,
    history.filter((each) => returned(each) && isRead(each)),
    (read) => {
      const isThere = (value: unknown) =>
        history.some(({ input, call }) => input.f === 'add' && input.value === value && call < (read.return as number))
      const add = history.find((each) => each.input.f === 'add' && !isThere(each.input.value))
      return add && answering(history, read, [...read.output, add.input.value])
    },
  )

/** Gives two appends the same offset. */
const offsetTwice: Contradiction = (random, history) => {
  const appends = history.filter((each) => each.input.f === 'append' && returned(each))
  return firstOf(random, appends, (append) => {
    const other = appends.find((each) => each !== append)
    return other && answering(history, append, other.output)
  })
}

/** Returns true for a transaction that only reads. */
const readsOnly = ({ input }: Each) => input.value.every(([f]: readonly string[]) => f === 'r')
const writes = (change: Each, keys: readonly string[]) =>
  change.input.value.some(([f, key]: readonly string[]) => f !== 'r' && keys.includes(key as string))
const keysOf = ({ input }: Each) => input.value.map(([, key]: readonly string[]) => key)

/** Makes a transaction read null from a register after a transaction that wrote the register has returned. */
const nullAgain: Contradiction = (random, history) =>
  firstOf(
    random,
    history.filter((each) => returned(each) && readsOnly(each)),
    (read) => {
      if (!history.some((each) => isBefore(each, read) && writes(each, [keysOf(read)[0]]))) return undefined
      const [[f, key], ...others] = read.output
      return answering(history, read, [[f, key, null], ...others])
    },
  )

const isApplied = ({ output }: Each) => output?.applied !== false
const FIFO = (first: Each, second: Each) => isBefore(first, second)
const LIFO = (first: Each, second: Each) => isBefore(second, first)
const GREATEST = (first: Each, second: Each) => first.input.value > second.input.value
const isOfPieces = (history: History) => history.every(({ input }) => input.f === 'get' || input.value.endsWith(';'))

/** Restricts a planted contradiction to histories in which no value is written twice. */
const ifOnce =
  (plant: Contradiction): Contradiction =>
  (random, history) => {
    const values = history.flatMap(({ input: { f, value } }) =>
      f === 'read' || f === 'get' ? [] : [JSON.stringify(f === 'cas' ? value[1] : value)],
    )
    return new Set(values).size === values.length ? plant(random, history) : undefined
  }

const registerChange = (each: Each) => isWrite(each) || (each.input.f === 'cas' && isApplied(each))
const REGISTER = [initialAgain(null, isWrite), staleRead, ifOnce(backAgain(isRead, registerChange))]
const HELD = [takenTwice, emptyTooSoon]

export const CONTRADICTIONS: { readonly [model: string]: readonly Contradiction[] } = {
  register: REGISTER,
  'cas-register': REGISTER,
  'versioned-register': [initialAgain([0, null], isWrite), backAgain(isRead, registerChange)],
  'multi-register': [nullAgain, ifOnce(backAgain(readsOnly, (change, early) => writes(change, keysOf(early))))],
  'list-append': [backAgain(readsOnly, (change) => !readsOnly(change))],
  mutex: [lockedTwice('acquire', 1), lockedTwice('release', 1)],
  'owner-mutex': [lockedTwice('acquire', 1), lockedTwice('release', 1)],
  'reentrant-mutex': [lockedTwice('acquire', 1), lockedTwice('release', 1)],
  'fenced-mutex': [oldFence],
  kv: [
    initialAgain('', ({ input: { f } }) => f !== 'get'),
    (random, history) =>
      isOfPieces(history)
        ? backAgain(
            ({ input, output }) => input.f === 'get' && output !== '',
            ({ input }) => input.f !== 'get',
          )(random, history)
        : undefined,
  ],
  counter: [
    sumTooHigh,
    (random, history) =>
      history.every(({ input }) => input.value === null || input.value === 1)
        ? backAgain(isRead, ({ input }) => input.f === 'add')(random, history)
        : undefined,
  ],
  set: [missed, tooEarly],
  'fifo-queue': [...HELD, swapped(FIFO)],
  'unordered-queue': HELD,
  stack: [...HELD, swapped(LIFO)],
  'priority-queue': [...HELD, swapped(GREATEST)],
  'append-log': [
    offsetTwice,
    backAgain(
      ({ input, output }) => input.f === 'read' && output.length > 0,
      ({ input }) => input.f === 'append',
    ),
  ],
  'semaphore:1': [lockedTwice('acquire', 1), lockedTwice('release', 1)],
  'semaphore:4': [lockedTwice('acquire', 4), lockedTwice('release', 4)],
}
