/** The families that degrade the links that a partition of the hit nodes would cut. */

import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import { type Fault, TARGETS, type Target } from '../../harness/core/faults/fault.ts'
import { GOOD, type LinkQuality } from '../../harness/core/faults/link-quality.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { Random } from '../../harness/core/random.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { DIRECTION, linksOf } from './partition.ts'

const SHARE = { min: 0, max: 1_000_000 }
const DELAY = { min: 0, max: 60_000_000 }

export const QUALITY = {
  ...DIRECTION,
  lossPpm: { ...SHARE, help: 'The share of the packets that are lost.' },
  duplicatePpm: { ...SHARE, help: 'The share of the packets that arrive twice.' },
  reorderPpm: { ...SHARE, help: 'The share of the packets that are held back, so that later ones overtake them.' },
  reorderUs: { ...DELAY, help: 'A reordered packet is held back for up to this long.' },
  delayUs: { ...DELAY, help: 'The delay that is added to each packet.' },
  clogged: { choices: [false, true], help: 'If true, the links hold all packets until they are healed.' },
}
const JITTER = { jitterUs: { ...DELAY, help: 'The delay varies by up to this much in either direction.' } }

/** The defaults for reordering, taken from Jepsen: the share of packets that are held back, and their longest delay. */
const REORDERING = { reorderPpm: 200_000, reorderUs: 50_000 }

/** The shared part of the families whose parameters are a direction and a link quality. */
export const QUALITY_FAULT = {
  group: 'bad-links',
  needs: ['quality'],
  targets: TARGETS,
  minNodes: 2,
  parameters: QUALITY,
  planDefaults: (given) => qualityDefaults(given),
  apply: (applied) => [
    { port: 'quality', do: 'set', fault: applied.id, links: linksOf(applied), quality: qualityOf(applied) },
  ],
  verify: (applied) => [{ port: 'quality', links: linksOf(applied), quality: qualityOf(applied) }],
  heal: ({ id }) => [{ port: 'quality', do: 'reset', fault: id }],
} satisfies Partial<BuiltInFamily>

/** A plan step that names some kinds of degradation gets only those. One that names none gets a random mix. */
function qualityDefaults(given: Fault['parameters'], good: LinkQuality = GOOD): Fault['parameters'] {
  if (Object.keys(given).every((name) => name === 'direction')) return { direction: 'both' }
  // Reordering needs both a share of the packets and a time for which they are held back.
  const isReordering = Boolean(given['reorderPpm'] || given['reorderUs'])
  return { direction: 'both', ...good, ...(isReordering && REORDERING) }
}

function qualityOf({ fault }: AppliedFault): LinkQuality {
  return {
    lossPpm: readParameter(fault, QUALITY, 'lossPpm'),
    duplicatePpm: readParameter(fault, QUALITY, 'duplicatePpm'),
    reorderPpm: readParameter(fault, QUALITY, 'reorderPpm'),
    reorderUs: readParameter(fault, QUALITY, 'reorderUs'),
    delayUs: readParameter(fault, QUALITY, 'delayUs'),
    clogged: readParameter(fault, QUALITY, 'clogged'),
    ...(fault.parameters['jitterUs'] === undefined ? {} : { jitterUs: readParameter(fault, JITTER, 'jitterUs') }),
  }
}

/**
 * The fault `packet` degrades the links between the hit nodes and the others, in one or both directions. The links
 * drop, duplicate, reorder or delay packets, or stall for a while. It follows the packet faults of
 * jepsen.nemesis.combined, and FoundationDB's clogging.
 */
export const packet: BuiltInFamily = {
  ...QUALITY_FAULT,
  type: 'packet',
  summary: 'drops, duplicates, reorders or delays packets between some nodes and the others, or stalls these links',
  effects: ['slows'],
  sentence: 'The links of {nodes} were unreliable',
  plan: (random, target) => drawMix(random, target, MISHAPS, [1, 1, 2, 3]),
  planLasting: (random, target) => drawMix(random, target, TOLERABLE_MISHAPS, [1, 2, 2]),
}

/** Plans a fault with one kind of link degradation, or a mix of several. */
function drawMix(random: Random, target: Target, mishaps: readonly Mishap[], counts: readonly number[]): Fault {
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

const BEHAVIOURS: readonly Partial<LinkQuality>[] = [
  { delayUs: 50_000, jitterUs: 10_000 },
  { lossPpm: 200_000 },
  { duplicatePpm: 200_000 },
  REORDERING,
]

/**
 * The fault `netem` degrades links in both directions with Jepsen's netem settings (jepsen.net, all-packet-behaviors).
 * It mixes any of these: a delay of 50 ms with 10 ms of jitter, and 20% of the packets dropped, duplicated or
 * reordered. Jepsen's losses and reorderings come in bursts (75% correlation), and netem reorders by letting packets
 * skip a delay. Here each packet is drawn independently, and a reordered packet is held back for up to 50 ms.
 */
export const netem: BuiltInFamily = {
  ...QUALITY_FAULT,
  type: 'netem',
  summary:
    'makes links as bad as Jepsen does: 50 ms delay, 10 ms jitter, 20% of packets dropped, duplicated or reordered',
  parameters: { ...QUALITY, ...JITTER },
  plan(random, target) {
    const behaviours = random.shuffle(BEHAVIOURS).slice(0, random.integer(1, BEHAVIOURS.length))
    const quality: LinkQuality = Object.assign({ ...GOOD, jitterUs: 0 }, ...behaviours)
    return { type: 'netem', target, parameters: { direction: 'both', ...quality } }
  },
  planDefaults: (given) => qualityDefaults(given, { ...GOOD, jitterUs: 0 }),
}
