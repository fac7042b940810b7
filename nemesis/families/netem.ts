/**
 * The fault `netem` degrades links in both directions with Jepsen's netem settings (jepsen.net, all-packet-behaviors).
 * It mixes any of these: a delay of 50 ms with 10 ms of jitter, and 20% of the packets dropped, duplicated or
 * reordered. Jepsen's losses and reorderings come in bursts (75% correlation), and netem reorders by letting packets
 * skip a delay. Here each packet is drawn independently, and a reordered packet is held back for up to 50 ms.
 */

import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { LinkQuality } from '../../harness/core/faults/link-quality.ts'
import { GOOD } from '../../harness/core/faults/link-quality.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { QUALITY_FAULT, qualityDefaults, REORDERING } from './quality-fault.ts'

const BEHAVIOURS: readonly Partial<LinkQuality>[] = [
  { delayUs: 50_000, jitterUs: 10_000 },
  { lossPpm: 200_000 },
  { duplicatePpm: 200_000 },
  REORDERING,
]

export const netem: BuiltInFamily = {
  ...QUALITY_FAULT,
  type: 'netem',
  summary:
    'makes links as bad as Jepsen does: 50 ms delay, 10 ms jitter, 20% of packets dropped, duplicated or reordered',
  group: 'bad-links',
  targets: TARGETS,
  plan(random, target) {
    const behaviours = random.shuffle(BEHAVIOURS).slice(0, random.integer(1, BEHAVIOURS.length))
    const quality: LinkQuality = Object.assign({ ...GOOD, jitterUs: 0 }, ...behaviours)
    return { type: 'netem', target, parameters: { direction: 'both', ...quality } }
  },
  planDefaults: (given) => qualityDefaults(given, { ...GOOD, jitterUs: 0 }),
}
