/**
 * Decides the levels from read committed to causal when the values of some reads do not identify their writers. A
 * backtracking search guesses the writers of each such read. Each guess only adds constraints, so a binary search finds
 * the first guess that causes a violation, and the earlier guesses that contribute to it. The search jumps back to
 * those.
 */
import type { Meter } from '../budget.ts'
import { type Decision, isRefutation, type Witness } from '../decision.ts'
import { firstIndex } from '../first-index.ts'
import { endsBefore, type History } from '../history.ts'
import type { Guarantee } from '../levels.ts'
import { ascending, minimalSubset } from '../minimal-subset.ts'
import type { Observation } from '../reads/observe.ts'
import { type AmbiguousRead, INITIAL, type Read, readOf } from '../reads/read.ts'
import { Reads } from '../reads/reads.ts'
import { decideWeak } from './weak.ts'

type Places = ReadonlyMap<number, number>

/**
 * One level of the backtracking search. `read` holds the writers currently guessed for one read, and `options` yields
 * the remaining guesses. `causes` holds the indexes of the earlier levels that contributed to the failure of its
 * guesses so far.
 */
type Choice = { readonly options: Iterator<readonly number[]>; read: Read; readonly causes: Set<number> }

/** The cost of one read in a pass over the history, counted in steps of the budget. */
const READ_STEPS = 20
/** The memory that one possible writer of a read takes, stored once in a list and once in a set. */
const SOURCE_BYTES = 40

/**
 * Searches for writers to assign to the reads that have several possible ones, such that the guarantee holds. `guess`
 * is a commit order that is valid for the reads with known writers, and decides which writers are tried first.
 */
export function chooseSources(observation: Observation, guarantee: Guarantee, guess: Witness, meter: Meter): Decision {
  const places = placesOf(guess)
  const ambiguous = observation.ambiguous.toSorted((a, b) => Number(places.get(a.txn)) - Number(places.get(b.txn)))
  holdSources(ambiguous, meter)
  const choices: Choice[] = []
  const decideFirst = (count: number) =>
    decideWith(
      observation,
      choices.slice(0, count).map(({ read }) => read),
      guarantee,
      meter,
    )
  for (let sound = 0; ; ) {
    for (const read of ambiguous.slice(choices.length)) {
      const options = sourcesOf(read, observation.indexed.history, places, meter)
      const first = options.next()
      if (first.done === true) return { suspects: [read.txn] }
      choices.push({ options, read: readOf(read, first.value), causes: new Set() })
    }
    const decision = decideFirst(choices.length)
    if (!isRefutation(decision)) return decision
    sound = firstIndex(sound, choices.length - 1, (at) => isRefutation(decideFirst(at + 1)))
    const { read } = choices[sound] as Choice
    const failsWith = (some: readonly number[]) =>
      isRefutation(decideWith(observation, [...some.map((at) => (choices[at] as Choice).read), read], guarantee, meter))
    let causes = minimalSubset([...choices.keys()].slice(0, sound), failsWith)
    for (;;) {
      const choice = choices[sound] as Choice
      for (const cause of causes) choice.causes.add(cause)
      const next = choice.options.next()
      if (next.done !== true) {
        choice.read = readOf(choice.read, next.value)
        break
      }
      if (choice.causes.size === 0) return { suspects: [read.txn, ...decision.suspects] }
      causes = ascending(choice.causes)
      sound = causes.pop() as number
    }
    choices.length = sound + 1
  }
}

/**
 * Decides the guarantee, assuming the given writers for some of the reads that have several possible writers. The other
 * such reads are ignored.
 */
export function decideWith(
  observation: Observation,
  chosen: readonly Read[],
  guarantee: Guarantee,
  meter: Meter,
): Decision {
  const { indexed } = observation
  const reads = new Reads(indexed, observation.reads)
  for (const read of chosen) reads.add(read)
  meter.spend(READ_STEPS * (indexed.readCount + indexed.history.length) + indexed.writes.count)
  const decision = decideWeak({ ...observation, reads }, guarantee, meter)
  if (isRefutation(decision)) return decision
  return { ...decision, readsFrom: chosen.map(({ txn, op, sources }) => ({ txn, op, sources })) }
}

/**
 * Returns the reads that have several possible writers, each with the writers that it sees in the execution `witness`.
 */
export function sourcesIn(witness: Witness, { ambiguous }: Observation, meter: Meter): Read[] {
  holdSources(ambiguous, meter)
  const places = placesOf(witness)
  const placeOf = (txn: number) => places.get(txn) ?? Number.POSITIVE_INFINITY
  const named = Map.groupBy(witness.readsFrom ?? [], ({ txn }) => txn)
  return ambiguous.map((read) => {
    const given = named.get(read.txn)?.find(({ op }) => op === read.op)
    if (given !== undefined) return readOf(read, given.sources)
    meter.spend(read.candidates.size)
    const snapshot = witness.snapshots?.[placeOf(read.txn)] ?? placeOf(read.txn)
    const seen = [...read.candidates].filter((txn) => placeOf(txn) < snapshot)
    if (read.key.kind === 'counter' || seen.length === 0) return readOf(read, seen)
    return readOf(read, [seen.reduce((a, b) => (placeOf(a) > placeOf(b) ? a : b))])
  })
}

function placesOf({ order }: Witness): Places {
  return new Map(order.map((txn, place) => [txn, place]))
}

function holdSources(reads: readonly AmbiguousRead[], meter: Meter): void {
  meter.hold(reads.reduce((bytes, { candidates }) => bytes + SOURCE_BYTES * candidates.size, 0))
}

/** Yields every list of writers that explains the value of the read, the likely ones first. */
function* sourcesOf(read: AmbiguousRead, history: History, places: Places, meter: Meter): Generator<readonly number[]> {
  meter.spend(READ_STEPS * read.candidates.size)
  const placeOf = (txn: number) => places.get(txn) ?? -1
  const writers = [...read.candidates].filter((txn) => txn !== read.txn).sort((a, b) => placeOf(a) - placeOf(b))
  const earlier = firstIndex(0, writers.length, (at) => placeOf(writers[at] as number) > placeOf(read.txn))
  if (read.key.kind === 'counter') {
    // Sort the increments that are concurrent with the reader or close to it to the end. The subset search changes its
    // mind about the last ones first, and these are the most doubtful.
    const distance = (txn: number) => Math.abs(placeOf(txn) - placeOf(read.txn))
    const overlaps = (txn: number) => Number(!endsBefore(history, txn, read.txn) && !endsBefore(history, read.txn, txn))
    writers.sort((a, b) => overlaps(a) - overlaps(b) || distance(b) - distance(a))
    yield* subsetsWithSum(read, writers, (txn) => placeOf(txn) < placeOf(read.txn), meter)
  } else {
    for (const txn of [...writers.slice(0, earlier).reverse(), ...writers.slice(earlier)])
      yield txn === INITIAL ? [] : [txn]
  }
}

function* subsetsWithSum(
  { key, sum }: AmbiguousRead,
  writers: readonly number[],
  isLikely: (txn: number) => boolean,
  meter: Meter,
): Generator<readonly number[]> {
  const amounts = writers.map((txn) => key.amounts?.get(txn) ?? 0)
  /**
   * `least[i]` and `most[i]` bound the sum of any subset of the increments from index `i` on. They prune the subset
   * search.
   */
  const least = new Float64Array(writers.length + 1)
  const most = new Float64Array(writers.length + 1)
  for (let at = writers.length - 1; at >= 0; at--) {
    least[at] = (least[at + 1] as number) + Math.min(0, amounts[at] as number)
    most[at] = (most[at + 1] as number) + Math.max(0, amounts[at] as number)
  }
  const taken: boolean[] = []
  let rest = sum
  const push = (takes: boolean) => {
    if (takes) rest -= amounts[taken.length] as number
    taken.push(takes)
  }
  for (;;) {
    meter.spend(2)
    const at = taken.length
    if (rest >= (least[at] as number) && rest <= (most[at] as number)) {
      if (at < writers.length) {
        push(isLikely(writers[at] as number))
        continue
      }
      yield writers.filter((_, index) => taken[index])
    }
    for (;;) {
      const took = taken.pop()
      if (took === undefined) return
      if (took) rest += amounts[taken.length] as number
      if (took !== isLikely(writers[taken.length] as number)) continue
      push(!took)
      break
    }
  }
}
