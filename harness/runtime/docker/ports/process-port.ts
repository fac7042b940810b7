/**
 * Implements the process port on containers, which kills, starts, pauses and resumes servers and measures their state.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type Docker from 'dockerode'
import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { EnvironmentError, messageOf, UsageError } from '../../../core/errors.ts'
import { tolerating } from '../engine/engine-errors.ts'
import type { DockerNode } from '../node.ts'
import { nodeNamed } from '../node-named.ts'

type ProcessStep = Extract<PortStep, { port: 'process' }>
type ProcessCheck = Extract<PortCheck, { port: 'process' }>

export type ProcessPort = {
  perform(step: ProcessStep): Promise<void>
  measure(check: ProcessCheck): Promise<Measurement>
}

export function processPort(nodes: readonly DockerNode[]): ProcessPort {
  const nodeOf = (name: string) => nodeNamed(nodes, name)
  return {
    async perform(step) {
      const { do: what } = step
      if (what === 'power') throw noPower()
      await Promise.all(
        step.nodes.map(nodeOf).map(async ({ name, server }) => {
          try {
            await doTo(server, what)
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
        check.nodes.map(nodeOf).map(async ({ name, server }) => [name, await stateOf(server)] as const),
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
async function doTo(server: Docker.Container, what: 'kill' | 'start' | 'pause' | 'resume'): Promise<void> {
  if (what === 'kill') {
    await tolerating([409], server.kill({ signal: 'SIGKILL' }))
    return
  }
  const { Running, Paused } = (await server.inspect()).State
  if (what === 'start' && !Paused) await tolerating([304], server.start())
  else if (what === 'pause' && Running && !Paused) await pause(server)
  else if (what === 'resume' && Paused) await server.unpause()
}

const PAUSES_MAX = 5

/**
 * Pauses a container with retries. On a busy machine, runc may fail to freeze all threads in time ("unable to freeze"),
 * and they then keep running.
 */
async function pause(server: Docker.Container): Promise<void> {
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
 * measured too.
 */
async function stateOf(server: Docker.Container): Promise<string> {
  const { Running, Paused, ExitCode, Pid } = (await server.inspect()).State
  if (!Running) return `dead, exit code ${ExitCode}`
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

/** Returns the total CPU time of the container's processes, from its control group. */
async function processorNs(server: Docker.Container): Promise<number | undefined> {
  const stats = await server.stats({ stream: false, 'one-shot': true })
  const { total_usage: used } = stats.cpu_stats.cpu_usage
  return used > 0 ? used : undefined
}
