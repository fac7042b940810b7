/**
 * Detects when nodes hit their resource limits. A log that reaches its limit ends the run before any line is lost. An
 * out-of-memory kill or a refused fork is reported next to the verdict, since the limit caused it and not the system
 * under test.
 * All data comes from the engine's event stream and log streams, because a remote engine's log files and control groups
 * cannot be read.
 */
import { constants } from 'node:os'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import type Docker from 'dockerode'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { DEFAULT_LIMITS, formatBytes, LIMIT_OPTIONS, type LimitsInForce, logIsFull } from '../../core/node-limits.ts'
import { traitsOf } from './engine/engine.ts'
import { RUN_LABEL } from './labels.ts'
import { followLog } from './logs/container-logs.ts'
import { logFrames } from './logs/log-frames.ts'

export type WatchedRun = LimitsInForce & {
  readonly run: string
  /** Maps the name of each server container to its node's name. */
  readonly servers: ReadonlyMap<string, string>
}

type Printed = { bytes: number; lastLineAt?: string }

export class LimitWatch {
  readonly #docker: Docker
  readonly #run: WatchedRun
  readonly #ending = new AbortController()
  readonly #streams = new Set<Readable>()
  readonly #printed = new Map<string, Printed>()
  readonly #firstSeen = new Map<string, string>()
  #isOver = false

  private constructor(docker: Docker, run: WatchedRun) {
    this.#docker = docker
    this.#run = run
  }

  /**
   * Starts watching. It must be awaited before the first server starts. Throws EnvironmentError LIMIT_NOT_ENFORCED if
   * the user asked for a limit that the engine cannot enforce.
   */
  static async begin(docker: Docker, run: WatchedRun): Promise<LimitWatch> {
    const { name = '', canLimitMemory = true, canLimitProcesses = true } = traitsOf(docker) ?? {}
    if (!canLimitMemory && run.memoryBytes !== undefined) throw notEnforced(name, LIMIT_OPTIONS.memoryBytes)
    if (!canLimitProcesses && run.processes !== DEFAULT_LIMITS.processes)
      throw notEnforced(name, LIMIT_OPTIONS.processes)
    const watch = new LimitWatch(docker, canLimitProcesses ? run : { ...run, processes: 0 })
    const label = [`${RUN_LABEL}=${run.run}`]
    const events = await docker.getEvents({ filters: { type: ['container'], event: ['start', 'oom'], label } })
    void watch.#read(events as Readable, 'the limits of the nodes', () => watch.#readEvents(events as Readable))
    return watch
  }

  /** A signal that is aborted with EnvironmentError NODE_LOG_FULL when a node's log reaches its size limit. */
  get signal(): AbortSignal {
    return this.#ending.signal
  }

  /**
   * Returns a sentence for each limit that a node reached. It gives no count, because the engine may send several
   * events for one kill, and a server may log several lines for one refusal.
   */
  reached(): readonly string[] {
    return [...this.#firstSeen].map(([what, at]) => `${what}, first at ${at}`)
  }

  get ofCluster(): Pick<AsyncCluster, 'limitsReached' | 'loggedBytes'> {
    return {
      limitsReached: () => this.reached(),
      loggedBytes: () => [...this.#printed.values()].map(({ bytes }) => bytes),
    }
  }

  /** Stops watching. Calling it again is harmless. */
  stop(): void {
    this.#isOver = true
    for (const stream of this.#streams) stream.destroy()
  }

  /**
   * Runs `read` on the engine's event stream or on a node's log stream. If the stream breaks, the run continues, and
   * its result notes that `what` could no longer be watched.
   */
  async #read(stream: Readable, what: string, read: () => Promise<void>): Promise<void> {
    this.#streams.add(stream)
    if (this.#isOver) stream.destroy()
    try {
      await read()
    } catch (error) {
      if (!this.#isOver) this.#note(`${what} could not be watched any more: ${messageOf(error)}`, new Date())
    } finally {
      this.#streams.delete(stream)
    }
  }

  async #readEvents(events: Readable): Promise<void> {
    for await (const line of createInterface({ input: events })) {
      const { Action, Actor, time } = JSON.parse(line) as EngineEvent
      const node = this.#run.servers.get(Actor.Attributes['name'] ?? '')
      if (node === undefined) continue // Skip helpers and one-off commands: only servers are watched.
      const container = this.#docker.getContainer(Actor.ID)
      if (Action === 'start') void this.#follow(node, container)
      else void this.#noteKilled(node, container, new Date(time * 1_000))
    }
  }

  async #noteKilled(node: string, container: Docker.Container, at: Date): Promise<void> {
    const limit = await container.inspect().then(
      ({ HostConfig }) => HostConfig.Memory ?? 0,
      () => undefined, // The container is gone, so its memory limit is unknown.
    )
    this.#note(outOfMemory(node, limit), at)
  }

  /** Follows a server's log until the server exits. After a restart, a new call continues from the last line seen. */
  async #follow(node: string, container: Docker.Container): Promise<void> {
    const printed = this.#printed.get(node) ?? { bytes: 0 }
    this.#printed.set(node, printed)
    try {
      const log = await followLog(container, printed.lastLineAt, printed.bytes)
      await this.#read(log, `the log of ${node}`, async () => {
        for await (const { bytes } of logFrames(log)) this.#count(node, printed, bytes)
      })
    } catch (error) {
      if (!this.#isOver) this.#note(`the log of ${node} could not be watched: ${messageOf(error)}`, new Date())
    }
  }

  #count(node: string, printed: Printed, bytes: Uint8Array): void {
    printed.bytes += bytes.length
    const [, at, text = ''] = TIME_STAMPED.exec(Buffer.from(bytes).toString('latin1')) ?? []
    if (at !== undefined) {
      printed.lastLineAt = at
      if (isRefusal(text)) this.#note(outOfProcesses(node, this.#run.processes), new Date(at))
    }
    if (printed.bytes < this.#run.logBytes || this.#ending.signal.aborted) return
    this.#ending.abort(logIsFull(node, this.#run.logBytes))
  }

  #note(what: string, at: Date): void {
    if (!this.#firstSeen.has(what)) this.#firstSeen.set(what, at.toISOString())
  }
}

function notEnforced(engine: string, option: string): EnvironmentError {
  return new EnvironmentError(
    'LIMIT_NOT_ENFORCED',
    `${engine} cannot enforce ${option}: it has no control group for that`,
    {
      hint: `Leave out ${option}, or use another engine. An engine without root needs cgroups v2 and systemd for limits.`,
      facts: { engine, option },
    },
  )
}

type EngineEvent = {
  readonly Action: 'start' | 'oom'
  readonly Actor: { readonly ID: string; readonly Attributes: { readonly [name: string]: string } }
  /** The event's time in Unix seconds. */
  readonly time: number
}

/**
 * Describes the resource limits that an exited server had reached, judging by the engine's data and the server's last
 * log lines.
 */
export function limitsThatEnded(
  node: string,
  { State, HostConfig }: Pick<Docker.ContainerInspectInfo, 'State' | 'HostConfig'>,
  lastLines: readonly string[],
): readonly string[] {
  const memory = HostConfig.Memory ?? 0
  // The engine can miss an out-of-memory kill that ends the container (podman#21749).
  const isSuspect = !State.OOMKilled && State.ExitCode === 128 + constants.signals.SIGKILL && memory > 0
  const reached = [
    ...(State.OOMKilled ? [outOfMemory(node, memory)] : []),
    ...(isSuspect
      ? [
          `${node} may have reached its memory limit of ${formatBytes(memory)}, which ${LIMIT_OPTIONS.memoryBytes} raises`,
        ]
      : []),
    ...(lastLines.some(isRefusal) ? [outOfProcesses(node, HostConfig.PidsLimit ?? 0)] : []),
  ]
  return reached.length === 0
    ? []
    : [...reached, 'with --compose or --attach, set limits on your own containers instead']
}

/** Describes an out-of-memory kill. `limit` is 0 if the node had no memory limit, and undefined if that is unknown. */
function outOfMemory(node: string, limit: number | undefined): string {
  const killed = `the kernel killed a process of ${node} for want of memory`
  if (limit === undefined) return killed
  const why =
    limit === 0
      ? 'the machine has no more'
      : `it may have ${formatBytes(limit)}, and ${LIMIT_OPTIONS.memoryBytes} allows more`
  return `${killed} (${why})`
}

/** Describes a refused fork. A `limit` of 0 means that the node had no limit of its own. */
function outOfProcesses(node: string, limit: number): string {
  const why =
    limit === 0
      ? 'a limit of the machine or the engine was reached'
      : `it may have ${limit}, and ${LIMIT_OPTIONS.processes} allows more`
  return `${node} was refused a process or thread (${why})`
}

const TIME_STAMPED = /^(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)) (.*)/s

/**
 * Returns true if a log line shows that the kernel refused a new process or thread (EAGAIN from clone(2)). The engine
 * does not report this, and most servers exit on it, so their control group cannot be read.
 */
export function isRefusal(line: string): boolean {
  return (
    /fork|thread|process/i.test(line) && /Resource temporarily unavailable|\bEAGAIN\b|errno=11|native thread/.test(line)
  )
}
