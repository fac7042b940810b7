/**
 * Puts the launcher in front of a cluster's servers, and connects to it. One more container runs ordeal-lines, and shares a volume
 * with the servers. The engine fills that volume from the helper image, so it has the launcher's program beside the socket.
 *
 *     server <- ordeal-launcher <- socket in the volume -> ordeal-lines <- the engine's attached stream -> LinesPort
 */
import { createHash } from 'node:crypto'
import type { Socket } from 'node:net'
import { addAbortSignal, type Duplex } from 'node:stream'
import type Docker from 'dockerode'
import type { PortName } from '../../../contracts/ports.ts'
import { within } from '../../../contracts/within.ts'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { LogLines } from '../../host/log-lines.ts'
import { quickRemoval } from '../engine/engine.ts'
import type { Labels } from '../labels.ts'
import { logFrames } from '../logs/log-frames.ts'
import { CONTAINER_KINDS, hostRights } from '../rights.ts'
import { LinesPort } from './lines-port.ts'

const FOLDER = '/.ordeal-launcher'
const PROGRAM = `${FOLDER}/ordeal-launcher`
const SOCKET = `${FOLDER}/socket`
const READY = '0 ready'
const START_MS = 30_000

/** When `stopped` aborts, the connection ends, upon which the launchers let every write pass. */
type LauncherPlace = {
  readonly docker: Docker
  readonly image: string
  readonly labels: Labels
  readonly prefix: string
  readonly stopped: AbortSignal
}

type LauncherOptions = { readonly ports?: readonly PortName[]; readonly onWarning?: (line: string) => void }

export class Launchers {
  readonly port: LinesPort
  /** Each server needs this mount. */
  readonly mount: Docker.MountSettings
  /** Each server needs this security option too. */
  readonly level: string
  readonly #stream: Duplex
  readonly #lost = new AbortController()

  private constructor(stream: Duplex, volume: string, warn: (line: string) => void) {
    this.#stream = stream
    this.port = new LinesPort((message) => stream.write(`${message}\n`), warn)
    this.level = selinuxLevel(volume)
    this.mount = { Type: 'volume', Source: volume, Target: FOLDER, ReadOnly: true }
  }

  /**
   * Starts the helper if the run needs the port `lines`. The container and the volume are named after `prefix`, and are removed with
   * the cluster. Throws EnvironmentError LAUNCHER_FAILED.
   */
  static async startIfNeeded(
    { docker, prefix, image, labels, stopped }: LauncherPlace,
    { ports, onWarning = (line) => process.emitWarning(line) }: LauncherOptions,
  ): Promise<Launchers | undefined> {
    if (ports?.includes('lines') !== true) return undefined
    const name = `${prefix}.lines`
    await docker.createVolume({ Name: name, Labels: { ...labels } })
    const rights = hostRights(CONTAINER_KINDS.lines)
    const container = await docker.createContainer({
      name,
      Image: image,
      Labels: { ...labels },
      Entrypoint: ['ordeal-lines', SOCKET],
      Cmd: [],
      OpenStdin: true,
      StdinOnce: true,
      ...quickRemoval(docker),
      HostConfig: {
        ...rights,
        SecurityOpt: [...rights.SecurityOpt, selinuxLevel(name)],
        Mounts: [{ Type: 'volume', Source: name, Target: FOLDER }],
        NetworkMode: 'none',
        LogConfig: { Type: 'none', Config: {} },
      },
    })
    const streams = { stdin: true, stdout: true, stderr: true }
    const stream = (await container.attach({ stream: true, hijack: true, ...streams })) as Duplex
    const launchers = new Launchers(addAbortSignal(stopped, stream), name, onWarning)
    const isReady = new Promise<boolean>((resolve) => void launchers.#listen(stopped, resolve))
    await container.start()
    if (!(await within(START_MS, isReady, false))) throw launchers.lost.reason ?? failure('it did not start in time')
    const socket = stream as Partial<Socket>
    socket.setNoDelay?.(true)
    socket.unref?.()
    return launchers
  }

  /** This signal aborts if the connection breaks. All held threads have then gone on, so the run no longer does what it records. */
  get lost(): AbortSignal {
    return this.#lost.signal
  }

  /** Returns the command line that runs `command` under the launcher. */
  commandOf(node: string, command: readonly string[]): readonly string[] {
    return [PROGRAM, SOCKET, node, ...command]
  }

  async #listen(stopped: AbortSignal, settle: (isReady: boolean) => void): Promise<void> {
    const lines = new LogLines()
    let why = 'it ended'
    this.#stream.on('error', () => {}) // The loop below gets the same errors.
    try {
      for await (const { channel, bytes } of logFrames(this.#stream)) {
        if (channel === 'stderr') why = Buffer.from(bytes).toString().trim()
        else
          for (const line of lines.add(bytes))
            if (line === READY) settle(true)
            else this.port.receive(line)
      }
    } catch (error) {
      why = messageOf(error)
    }
    if (!stopped.aborted) this.#lost.abort(failure(why))
    settle(false)
  }
}

/** SELinux refuses a connection between containers of different levels, and an engine draws two of 1 024 categories for each. */
function selinuxLevel(name: string): string {
  const digest = createHash('sha256').update(name).digest()
  return `label=level:s0:c${digest.readUInt16BE(0) % 512},c${512 + (digest.readUInt16BE(2) % 512)}`
}

function failure(why: string): EnvironmentError {
  return new EnvironmentError('LAUNCHER_FAILED', `the helper that holds threads at log lines failed: ${why}`, {
    hint: 'Check that nothing else removes the containers of the run, and run it again.',
  })
}
