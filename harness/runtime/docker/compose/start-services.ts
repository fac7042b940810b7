/**
 * Starts the containers of a project in the order of `depends_on`. Compose could do that too, but it learns of a
 * service's health only at the healthcheck's interval, which is 30 s by default.
 */
import { setTimeout as later } from 'node:timers/promises'
import type Docker from 'dockerode'
import { EnvironmentError, withHint } from '../../../core/errors.ts'
import { awaitReady, type ReadinessOptions } from '../../readiness.ts'
import { healthQuestion } from '../attached/health.ts'
import { QUIET_MS, serverQuestions } from '../server-questions.ts'
import { type ComposeConfig, extensionOf, type ProjectMember } from './project-config.ts'

export type Created = ProjectMember & { readonly server: Docker.Container }

type Starting = Pick<ReadinessOptions, 'onProgress'> & {
  readonly signal: AbortSignal
  readonly start: (member: string, signal: AbortSignal) => Promise<void>
  /** Resolves with true if the member takes connections on the port. It may wait a few seconds for that. */
  readonly takesConnections: (member: Created, port: number) => Promise<boolean>
}

const STEADY_MS = 1_000

/**
 * Resolves when every job has succeeded, and every other container runs and passes its healthcheck. Throws
 * EnvironmentError NODE_DIED or NOT_READY.
 */
export async function startServices(
  { services }: ComposeConfig,
  members: readonly Created[],
  { start, takesConnections, onProgress, signal: outer }: Starting,
): Promise<void> {
  const failed = new AbortController()
  const signal = AbortSignal.any([outer, failed.signal])
  const options = { deadlineMs: QUIET_MS, signal, onProgress }
  const started = once(async (member) => {
    const needs = Object.entries(services[member.service]?.depends_on ?? {}).flatMap(([service, { condition }]) =>
      members.filter((each) => each.service === service).map(condition === 'service_started' ? started : usable),
    )
    // A failure ends the other waits at once, but their probes must be over before the clean-up.
    await Promise.all(needs.map((need) => need.catch((error: unknown) => failed.abort(error))))
    signal.throwIfAborted()
    await start(member.name, signal)
  })
  const ready = once(async (member) => {
    await started(member)
    await awaitReady([{ name: member.name, address: '' }], questionsFor(member, members), options)
  })
  // Wait for a service's TCP port only if other services depend on it. All ports are checked later, before the run begins.
  const usable = once(async (member) => {
    await ready(member)
    const { ready: port } = extensionOf(member.service, services[member.service] ?? {})
    if (typeof port !== 'number' || member.isOneShot) return
    await awaitPort(member, members, port, takesConnections, options)
  })
  // Wait for all, because a container that is still starting would escape the clean-up.
  await Promise.all(members.map((member) => ready(member).catch((error: unknown) => failed.abort(error))))
  signal.throwIfAborted()
  await Promise.all(members.map((member) => awaitSteady(member, members, options)))
}

/** Waits until the port accepts connections. A probe may outlast one poll, and the next poll then waits for the same probe. */
async function awaitPort(
  member: Created,
  members: readonly Created[],
  port: number,
  takesConnections: Starting['takesConnections'],
  options: ReadinessOptions,
): Promise<void> {
  let probe: Promise<void> | undefined
  const ask = async (): Promise<void> => {
    if (!(await takesConnections(member, port))) throw new Error(`its port ${port} takes no connections`)
  }
  const answers = (): Promise<void> => {
    probe ??= ask().catch((error: unknown) => {
      probe = undefined
      throw error
    })
    return probe
  }
  try {
    await awaitReady([{ name: member.name, address: '' }], { ...questionsFor(member, members), answers }, options)
  } finally {
    await probe?.catch(() => {}) // A probe's container that is still being created would escape the clean-up.
  }
}

/**
 * A service without `depends_on` may exit until its peers are up, and rely on its restart policy. A helper container
 * can join only a running service, so wait until the service has stayed up for a moment.
 */
async function awaitSteady(member: Created, members: readonly Created[], options: ReadinessOptions): Promise<void> {
  const { name, server, isOneShot } = member
  if (isOneShot || ['', 'no'].includes((await server.inspect()).HostConfig.RestartPolicy?.Name ?? '')) return
  const answers = async (): Promise<void> => {
    const before = (await server.inspect()).State
    await later(STEADY_MS)
    const { Running, Restarting, StartedAt } = (await server.inspect()).State
    if (!Running || Restarting || StartedAt !== before.StartedAt) throw new Error('it exits and is restarted')
  }
  await awaitReady([{ name, address: '' }], { ...questionsFor(member, members), answers }, options)
}

function once(work: (member: Created) => Promise<void>): (member: Created) => Promise<void> {
  const begun = new Map<Created, Promise<void>>()
  return (member) => {
    const promise = begun.get(member) ?? work(member)
    begun.set(member, promise)
    return promise
  }
}

function questionsFor({ service, server, isOneShot }: Created, members: readonly Created[]) {
  const isHealthy = healthQuestion(server)
  const ready = async (): Promise<void> => {
    if (!isOneShot) return void (await isHealthy())
    const { State } = await server.inspect()
    if (State.Running || State.ExitCode !== 0)
      throw new Error('it counts as a job and has not finished; a service that stays needs `x-ordeal: { once: false }`')
  }
  const questions = serverQuestions({ ready }, members, 'must live')
  return {
    ...questions,
    checkAlive: async (node: Parameters<typeof questions.answers>[0]) =>
      questions.checkAlive?.(node).catch((error: unknown) => {
        if (!(error instanceof EnvironmentError) || error.facts['exitCode'] !== 0) throw error
        if (!isOneShot) throw withHint(error, onceHint(service))
      }),
  }
}

/** Returns the advice for a service that has exited with 0, although the run counted it as a node. */
export function onceHint(service: string): string {
  return `If ${service} is a job that should exit, give it \`x-ordeal: { once: true }\` in the compose file.`
}
