/** Parses lists of seeds, and computes the seeds that a shard draws. */
import { UsageError } from '../core/errors.ts'
import type { Shard } from '../core/results/suite-result.ts'

export const SEED_COUNT = 2 ** 32
/** A whole suite may have at most this many runs, because its result holds every run in memory. */
export const RUNS_MAX = 1_000_000

/** Parses a list such as '1,2,10..20' into sorted, distinct seeds. Throws UsageError BAD_SEEDS. */
export function parseSeeds(text: string): readonly number[] {
  const seeds = new Set<number>()
  for (const part of text.split(',')) {
    const [, from, to = from] = /^\s*(\d+)\s*(?:(?:\.\.|-)\s*(\d+)\s*)?$/.exec(part) ?? []
    const [first, last] = [Number(from), Number(to)]
    if (!(first <= last && last < SEED_COUNT))
      throw new UsageError(
        'BAD_SEEDS',
        `seeds '${part}': expected integers below ${SEED_COUNT} or ranges, such as 1,2,10..20`,
      )
    if (seeds.size + last - first >= RUNS_MAX) throw new UsageError('BAD_SEEDS', `more than ${RUNS_MAX} seeds`)
    for (let seed = first; seed <= last; seed++) seeds.add(seed)
  }
  return [...seeds].sort((a, b) => a - b)
}

/**
 * Returns the seed that a shard draws after `drawn` others. Shard i of n owns the seeds that leave the remainder i - 1
 * when divided by n. So two shards never draw the same seed, even if their first seeds differ.
 */
export function drawnSeed({ index, total }: Shard, firstSeed: number, drawn: number): number {
  const row = Math.ceil((firstSeed - (index - 1)) / total) + drawn
  return (row % Math.floor(SEED_COUNT / total)) * total + index - 1
}
