/** Finds out what this machine can do and what it lacks, for `ordeal doctor`. It changes nothing. */
import { freemem, totalmem } from 'node:os'
import { delimiter, join } from 'node:path'
import { HarnessError } from '../../core/errors.ts'
import { connectEngine, type Engine } from '../../runtime/docker/engine/engine.ts'
import { LINKS_IMAGE } from '../../runtime/docker/images/links-image.ts'
import { linkRefusals } from '../../runtime/docker/quality/link-support.ts'
import { whyUnreachable } from '../../runtime/docker/routes.ts'
import { isExecutable } from '../../runtime/docker/tools.ts'
import { wallClockRefusal } from '../../runtime/docker/wall-clock/probe.ts'
import { imageRows } from './image-recipes.ts'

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
}

const GIB = 2 ** 30

/** This much memory holds five etcd nodes, their helper containers and the history. */
const MEMORY_WANTED = 2 * GIB

/**
 * Checks Node, the memory, the container engine and the browser. `tryLinks` starts a container that tests the engine's
 * kernel for slow and lossy links. The caller supplies it, and so decides how it can be interrupted.
 */
export async function examineMachine(tryLinks: () => Promise<unknown>): Promise<readonly MachineFinding[]> {
  const node: MachineFinding = { state: 'good', what: `Node ${process.version}` }
  return [node, memoryFinding(), ...(await engineFindings(tryLinks)), chromiumFinding()]
}

function memoryFinding(): MachineFinding {
  const what = `memory: ${gibibytes(freemem())} free of ${gibibytes(totalmem())}`
  if (totalmem() >= MEMORY_WANTED) return { state: 'good', what }
  return { state: 'lacking', what, follows: 'Clusters of five nodes and histories of millions of ops may not fit.' }
}

async function engineFindings(tryLinks: () => Promise<unknown>): Promise<readonly MachineFinding[]> {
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
  const hasLinksImage = rows.some(({ name: image, there }) => there && image === LINKS_IMAGE.name)
  const faults = [await packetFilterFinding(engine), await badLinksFinding(hasLinksImage, tryLinks), wallClockFinding()]
  return [found, await routeFinding(engine), ...faults, ...imageFindings(rows)]
}

function imageFindings(rows: readonly { readonly name: string; readonly there: boolean }[]): readonly MachineFinding[] {
  const built = rows.filter(({ there }) => there).map(({ name }) => name)
  const missing = rows.filter(({ there }) => !there).map(({ name }) => name)
  const findings: MachineFinding[] = built.length === 0 ? [] : [{ state: 'good', what: `images: ${built.join(', ')}` }]
  if (missing.length === 0) return findings
  const canRun = built.includes(LINKS_IMAGE.name) && built.length > 1
  const what = `images not built: ${missing.join(', ')}`
  const follows = 'Build one when you need it: ordeal images build NAME'
  return [
    ...findings,
    { state: 'lacking', what, follows, ...(!canRun && { todo: 'Next: ordeal images build etcd links' }) },
  ]
}

async function routeFinding({ docker }: Engine): Promise<MachineFinding> {
  const machine = { dockerHost: process.env['DOCKER_HOST'], platform: process.platform }
  const advice = await whyUnreachable(docker, machine)
  if (advice === undefined) return { state: 'good', what: 'this machine can reach the addresses of containers' }
  return {
    state: 'lacking',
    what: `this machine cannot reach the addresses of containers: ${advice.reason}`,
    follows: `Systems in containers cannot be run, unless you have made a route to 198.19.0.0/16; simulated ones can. To change that,\n${advice.hint}`,
    todo: 'Make containers reachable, as shown above.',
  }
}

/** Tests whether links can be made slow and lossy, which needs more kernel support than a partition does. */
async function badLinksFinding(hasLinksImage: boolean, tryLinks: () => Promise<unknown>): Promise<MachineFinding> {
  if (!hasLinksImage)
    return {
      state: 'lacking',
      what: 'slow and lossy links were not tested: that needs the image links',
      follows: 'Build it: ordeal images build links',
    }
  await tryLinks()
  const reasons = Object.values(linkRefusals())
  if (reasons.length === 0) return { state: 'good', what: 'links between nodes can be made slow and lossy' }
  return { state: 'lacking', what: reasons.join('; '), follows: 'Faults of such links are left out of runs.' }
}

/**
 * Reports whether partitions can use packet filters, which is in doubt on a rootless engine. It asks the engine, whose
 * kernel may not be this machine's.
 */
async function packetFilterFinding({ docker }: Engine): Promise<MachineFinding> {
  const info = (await docker.info()) as { readonly SecurityOptions?: readonly string[] }
  const rootless = (info.SecurityOptions ?? []).some((option) => option.includes('name=rootless'))
  if (!rootless) return { state: 'good', what: 'the engine runs with root rights: packet filters of nodes can be set' }
  return {
    state: 'lacking',
    what: 'the engine is rootless',
    follows: 'Partitions work only if its kernel lets it load packet filters (nftables) in its own user namespace.',
  }
}

/** Tests whether wall clocks can be skewed, by trying it on a process of ordeal's own. */
function wallClockFinding(): MachineFinding {
  const refusal = wallClockRefusal()
  if (refusal === undefined) return { state: 'good', what: 'wall clocks of nodes can be skewed' }
  const follows = 'Faults of wall clocks are left out of runs on containers; simulated nodes have them.'
  return { state: 'lacking', what: `wall clocks of nodes cannot be skewed: ${refusal}`, follows }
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
