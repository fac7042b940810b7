/**
 * Implements the process port on containers, which kills, starts, pauses and resumes servers and measures their state.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type Docker from 'dockerode'
import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { EnvironmentError, messageOf, UsageError } from '../../../core/errors.ts'
import { traitsOf } from '../engine/engine.ts'
import { tolerating } from '../engine/engine-errors.ts'
import { InTurn } from '../in-turn.ts'
import type { DockerNode } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import { countThreads, type HelperKind, resumeProcesses, stopProcesses, type Threads } from './stop-signals.ts'

type ProcessStep = Extract<PortStep, { port: 'process' }>
type ProcessCheck = Extract<PortCheck, { port: 'process' }>

export type ProcessPort = {
  perform(step: ProcessStep): Promise<void>
  measure(check: ProcessCheck): Promise<Measurement>
}

export function processPort(nodes: readonly DockerNode[]): ProcessPort {
  const nodeOf = (name: string) => nodeNamed(nodes, name)
  // Podman starts a dead container again when another joins its namespace, so a kill must not overlap stop-signals.ts.
  const turns = new Map(nodes.map((node) => [node, new InTurn()]))
  const inTurn = <Result>(node: DockerNode, action: () => Promise<Result>) =>
    (hasFreezer(node) ? undefined : turns.get(node)?.take(action)) ?? action()
  return {
    async perform(step) {
      const { do: what } = step
      if (what === 'power') throw noPower()
      await Promise.all(
        step.nodes.map(nodeOf).map(async (node) => {
          const { name } = node
          try {
            await inTurn(node, () => doTo(node, what))
          } catch (cause) {
            throw new EnvironmentError('PROCESS_FAILED', `the engine could not ${what} ${name}: ${messageOf(cause)}`, {
              facts: { node: name, do: what },
              cause,
            })
          }
        }),
      )
    },

    async measure(check) {
      const states = await Promise.all(
        check.nodes.map(nodeOf).map(async (node) => [node.name, await inTurn(node, () => stateOf(node))] as const),
      )
      const wanted = STATES[check.state]
      const holds = states.length > 0 && states.every(([, state]) => wanted.test(state))
      return { holds, detail: Object.fromEntries(states) }
    },
  }
}

/**
 * Kills, starts, pauses or resumes a server, and does nothing if it is already in that state. The engine answers 409 to
 * killing a dead container and 304 to starting a running one. Its answers to other redundant calls vary by version, so
 * for those the state is read first.
 */
async function doTo(node: DockerNode, what: 'kill' | 'start' | 'pause' | 'resume'): Promise<void> {
  const { server } = node
  if (what === 'kill') {
    await tolerating([409], server.kill({ signal: 'SIGKILL' }))
    return
  }
  const { Running, Paused } = (await server.inspect()).State
  if (what === 'start' && !Paused) await tolerating([304], server.start())
  else if (what === 'pause' && Running && !Paused)
    await (hasFreezer(node) ? freeze(server) : stopProcesses(server, await helperKind(node)))
  else if (what === 'resume' && Paused) await server.unpause()
  else if (what === 'resume' && Running && !hasFreezer(node)) await resumeProcesses(server, await helperKind(node))
}

function hasFreezer({ server }: DockerNode): boolean {
  return traitsOf(server)?.canFreeze !== false
}

async function helperKind({ helper }: DockerNode): Promise<HelperKind> {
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

/**
 * Returns the error for a power-loss fault on containers. They share this machine's kernel, which keeps their unsynced
 * writes.
 */
function noPower(): UsageError {
  return new UsageError(
    'NO_POWER',
    'a container cannot lose power: the machine it shares with all others keeps its files',
  )
}

const STATES = { running: /^running/, dead: /^dead/, paused: /^paused, silent/ }

/** The interval between two readings of a paused server's CPU time. */
const SILENCE_MS = 200

/**
 * Describes a server as running, dead or paused. The engine's word that it is paused is no proof, so its CPU time is
 * measured too. Without a freezer the engine knows nothing of a pause, so the state of each thread is read.
 */
async function stateOf(node: DockerNode): Promise<string> {
  const { server } = node
  const threads = hasFreezer(node) ? undefined : await countThreads(server, await helperKind(node))
  const { Running, Paused, ExitCode, Pid } = (await server.inspect()).State
  if (!Running) return `dead, exit code ${ExitCode}`
  if (threads !== undefined && threads.stopped > 0) return standstill(threads)
  if (!Paused) return `running, pid ${Pid}`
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
  const stats = await server.stats({ stream: false, 'one-shot': true })
  const { total_usage: used } = stats.cpu_stats.cpu_usage
  return used > 0 ? used : undefined
}
