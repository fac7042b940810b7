/**
 * Generates a test case whose faults are triggered by rare events. It starts from a case with random faults and with settings
 * under which those events can occur, and replaces all but its long-lasting faults with chains of event-triggered ones.
 */
import { withCommonMoments } from '../../../../nemesis/aimed/common-moments.ts'
import { type AimSetting, drawChain, possibleCauses } from '../../../../nemesis/aimed/draw-chain.ts'
import type { Settings } from '../../../contracts/options.ts'
import type { Case } from '../../../core/case.ts'
import { nodeNames } from '../../../core/node-names.ts'
import type { Chain, Provocation } from '../../../core/plan/aimed.ts'
import { Random } from '../../../core/random.ts'
import { REGISTER } from '../campaign-loads.ts'
import { chance, weighted } from './chances.ts'
import { drawOperations } from './draw-operations.ts'
import type { CampaignSubject, DrawOptions } from './draw-options.ts'

/** `draw` generates a test case with randomly timed faults. `tolerated` lists the fault types allowed under these system settings. */
export type RandomCases = {
  draw(options: DrawOptions): Case
  tolerated(settings: Settings): CampaignSubject['families']
}

/** Most fault chains of a case begin with the same kind of event, such as an election, so the cluster and its settings are chosen to suit it. */
type Theme = {
  readonly cause: Provocation
  readonly nodes: readonly number[]
  /** Each setting gets `value` in `percent` of the cases, if the system has that setting and the user has not set it. */
  readonly settings: readonly (readonly [name: string, value: string, percent: number])[]
  /** If set, many clients with short timeouts write, so that logs diverge and unsynced records pile up. */
  readonly isFlood?: true
}

const AIMED_PERCENT = 50
const MS = 1_000_000

/** Short election timeouts leave time for more chains of faults in a case. */
const QUICK = ['elections', 'default', 100] as const
const USUAL = { nodes: [3, 3, 3, 4, 5, 5], settings: [QUICK, ['snapshots', '30', 40]] } as const

const THEMES: readonly (readonly [weight: number, theme: Theme])[] = [
  [18, { ...USUAL, cause: 'election' }],
  [8, { ...USUAL, cause: 'restart' }],
  [8, { ...USUAL, cause: 'transfer' }],
  [4, { ...USUAL, cause: 'load' }],
  [6, { ...USUAL, cause: 'load', isFlood: true }],
  // Five or more nodes can remove two members at once, which tests joint consensus. With two nodes, every change needs both.
  [30, { ...USUAL, cause: 'members', nodes: [2, 2, 3, 4, 5, 5, 5, 5, 7] }],
  [14, { ...USUAL, cause: 'return', settings: [QUICK, ['snapshots', '30', 80]] }],
  // With check-quorum off, an isolated leader keeps appending entries.
  [
    22,
    {
      cause: 'return',
      nodes: [3, 3, 5],
      settings: [QUICK, ['snapshots', '30', 90], ['check-quorum', 'off', 75]],
      isFlood: true,
    },
  ],
]

/** Draws a case with event-triggered (aimed) faults, or returns undefined if this seed gets ordinary random faults. */
export function drawAimedCase(
  seed: number,
  subject: CampaignSubject,
  options: DrawOptions,
  cases: RandomCases,
): Case | undefined {
  const { system } = subject
  const random = Random.stream(seed, 'aimed')
  if (options.standard === true || system.moments === undefined || !chance(random, AIMED_PERCENT)) return undefined
  const theme = weighted(random, THEMES)
  const plain = cases.draw(suited(theme, subject, options, random.stream('options')))
  const isFlood = theme.isFlood === true && plain.workload === REGISTER
  const drawn = isFlood ? flooded(plain, random.stream('flood')) : plain
  const { settings, nodes, timeNs } = drawn
  const hasLeader = system.leader !== undefined
  const faults = drawn.faults.filter(({ atNs, durationNs }) => atNs === 0 && durationNs >= timeNs)
  // Families that already have a long-lasting fault are excluded, because healing a short fault would end that one too.
  const families = cases.tolerated(settings).filter(({ type }) => faults.every(({ fault }) => fault.type !== type))
  const setting = { ...withCommonMoments(system.moments(settings), hasLeader), families, nodes, hasLeader }
  const aimed = drawChains(theme.cause, setting, timeNs, random.stream('chains'))
  const changesVoters = aimed.some(({ strikes }) => strikes.some(({ family }) => family === 'members'))
  return {
    ...drawn,
    // With small sectors, a power loss tears even a short run of unsynced records.
    world: { ...drawn.world, disk: { ...drawn.world['disk'], sectorBytes: 512 } },
    faults,
    aimed,
    core: changesVoters && drawn.core.length > 0 ? nodeNames(nodes) : drawn.core,
  }
}

function suited(
  theme: Theme,
  { system, workloads }: CampaignSubject,
  options: DrawOptions,
  random: Random,
): DrawOptions {
  const { min, max } = system.nodes
  const wished = theme.settings.filter(
    ([name, value, percent]) => chance(random, percent) && system.options[name]?.values.includes(value),
  )
  return {
    nodes: Math.min(Math.max(random.pick(theme.nodes), min), max),
    ...(theme.isFlood === true && workloads.includes(REGISTER) && { workload: REGISTER }),
    ...options,
    settings: { ...Object.fromEntries(wished.map(([name, value]) => [name, value])), ...options.settings },
  }
}

/**
 * A client that gives up soon sends its next request, so a node that cannot commit collects many entries. Such clients must be near
 * their nodes, or none of their requests would succeed.
 */
function flooded({ world: { clients: _, ...world }, ...planned }: Case, random: Random): Case {
  const clients = nodeNames(planned.nodes).flatMap((node) => [node, node, node])
  const timeNs = Math.min(planned.timeNs, 12_000 * MS)
  const load = { rate: random.pick([80, 120]), keys: 4, mix: { read: 1, write: 6, cas: 1 }, readers: 0 }
  const operations = drawOperations({ ...load, timeNs, workers: clients.length }, random)
  return { ...planned, world, clients, operations, timeNs, deadlineMs: 50 }
}

function drawChains(theme: Provocation, setting: AimSetting, timeNs: number, random: Random): readonly Chain[] {
  const possible = possibleCauses(setting)
  const chains: Chain[] = []
  const gapMs = random.pick([1, 2, 3]) * setting.paceMs
  for (let atNs = random.integer(0, setting.paceMs) * MS; atNs < timeNs; ) {
    const cause = possible.includes(theme) && chance(random, 75) ? theme : random.pick(possible)
    chains.push({ atNs, strikes: drawChain(cause, setting, random) })
    atNs += random.integer(gapMs, 2 * gapMs) * MS
  }
  return chains
}
