/**
 * The fault `packet` degrades the links between the hit nodes and the others, in one or both directions. The links
 * drop, duplicate, reorder or delay packets, or stall for a while. It follows the packet faults of
 * jepsen.nemesis.combined, and FoundationDB's clogging.
 */

import { type Fault, TARGETS, type Target } from '../../harness/core/faults/fault.ts'
import type { LinkQuality } from '../../harness/core/faults/link-quality.ts'
import { GOOD } from '../../harness/core/faults/link-quality.ts'
import type { Random } from '../../harness/core/random.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { QUALITY_FAULT } from './quality-fault.ts'

export const packet: BuiltInFamily = {
  ...QUALITY_FAULT,
  type: 'packet',
  summary: 'drops, duplicates, reorders or delays packets between some nodes and the others, or stalls these links',
  group: 'bad-links',
  effects: ['slows'],
  sentence: 'The links of {nodes} were unreliable',
  targets: TARGETS,
  plan: (random, target) => planned(random, target, MISHAPS, [1, 1, 2, 3]),
  planLasting: (random, target) => planned(random, target, TOLERABLE_MISHAPS, [1, 2, 2]),
}

/** Plans a fault with one kind of link degradation, or a mix of several. */
function planned(random: Random, target: Target, mishaps: readonly Mishap[], counts: readonly number[]): Fault {
  const direction = random.pick(['both', 'both', 'inbound', 'outbound'] as const)
  const quality = { ...GOOD }
  for (const mishap of random.shuffle(mishaps).slice(0, random.pick(counts))) Object.assign(quality, mishap(random))
  return { type: 'packet', target, parameters: { direction: target === 'all' ? 'both' : direction, ...quality } }
}

type Mishap = (random: Random) => Partial<LinkQuality>

const TOLERABLE_MISHAPS: readonly Mishap[] = [
  (random) => ({ lossPpm: random.pick([10_000, 100_000, 300_000]) }),
  (random) => ({ duplicatePpm: random.pick([10_000, 100_000, 500_000]) }),
  (random) => ({
    reorderPpm: random.pick([10_000, 100_000, 500_000]),
    reorderUs: random.pick([2_000, 20_000, 200_000, 1_000_000]),
  }),
  (random) => ({ delayUs: random.pick([2_000, 20_000, 100_000, 400_000]) }),
]
const MISHAPS: readonly Mishap[] = [...TOLERABLE_MISHAPS, () => ({ clogged: true })]
