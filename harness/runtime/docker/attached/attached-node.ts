/**
 * An attached node consists of the user's container and a helper container that ordeal starts in its network namespace.
 *
 *     CONTAINER                   The user's container owns the namespace, and loses it when it is killed.
 *     ordeal-attached-CONTAINER   The helper joins it (network mode container:ID) and may set packet rules.
 *
 * A restart gives the container a new namespace, and perhaps another address. The engine resolves the namespace only
 * when a container starts, so the helper is then restarted too.
 */
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import type { PortNode } from '../cluster-ports.ts'
import type { CpuLimit } from '../cpu-limit.ts'
import { statusOf } from '../engine/engine-errors.ts'
import { execIn } from '../exec.ts'
import { ATTACHED_LABEL, type Labels } from '../labels.ts'
import { CONTAINER_KINDS, hostRights } from '../rights.ts'
import { type AttachedContainer, addressesOf, type NodeAddresses } from './examination.ts'
import { REMOVE_RULES, REMOVE_RULES_AT_THE_END } from './network-rules.ts'

export type HelperSetting = {
  readonly docker: Docker
  readonly image: string
  readonly labels: Labels
  /** The id of the network over which peers and clients reach a node. */
  readonly networkId: string
}

/**
 * Returns the name of a container's helper. Names are unique in an engine, so two runs cannot inject faults into the
 * same container.
 */
export function helperName(container: string): string {
  return `ordeal-attached-${container}`
}

/**
 * Creates the helper, whose name reserves the user's container for this run. Throws EnvironmentError ALREADY_ATTACHED
 * if another run has reserved it.
 */
export async function createHelper(
  { docker, image, labels }: HelperSetting,
  { id, name }: AttachedContainer,
): Promise<Docker.Container> {
  try {
    return await docker.createContainer({
      name: helperName(name),
      Image: image,
      Labels: { ...labels, [ATTACHED_LABEL]: id },
      Cmd: [...REMOVE_RULES_AT_THE_END],
      HostConfig: {
        ...hostRights(CONTAINER_KINDS.attachedHelper),
        NetworkMode: `container:${id}`,
        LogConfig: { Type: 'none', Config: {} },
      },
    })
  } catch (error) {
    throw statusOf(error) === 409 ? alreadyAttached(name) : error
  }
}

export function alreadyAttached(container: string, run?: string): EnvironmentError {
  const whose = run === undefined ? 'another run' : `the run '${run}'`
  return new EnvironmentError('ALREADY_ATTACHED', `${whose} injects faults into ${container}`, {
    hint: `Wait for its end${run === undefined ? '' : `, or end it: ordeal clean ${run}`}`,
    facts: { container, run: run ?? null },
  })
}

export class AttachedNode implements PortNode {
  readonly name: string
  readonly clients?: false
  readonly server: Docker.Container
  readonly helper: Docker.Container
  readonly ownCpu?: CpuLimit
  clientPort: number | undefined
  readonly #networkId: string
  #addresses: NodeAddresses
  /** The start time of the user's container when the helper joined its network namespace. */
  #startedAt: string
  #isOffline = false

  private constructor({ docker, networkId }: HelperSetting, container: AttachedContainer, helper: Docker.Container) {
    this.name = container.node ?? container.name
    if (container.clients === false) this.clients = false
    this.server = docker.getContainer(container.id)
    this.helper = helper
    if (container.ownCpu !== undefined) this.ownCpu = container.ownCpu
    this.#networkId = networkId
    this.#addresses = container
    this.#startedAt = container.startedAt
  }

  /** Starts the helper that `createHelper` made. */
  static async attach(
    setting: HelperSetting,
    container: AttachedContainer,
    helper: Docker.Container,
  ): Promise<AttachedNode> {
    await helper.start()
    // Remove any packet rules left by an earlier run that was killed together with its clean-up process.
    await execIn(helper, REMOVE_RULES)
    return new AttachedNode(setting, container, helper)
  }

  get address(): string {
    return this.#addresses.address
  }

  get otherAddresses(): readonly string[] {
    return this.#addresses.otherAddresses
  }

  get isOffline(): boolean {
    return this.#isOffline
  }

  /**
   * Checks whether the user's container runs. If it was restarted, moves the helper into the new network namespace and
   * returns true.
   */
  async follow(): Promise<boolean> {
    const inspected = await this.server.inspect()
    const { State } = inspected
    this.#isOffline = !State.Running || State.Restarting
    if (this.#isOffline || State.StartedAt === this.#startedAt) return false
    this.#addresses = addressesOf(inspected, this.#networkId)
    try {
      await this.helper.restart({ t: 0 })
    } catch (error) {
      // Ignore the error if the server has exited again, as it may if a peer is missing. Docker's next start event causes a retry.
      const { Running, Restarting, StartedAt } = (await this.server.inspect()).State
      if (Running && !Restarting && StartedAt === State.StartedAt) throw error
      this.#isOffline = true
      return false
    }
    this.#startedAt = State.StartedAt
    return true
  }
}
