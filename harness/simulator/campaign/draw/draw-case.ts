/**
 * Draws a case from a seed. The same seed and options always give the same case. Each aspect of the case has its own
 * random stream, so adding a draw to one aspect does not change the others.
 */
import { resolveSettings, type Settings } from '../../../contracts/options.ts'
import { CASE_FORMAT, type Case } from '../../../core/case.ts'
import type { PlannedFault } from '../../../core/faults/fault.ts'
import { nodeNames } from '../../../core/node-names.ts'
import { Random } from '../../../core/random.ts'
import { campaignLoad, REGISTER } from '../campaign-loads.ts'
import { chance, weighted } from './chances.ts'
import { drawAimedCase } from './draw-aimed-case.ts'
import { drawFaults, drawStyle, type FaultStyle } from './draw-faults.ts'
import { drawOperations, drawTurns } from './draw-operations.ts'
import { arePromised, BUG_SETTING, type CampaignSubject, type DrawOptions, promisedFaults } from './draw-options.ts'
import { drawWorkload } from './draw-workload.ts'

const NS_PER_S = 1_000_000_000

/**
 * Draws a case with only settings and faults that the system promises to tolerate. `seed` is an integer from 0 to 2^32
 * - 1.
 */
export function drawCase(seed: number, subject: CampaignSubject, drawOptions: DrawOptions): Case {
  const draw = (options: DrawOptions) => drawRandomCase(seed, subject, options)
  const tolerated = (settings: Settings) => toleratedFamilies(subject, settings)
  return drawAimedCase(seed, subject, drawOptions, { draw, tolerated }) ?? draw(drawOptions)
}

function toleratedFamilies({ system, families }: CampaignSubject, settings: Settings): CampaignSubject['families'] {
  const allowed = promisedFaults(system, settings)
  return families.filter(({ type }) => allowed.includes(type) && !(type === 'members' && isDisturbed(settings)))
}

function drawRandomCase(seed: number, subject: CampaignSubject, drawOptions: DrawOptions): Case {
  const random = Random.stream(seed, 'case')
  const { system } = subject
  const workload = drawWorkload(subject, drawOptions, random.stream('workload'))
  const settings = { ...drawSettings(subject, drawOptions, random.stream('settings')), ...workload.settings }
  const nodes = drawOptions.nodes ?? drawNodes(subject, random.stream('nodes'))
  const names = nodeNames(nodes)
  const style = drawStyle(random.stream('style'))
  const timeNs = drawSeconds(style, random.stream('time')) * NS_PER_S
  const clients = drawClients(names, random.stream('clients'))
  const operations = (workload.name === REGISTER ? drawOperations : drawTurns)(
    {
      timeNs,
      workers: clients.length,
      readers: chance(random.stream('readers'), 60) ? Math.floor(clients.length / 2) : 0,
      ...drawLoad(style, random.stream('load')),
    },
    random.stream('operations'),
  )
  const faults = drawFaults(
    {
      style,
      timeNs,
      cluster: { nodes, hasLeader: system.leader !== undefined },
      changesAtNs: operations.filter(({ f }) => f !== 'read').map(({ atNs }) => atNs),
      families: toleratedFamilies(subject, settings),
    },
    random.stream('faults'),
  )
  // Pick the majority that must make progress. With `--standard` it may lack a client, since requiring one would change old seeds.
  const core = drawCore(names, drawOptions.standard === true ? names : clients, random.stream('core'))
  return {
    format: CASE_FORMAT,
    system: system.name,
    settings,
    nodes,
    seed,
    world: drawWorld(random.stream('world')),
    workload: workload.name,
    clients,
    operations,
    faults,
    timeNs,
    deadlineMs: random.stream('deadline').pick(campaignLoad(workload.name).deadlinesMs ?? [500, 1_000, 2_000, 5_000]),
    core: system.raft === undefined ? [] : changesVoters(settings, faults) ? names : core,
    finalReads: true,
  }
}

/** Picks mostly three to five nodes, which most bugs need, and rarely an edge case such as one, two or seven. */
function drawNodes({ system }: CampaignSubject, random: Random): number {
  const choices = [
    [4, 1],
    [6, 2],
    [35, 3],
    [15, 4],
    [35, 5],
    [5, 7],
  ] as const
  const { min, max } = system.nodes
  return weighted(
    random,
    choices.filter(([, nodes]) => nodes >= min && nodes <= max),
  )
}

function drawSeconds(style: FaultStyle, random: Random): number {
  return style === 'swarm' ? random.pick([5, 10, 10, 20, 40]) : random.integer(8, 20)
}

/**
 * Returns the node of each client. There are between 1 and 2n + 2 clients for n nodes. The first client uses the first
 * node, which is always a member, and the others use random nodes.
 */
function drawClients(names: readonly string[], random: Random): readonly string[] {
  return Array.from({ length: random.integer(1, 2 * names.length + 2) }, (_, i) =>
    i === 0 ? (names[0] as string) : random.pick(names),
  )
}

function drawLoad(style: FaultStyle, random: Random) {
  const writesOnly = style === 'storm' && chance(random, 50)
  // Use a high rate and few keys for ambushes (faults that hit the leader just after a write begins). A new leader's
  // mistake shows only for a few milliseconds, on the register that the old leader changed last.
  const isAmbush = style === 'ambushes'
  return {
    rate: random.pick(isAmbush ? [50, 100, 200] : style === 'swarm' ? [5, 20, 50, 100] : [20, 50, 100]),
    keys: random.integer(1, isAmbush ? 2 : 4),
    mix: {
      read: random.pick([0, 1, 1, 2, 2, 4, 4]),
      write: random.pick([1, 2, 4]),
      cas: writesOnly ? 0 : random.pick([0, 1, 2]),
    },
  }
}

/**
 * Returns true if the settings let removed nodes disrupt the remaining ones (Raft dissertation, 4.2.3), which is not a
 * bug.
 */
function isDisturbed(settings: Settings): boolean {
  return settings['pre-vote'] === 'off' && settings['check-quorum'] === 'off'
}

/**
 * Returns true if the set of voters is known only at run time. Liveness is then tested on all nodes that are voters by
 * then.
 */
function changesVoters(settings: Settings, faults: readonly PlannedFault[]): boolean {
  return (settings['members'] ?? 'all') !== 'all' || faults.some(({ fault }) => fault.type === 'members')
}

/**
 * Draws the nodes that are tested for liveness: usually a bare majority, which must work without the other nodes. It includes one of
 * the nodes `withClient`, since it would otherwise have nobody to serve.
 */
function drawCore(names: readonly string[], withClient: readonly string[], random: Random): readonly string[] {
  const majority = Math.floor(names.length / 2) + 1
  const size = chance(random, 70) ? majority : random.integer(majority, names.length)
  const chosen = new Set(random.shuffle(names).slice(0, size))
  if (!withClient.some((name) => chosen.has(name))) return drawCore(names, withClient, random)
  return names.filter((name) => chosen.has(name))
}

/**
 * Picks each setting at random: half of the time its default, otherwise any value under which the system claims its
 * guarantee. Settings in `given` are always kept. With `--standard`, a seed's test must never change, so the settings
 * added later (`omitsDefault`) are not randomised.
 */
function drawSettings(
  { system }: CampaignSubject,
  { settings: given, standard }: DrawOptions,
  random: Random,
): Settings {
  const { options } = system
  const drawn: { [name: string]: string } = {}
  for (const [name, { default: usual }] of Object.entries(options)) drawn[name] = given[name] ?? usual
  const held = arePromised(system, drawn)
  for (const [name, { values, default: usual, omitsDefault }] of Object.entries(options)) {
    // Each setting has its own random stream, so adding a setting does not change the draws for the others.
    const stream = random.stream(name)
    if (name in given || name === BUG_SETTING || (standard && omitsDefault) || chance(stream, 50)) continue
    const allowed = values.filter((value) => !held || arePromised(system, { ...drawn, [name]: value }))
    drawn[name] = allowed.length === 0 ? usual : stream.pick(allowed)
  }
  return resolveSettings(options, drawn)
}

/**
 * Mean network latencies in microseconds. They stay far below the election timeouts, as Raft requires (section 5.6).
 */
const MEANS_US = [300, 600, 2_000]

/**
 * Mean sync latencies of a fast, a busy and a spinning disk. Slow syncs prolong the time before a new leader commits
 * its first entry.
 */
const SYNC_MEANS_US = [500, 1_000, 1_500]

/**
 * Draws the simulator's options other than faults: the latencies between nodes and to clients, whether links keep
 * messages in order, and the duration of a sync. Half of the cases use the default network, and half use the default
 * disks.
 */
function drawWorld(random: Random): Case['world'] {
  return { ...drawNetwork(random), ...drawDisk(random.stream('disk')) }
}

function drawDisk(random: Random): Case['world'] {
  return chance(random, 50) ? {} : { disk: latency(random, SYNC_MEANS_US) }
}

function drawNetwork(random: Random): Case['world'] {
  if (chance(random, 50)) return {}
  const network = { ...latency(random, MEANS_US), order: random.pick(['fifo', 'any']) }
  return { network, clients: latency(random, [300, 2_000, 20_000]) }
}

function latency(random: Random, means: readonly number[]) {
  const latencyUsMean = random.pick(means)
  return { latencyUsMin: Math.floor(latencyUsMean / random.pick([2, 3, 10])), latencyUsMean }
}
