/**
 * Kills, starts, pauses and resumes servers in containers, cuts their power, and measures their state.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type Docker from 'dockerode'
import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { EnvironmentError, messageOf, UsageError } from '../../../core/errors.ts'
import type { ClusterDisks } from '../disk/cluster-disks.ts'
import { traitsOf } from '../engine/engine.ts'
import { statusOf, tolerating } from '../engine/engine-errors.ts'
import { allDone, InTurn } from '../in-turn.ts'
import type { DockerNode } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import { isFrozen } from './freezer.ts'
import { joining, unjoined } from './joining.ts'
import {
  countThreads,
  type HelperKind,
  killChildren,
  resumeProcesses,
  stopProcesses,
  type Threads,
} from './stop-signals.ts'

type ProcessStep = Extract<PortStep, { port: 'process' }>
type ProcessCheck = Extract<PortCheck, { port: 'process' }>

export type ProcessPort = {
  perform(step: ProcessStep): Promise<void>
  measure(check: ProcessCheck): Promise<Measurement>
}

/**
 * The changes of one node apply in the order of the calls, and those of different nodes side by side. `follow` is called
 * after a server's end or start, and the node's next change waits for it. Without `disks`, no node can lose power.
 */
export function processPort(
  nodes: readonly DockerNode[],
  follow?: () => Promise<void>,
  disks?: ClusterDisks,
  mayHoldCall: (node: string) => boolean = () => false,
): ProcessPort {
  const servers = nodes.map((node) => ({ name: node.name, node, turns: new InTurn() }))
  return {
    async perform(step) {
      if (step.do === 'power' && disks === undefined) throw noPower()
      const what = step.do
      const change = async (node: DockerNode) => {
        const changed = CHANGES[what](node)
        const mayHang = (what === 'kill' || what === 'power') && mayHoldCall(node.name)
        await (mayHang ? withChildren(node, changed) : changed).catch((cause: unknown) => {
          const message = `the engine could not ${what} ${node.name}: ${messageOf(cause)}`
          throw new EnvironmentError('PROCESS_FAILED', message, { facts: { node: node.name, do: what }, cause })
        })
        if (what !== 'pause' && what !== 'resume') await follow?.()
      }
      const hit = step.nodes.map((name) => nodeNamed(servers, name))
      const act = (node: DockerNode) => {
        if (disks !== undefined && step.do === 'power') return disks.losePower(node.name, step, () => change(node))
        return disks !== undefined && what === 'kill' ? disks.kill(node.name, () => change(node)) : change(node)
      }
      await allDone(hit.map(({ node, turns }) => turns.take(() => act(node))))
    },

    async measure(check) {
      const hit = check.nodes.map((name) => nodeNamed(servers, name))
      const states = await Promise.all(
        hit.map(async ({ name, node, turns }) => [name, await turns.after(() => stateOf(node))] as const),
      )
      const wanted = STATES[check.state]
      const hasLostPower = (name: string) =>
        check.powerLoss === undefined ||
        disks?.powerLosses.some(({ fault, node }) => fault === check.powerLoss && node === name) === true
      const holds = states.length > 0 && states.every(([name, state]) => wanted.test(state) && hasLostPower(name))
      return { holds, detail: Object.fromEntries(states) }
    },
  }
}

/**
 * A redundant change, such as pausing a dead server, does nothing. The engine answers 409 to killing
 * a dead container and 304 to starting a running one. Its answers to other redundant calls vary by version, so the state
 * is read after a refusal. Reading it before each call would delay the fault.
 */
const CHANGES: { readonly [what in ProcessStep['do']]: (node: DockerNode) => Promise<void> } = {
  kill: (node) => unjoined(node, () => tolerating([409], node.server.kill({ signal: 'SIGKILL' }))),
  async power(node) {
    await CHANGES.kill(node)
    await node.server.wait()
  },
  async start({ server }) {
    if (!(await server.inspect()).State.Paused) await tolerating([304], server.start())
  },
  pause: (node) =>
    unless(node, ({ Running, Paused }) => Paused || !Running, hasFreezer(node) ? freeze(node.server) : stop(node)),
  resume: (node) =>
    hasFreezer(node)
      ? unless(node, ({ Paused }) => !Paused, node.server.unpause())
      : helperKind(node).then((kind) => resumeProcesses(node.server, kind)),
}

/** A kill usually takes less time than this. */
const KILL_MS = 250

/**
 * If a kill hangs, this also kills the server's children: Docker signals only PID 1, which may wait uninterruptibly for a lock of a child
 * that a disk fault blocks. On Podman it only waits, as the container that kills them could restart the dead server (joining.ts).
 */
async function withChildren(node: DockerNode, killed: Promise<void>): Promise<void> {
  const hangs = await Promise.race([killed.then(() => false), sleep(KILL_MS, true)])
  if (hangs && traitsOf(node.server)?.isPodman !== true)
    await killChildren(node.server, await helperKind(node)).catch(() => {}) // The helper dies with the server, and may not answer.
  await killed
}

type State = Docker.ContainerInspectInfo['State']

/** Awaits a call of the engine, and accepts its failure if the server's state shows that the call was redundant. */
async function unless(
  { server }: DockerNode,
  isRedundant: (state: State) => boolean,
  call: Promise<unknown>,
): Promise<void> {
  try {
    await call
  } catch (error) {
    if (isRedundant((await server.inspect()).State)) return
    await sleep(EXIT_MS)
    if (!isRedundant((await server.inspect()).State)) throw error
  }
}

/** The time that the engine needs to notice that a server has exited by itself. */
export const EXIT_MS = 500

async function stop(node: DockerNode): Promise<void> {
  await stopProcesses(node.server, await helperKind(node))
}

function hasFreezer({ server }: DockerNode): boolean {
  return traitsOf(server)?.canFreeze !== false
}

export async function helperKind({ helper }: DockerNode): Promise<HelperKind> {
  const { Image, Labels } = (await helper.inspect()).Config
  return { image: Image, labels: Labels }
}

const PAUSES_MAX = 5

/**
 * Pauses a container with retries. On a busy machine, runc may fail to freeze all threads in time ("unable to freeze"),
 * and they then keep running.
 */
async function freeze(server: Docker.Container): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return await server.pause()
    } catch (error) {
      if (tries === PAUSES_MAX || !messageOf(error).includes('unable to freeze')) throw error
    }
  }
}

/** Returns the error for a power loss of nodes on plain volumes, whose unsynced writes the engine's kernel keeps. */
function noPower(): UsageError {
  return new UsageError('NO_POWER', 'these nodes cannot lose power, because their data is on plain volumes', {
    hint: "A scenario or a plan that computes its steps must name the fault beforehand: uses: ['power']\nOn attached containers, use `kill`.",
  })
}

const STATES = { running: /^running/, dead: /^dead/, paused: /^paused, silent/ }

/** The interval between two readings of a paused server's CPU time. */
const SILENCE_MS = 200

/**
 * Describes a server as running, dead or paused. The engine's word that it is paused is no proof, so the kernel is asked,
 * or else its CPU time is measured. Without a freezer the engine knows nothing of a pause, so the state of each thread is read.
 */
async function stateOf(node: DockerNode): Promise<string> {
  const { server } = node
  const threads = hasFreezer(node)
    ? undefined
    : await joining(node, async () => countThreads(server, await helperKind(node)))
  const { Id, State } = await server.inspect()
  const { Running, Paused, ExitCode, Pid } = State
  if (!Running) return `dead, exit code ${ExitCode}`
  if (threads !== undefined && threads.stopped > 0) return standstill(threads)
  if (!Paused) return `running, pid ${Pid}`
  if (isFrozen(Pid, Id)) return 'paused, silent: the kernel has frozen its control group'
  const before = await processorNs(server)
  await sleep(SILENCE_MS)
  return silence(before, await processorNs(server))
}

/** Describes a paused server by whether its CPU time grew between two readings. It is exported for its tests. */
export function silence(beforeNs: number | undefined, afterNs: number | undefined): string {
  if (beforeNs === undefined || afterNs === undefined)
    return 'paused according to the engine; its CPU time could not be read'
  const used = afterNs - beforeNs
  return used === 0
    ? `paused, silent: no processor time for ${SILENCE_MS} ms`
    : `paused according to the engine, but it used ${used} ns of a processor`
}

/** Describes a server that has stopped threads. It is exported for its tests. */
export function standstill({ stopped, running }: Threads): string {
  return running === 0
    ? `paused, silent: SIGSTOP holds all ${stopped} threads`
    : `partly paused: ${running} of ${stopped + running} threads are not stopped`
}

/** Returns the total CPU time of the container's processes, from its control group. */
async function processorNs(server: Docker.Container): Promise<number | undefined> {
  // The engine may refuse the request for statistics if another fault has killed the server meanwhile.
  const stats = await server.stats({ stream: false, 'one-shot': true }).catch((error: unknown) => {
    if (statusOf(error) === undefined) throw error
  })
  const used = stats?.cpu_stats?.cpu_usage?.total_usage ?? 0
  return used > 0 ? used : undefined
}
