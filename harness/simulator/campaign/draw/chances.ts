/**
 * Random choices that use only integers. A choice that depended on the last digit of a float could differ between
 * JavaScript engines.
 */
import type { Random } from '../../../core/random.ts'

/** Returns true with a probability of `percent` percent. */
export function chance(random: Random, percent: number): boolean {
  return random.integer(0, 99) < percent
}

/**
 * Picks a choice with a probability proportional to its weight. Weights are integers, and at least one must be
 * positive.
 */
export function weighted<Choice>(
  random: Random,
  choices: readonly (readonly [weight: number, choice: Choice])[],
): Choice {
  let left = random.integer(0, choices.reduce((sum, [weight]) => sum + weight, 0) - 1)
  for (const [weight, choice] of choices) {
    if (left < weight) return choice
    left -= weight
  }
  throw new RangeError('no choice has a weight')
}

/** Keeps each item with probability 1/2, in the original order. If that keeps none, it returns one random item. */
export function someOf<Item>(random: Random, items: readonly Item[]): readonly Item[] {
  const kept = items.filter(() => chance(random, 50))
  return kept.length > 0 || items.length === 0 ? kept : [random.pick(items)]
}
