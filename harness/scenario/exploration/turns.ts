/**
 * Says what kind of test each seed draws. Consecutive seeds take turns, so that even a short search has every kind, and has the short
 * ones first. A search begins at the start of a cycle.
 */
import { AIMED, AIMED_POWER } from '../../core/plan/aimed.ts'
import { FILE_POINTS, FILE_POINTS_ERROR, LOG_POINTS, LOG_POINTS_POWER } from '../../core/plan/sweeps.ts'

/** A turn takes the first of its `plans` that is possible, and otherwise draws families of faults. A storm has many short faults. */
export type RandomTurn = {
  readonly plans?: readonly string[]
  readonly pace?: 'storm' | 'long'
  /** One procedure, such as a rolling restart, would take most of a storm's time. */
  readonly skipsProcedures?: true
}

export type SeedTurn<Form> = RandomTurn | { readonly form: Form }

/** The forms of `ordeal guarantees`. The `early` ones are known to catch the most mistakes in the least time. */
export type FormsToDraw<Form> = { readonly early: readonly Form[]; readonly others: readonly Form[] }

/** The cycle has a prime length, as each round of turns in it does, so that a shard, which takes every nth seed, passes through all of them. */
const CYCLE = 101
const STORM: RandomTurn = { pace: 'storm', skipsProcedures: true }
const ANY_STORM: RandomTurn = { pace: 'storm' }

/** Rounds a random seed down to the start of its cycle. */
export function firstOfCycle(seed: number): number {
  return seed - (seed % CYCLE)
}

export function turnOf<Form>(seed: number, { early, others }: FormsToDraw<Form>): SeedTurn<Form> {
  const turns = early.map((form): SeedTurn<Form> => ({ form }))
  const waiting = [...others]
  const nextForm = (): SeedTurn<Form> => (waiting.length === 0 ? STORM : { form: waiting.shift() as Form })
  for (let round = 0; turns.length < CYCLE; round++) {
    const isEven = round % 2 === 0
    turns.push(
      STORM,
      { plans: [FILE_POINTS] },
      ANY_STORM,
      nextForm(),
      STORM,
      { plans: isEven ? [AIMED_POWER, AIMED] : [AIMED] },
      STORM,
      { plans: [FILE_POINTS_ERROR] },
      ANY_STORM,
      isEven ? { pace: 'long' } : {},
      nextForm(),
      STORM,
      { plans: isEven ? [LOG_POINTS] : [LOG_POINTS_POWER, LOG_POINTS] },
    )
  }
  return turns[seed % CYCLE] as SeedTurn<Form>
}
