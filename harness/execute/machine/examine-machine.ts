/** Finds out what this machine can do and what it lacks, for `ordeal doctor`. It changes nothing. */
import { freemem, totalmem } from 'node:os'
import { delimiter, join } from 'node:path'
import { FAULT_FAMILIES, PLAN_FAMILIES } from '../../../nemesis/index.ts'
import { SHIPPED_SYSTEMS } from '../../../systems/index.ts'
import { HarnessError } from '../../core/errors.ts'
import { LIMIT_OPTIONS } from '../../core/node-limits.ts'
import { requireSubnets } from '../../runtime/docker/cluster-network.ts'
import { findCompose } from '../../runtime/docker/compose/compose-program.ts'
import { refusalByKind } from '../../runtime/docker/disk/disk-support.ts'
import { connectEngine, type Engine } from '../../runtime/docker/engine/engine.ts'
import type { EngineTraits } from '../../runtime/docker/engine/engine-traits.ts'
import { refusalsOf } from '../../runtime/docker/engine-support.ts'
import { buildProxy } from '../../runtime/docker/images/build-proxy.ts'
import { DISK_IMAGE } from '../../runtime/docker/images/disk-image.ts'
import { GET_IMAGES, imagePolicy } from '../../runtime/docker/images/image-policy.ts'
import { LINKS_IMAGE } from '../../runtime/docker/images/links-image.ts'
import { builderOf } from '../../runtime/docker/images/own-image.ts'
import type { NetworkTrial } from '../../runtime/docker/network-trial.ts'
import type { LinkRefusals } from '../../runtime/docker/quality/link-support.ts'
import { expectedWay, tunnelChoice } from '../../runtime/docker/routes.ts'
import { addressRange } from '../../runtime/docker/subnets.ts'
import { isExecutable } from '../../runtime/host/tools.ts'
import { requireLibraries } from '../../runtime/start.ts'
import { refusalOf } from '../../scenario/possible-families.ts'
import { type ImageRow, imageRows } from './image-recipes.ts'

/**
 * The result of one check of `ordeal doctor`, such as whether there is enough memory. If something is lacking,
 * `follows` states the consequence.
 */
export type MachineFinding = {
  readonly state: 'good' | 'lacking'
  readonly what: string
  readonly follows?: string
  /** The step that the user must take before any system can run in containers. */
  readonly todo?: string
  /** What could not be checked, and so keeps ordeal from calling the machine ready. */
  readonly doubt?: string
}

const GIB = 2 ** 30

/** This much memory holds five etcd nodes, their helper containers and the history. */
const MEMORY_WANTED = 2 * GIB

type KernelRefusals = LinkRefusals & {
  readonly disk?: string | undefined
  readonly clocks?: string
  readonly lines?: string
  readonly network?: NetworkTrial
}

/**
 * Checks Node, the memory, the container engine, the client libraries, compose and the browser. `tryKernel` starts containers that test the engine's
 * kernel for slow and lossy links, clocks and disks. The caller supplies it, and so decides how it can be interrupted.
 */
export async function examineMachine(tryKernel: () => Promise<KernelRefusals>): Promise<readonly MachineFinding[]> {
  const node: MachineFinding = { state: 'good', what: `Node ${process.version}` }
  const needed = [...(await engineFindings(tryKernel)), ...(await libraryFindings())]
  return [node, memoryFinding(), ...needed, await composeFinding(), chromiumFinding()]
}

/** Returns the last line of `ordeal doctor`. It says "Ready" only if a container has run. */
export function conclusionOf(findings: readonly MachineFinding[]): string {
  const [todo] = findings.flatMap((each) => each.todo ?? [])
  const [doubt = 'Ready.'] = findings.flatMap((each) => each.doubt ?? [])
  return todo === undefined ? doubt : `Only simulated systems can run. ${todo}`
}

function memoryFinding(): MachineFinding {
  const what = `memory: ${gibibytes(freemem())} free of ${gibibytes(totalmem())}`
  if (totalmem() >= MEMORY_WANTED) return { state: 'good', what }
  return { state: 'lacking', what, follows: 'Clusters of five nodes and histories of millions of ops may not fit.' }
}

async function engineFindings(tryKernel: () => Promise<KernelRefusals>): Promise<readonly MachineFinding[]> {
  let engine: Engine
  try {
    engine = await connectEngine()
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    const follows = `Systems in containers cannot be run; simulated ones can. To change that,\n${error.hint ?? ''}`
    return [{ state: 'lacking', what: error.message, follows, todo: 'Start a container engine, as shown above.' }]
  }
  const { engine: name, apiVersion, kernel, architecture } = engine.facts
  const found: MachineFinding = { state: 'good', what: `${name}, API ${apiVersion}, kernel ${kernel}, ${architecture}` }
  const rows = await imageRows(engine.docker)
  const hasLinksImage = rows.some(({ name: image, state }) => state === 'built' && image === LINKS_IMAGE.name)
  const refusals = hasLinksImage ? await tryKernel() : undefined
  const links = refusals ? linkFindings(refusals) : [NOT_TRIED]
  const isDiskTried =
    hasLinksImage && rows.some(({ name: image, state }) => state === 'built' && image === DISK_IMAGE.name)
  const disks = diskFinding(refusalByKind(engine.traits) ?? refusals?.disk, isDiskTried)
  return [
    found,
    await routeFinding(engine),
    ...links,
    ...(await networkFindings(engine, refusals?.trial === undefined ? refusals?.network : {})),
    ...traitFindings(engine.traits),
    ...processFindings(refusals),
    disks,
    ...imageFindings(rows),
    ...buildFindings(engine),
  ]
}

function diskFinding(refusal: string | undefined, isTried: boolean): MachineFinding {
  if (refusal !== undefined || isTried)
    return finding(
      'nodes can lose power, and their disks can fail',
      refusal,
      'Power loss and disk faults are left out of runs on containers.',
    )
  return {
    state: 'lacking',
    what: 'power loss and disk faults were not tried, because the engine does not have the image disk yet',
    follows:
      'The first run that names such a fault builds it. To try them now: ordeal images build disk && ordeal doctor',
  }
}

function imageFindings(rows: readonly ImageRow[]): readonly MachineFinding[] {
  const present = rows.filter(({ state }) => state !== 'not built').map(({ name }) => name)
  const has: MachineFinding[] = present.length === 0 ? [] : [{ state: 'good', what: `images: ${present.join(', ')}` }]
  const { mode, mirror } = imagePolicy()
  if (mode !== 'never') {
    const source = mirror ?? 'its vendor'
    const how = {
      auto: `pulls it from ${source}, or else builds it`,
      pull: `pulls it from ${source}`,
      build: 'builds it',
    }
    return [...has, { state: 'good', what: `a run that lacks an image ${how[mode]}` }]
  }
  // Without an image of a system, a run can still test the user's own containers, but every run needs the helper image.
  const todo = present.includes(LINKS_IMAGE.name) ? {} : { todo: `Unset ${GET_IMAGES}, or load the image links.` }
  const follows = 'Only the images that the engine has can be used.'
  return [
    ...has,
    { state: 'lacking', what: `${GET_IMAGES}=never forbids pulling and building images`, follows, ...todo },
  ]
}

async function routeFinding(engine: Engine): Promise<MachineFinding> {
  const { way, sentence } = await expectedWay(engine)
  if (way !== 'own route') return { state: 'good', what: sentence }
  const follows = `Systems in containers can be run only if you have made a route to ${addressRange()}.`
  return { state: 'lacking', what: sentence, follows, todo: 'Unset ORDEAL_TUNNEL, or make that route.' }
}

async function networkFindings({ docker }: Engine, trial: NetworkTrial = {}): Promise<readonly MachineFinding[]> {
  try {
    await requireSubnets(docker)
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    return [
      { state: 'lacking', what: error.message, follows: error.hint ?? '', todo: 'Name a free range, as shown above.' },
    ]
  }
  if (trial.failure !== undefined)
    return [{ state: 'lacking', what: 'the trial of a network failed', follows: trial.failure, todo: REPAIR }]
  const range: MachineFinding = { state: 'good', what: `clusters get their addresses from ${addressRange()}` }
  if (!trial.isHostBlocked) return [range]
  const blocked = 'nodes cannot connect to this machine, probably because of its firewall'
  return [
    range,
    finding(
      `${blocked}, so clusters with a proxy between their nodes take the tunnel`,
      tunnelChoice() === 'never' ? `${blocked}, and ORDEAL_TUNNEL=never forbids the tunnel` : undefined,
      'Clusters with a proxy between their nodes, which many forms of guarantees use, cannot start.',
    ),
  ]
}

function buildFindings({ docker, traits }: Engine): readonly MachineFinding[] {
  const builder = builderOf(docker)
  const syntax = finding(
    `your Dockerfiles may use BuildKit’s syntax, as far as ${traits.name} knows it`,
    builder === 'classic' ? 'DOCKER_BUILDKIT turns BuildKit off' : undefined,
    'A Dockerfile with its syntax, such as RUN --mount, cannot be built.',
  )
  const proxy = buildProxy(traits.isRemote)
  return proxy ? [syntax, { state: proxy.buildargs ? 'good' : 'lacking', what: proxy.sentence }] : [syntax]
}

const REPAIR = 'Repair the engine, as shown above.'

const NOT_TRIED: MachineFinding = {
  state: 'lacking',
  what: 'no container was tried, because the engine does not have the image links yet',
  follows: 'The first run gets it.',
  doubt: 'No container was tried yet. Try one: ordeal images build links && ordeal doctor',
}

/** Reports what a trial container showed. Every cluster needs packet filters, even without partitions. */
function linkFindings(refusals: LinkRefusals): readonly MachineFinding[] {
  const { trial, filter, quality, rate, resets } = refusals
  if (trial !== undefined)
    return [{ state: 'lacking', what: 'the engine cannot run a container', follows: trial, todo: REPAIR }]
  if (filter !== undefined)
    return [
      {
        state: 'lacking',
        what: filter,
        follows: 'As root on the machine of the engine: modprobe nf_tables',
        todo: REPAIR,
      },
    ]
  const reasons = [quality, rate, resets].filter((reason) => reason !== undefined)
  if (reasons.length === 0) return [{ state: 'good', what: 'links between nodes can be cut, and made slow and lossy' }]
  const lost = [...FAULT_FAMILIES, ...PLAN_FAMILIES].filter(({ needs }) =>
    needs.some((port) => refusalOf(port, refusals)),
  )
  const follows = `These faults are left out of runs, or refused if you name them: ${lost.map(({ type }) => type).join(', ')}.`
  return [
    { state: 'good', what: 'links between nodes can be cut' },
    { state: 'lacking', what: reasons.join('; '), follows },
  ]
}

/** Reports whether the container engine can pause containers and limit their resources. */
function traitFindings(traits: EngineTraits): readonly MachineFinding[] {
  const { cpu } = refusalsOf(traits)
  const unenforced = [
    ...(traits.canLimitMemory ? [] : [LIMIT_OPTIONS.memoryBytes]),
    ...(traits.canLimitProcesses ? [] : [LIMIT_OPTIONS.processes]),
  ].join(' and ')
  return [
    {
      state: 'good',
      what: `nodes can be paused, ${traits.canFreeze ? 'by the freezer of their control group' : 'by SIGSTOP'}`,
    },
    finding('the CPU of nodes can be limited', cpu, 'The fault cpu is left out of runs.'),
    finding(
      'the memory and the processes of nodes can be limited',
      unenforced === '' ? undefined : `the engine cannot enforce ${unenforced}`,
      'Nodes run without such limits, and a run that asks for one is refused.',
    ),
  ]
}

/** Reports whether the nodes' wall clocks can be skewed and their threads held, or returns nothing if no test container has run. */
function processFindings(refusals: KernelRefusals | undefined): readonly MachineFinding[] {
  if (refusals === undefined || refusals.trial !== undefined) return []
  const { clocks, lines } = refusals
  return [
    finding(
      'wall clocks of nodes can be skewed',
      clocks && `wall clocks of nodes cannot be skewed: ${clocks}`,
      'Faults of wall clocks are left out of runs on containers; simulated nodes have them.',
    ),
    finding(
      'threads of nodes can be held at their log lines',
      lines && `threads of nodes cannot be held at their log lines: ${lines}`,
      'Runs with `hold`, `exact` or log-points are refused.',
    ),
  ]
}

function finding(good: string, lack: string | undefined, follows: string): MachineFinding {
  return lack === undefined ? { state: 'good', what: good } : { state: 'lacking', what: lack, follows }
}

async function libraryFindings(): Promise<readonly MachineFinding[]> {
  const findings: MachineFinding[] = []
  for (const system of SHIPPED_SYSTEMS.filter((each) => each.runtime === 'containers'))
    await requireLibraries(system).catch((error: unknown) => {
      if (!(error instanceof HarnessError)) throw error
      const doubt = 'Some systems cannot run. Install their client libraries, as shown above.'
      findings.push({ state: 'lacking', what: error.message, follows: error.hint ?? '', doubt })
    })
  return findings
}

async function composeFinding(): Promise<MachineFinding> {
  try {
    const { command, version } = await findCompose()
    return { state: 'good', what: `compose files can be started, by ${command.join(' ')} ${version}` }
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    return { state: 'lacking', what: error.message, follows: `Only --compose FILE needs it. ${error.hint ?? ''}` }
  }
}

function chromiumFinding(): MachineFinding {
  const path = (process.env['PATH'] ?? '').split(delimiter)
  const found = ['chromium', 'chromium-browser', 'google-chrome']
    .flatMap((name) => path.map((folder) => join(folder, name)))
    .find(isExecutable)
  if (found !== undefined) return { state: 'good', what: `browser for the tests of reports: ${found}` }
  const follows = 'Only tests of the report page are left out. On Debian: apt-get install chromium'
  return { state: 'lacking', what: 'no Chromium', follows }
}

function gibibytes(bytes: number): string {
  return `${(bytes / GIB).toFixed(1)} GiB`
}
