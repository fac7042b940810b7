/**
 * Implements rolling upgrades on containers. Each step restarts one node on the other version and
 * keeps its data. Once all nodes run that version, further steps roll them back, unless the system finalizes the upgrade.
 */
import type { Versioning } from '../../../contracts/administration.ts'
import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { until } from '../../../contracts/until.ts'
import { messageOf } from '../../../core/errors.ts'
import { InTurn } from '../in-turn.ts'
import type { MembersPort } from './members-port.ts'
import type { NodeServers, Timing } from './servers.ts'

export type VersionChange = { readonly from: string; readonly to: string }

type Members = Pick<MembersPort, 'settle' | 'isRemoved'>

export class VersionPort {
  readonly #nodes: readonly string[]
  readonly #cluster: Versioning
  readonly #servers: NodeServers
  readonly #timing: Timing
  readonly #members: Members | undefined
  readonly #firstVersion: string
  readonly #results = new Map<number, Measurement>()
  readonly #turns = new InTurn()
  #direction: VersionChange
  /** The most recently restarted node, until it has reported its new version. */
  #unconfirmed: string | undefined
  /** A description of the features that the system enabled when it finalized the upgrade. */
  #finalized: string | undefined

  constructor(
    nodes: readonly string[],
    direction: VersionChange,
    cluster: Versioning,
    servers: NodeServers,
    timing: Timing,
    members?: Members,
  ) {
    this.#members = members
    this.#firstVersion = direction.from
    this.#nodes = nodes
    this.#direction = direction
    this.#cluster = cluster
    this.#servers = servers
    this.#timing = timing
  }

  perform(step: Extract<PortStep, { port: 'version' }>): Promise<void> {
    return this.#turns.take(async () => {
      if (step.do === 'end') this.#results.delete(step.fault)
      else if (!this.#results.has(step.fault)) this.#results.set(step.fault, await this.#next(step.nodes))
    })
  }

  measure({ fault }: Extract<PortCheck, { port: 'version' }>): Measurement {
    return this.#results.get(fault) ?? { holds: false, detail: 'not asked' }
  }

  /** The nodes that already run the target version. A step `restart`, or a return as a new member, may have given it to them. */
  get #done(): readonly string[] {
    const versionOf = (node: string): string => this.#servers.changedVersion(node) ?? this.#firstVersion
    return this.#nodes.filter((node) => versionOf(node) === this.#direction.to)
  }

  #isAway(node: string): boolean {
    return this.#servers.isDown(node) || this.#members?.isRemoved(node) === true
  }

  async #next(order: readonly string[]): Promise<Measurement> {
    const unsettled = await this.#members?.settle(this.#timing.timeoutMs())
    if (unsettled !== undefined) return { holds: false, detail: unsettled }
    // Confirm the previous restart first, so that a version that does not start cannot take down one node after
    // another.
    const unconfirmed = await this.#confirm()
    if (unconfirmed !== undefined) return { holds: false, detail: unconfirmed }
    if (this.#done.length === this.#nodes.length && this.#cluster.finalize !== undefined) return this.#finalize()
    const obstacle = await this.#prepare()
    if (obstacle !== undefined) return { holds: false, detail: obstacle }
    const { from, to } = this.#direction
    for (const node of order.filter((each) => !this.#done.includes(each) && !this.#isAway(each))) {
      if (!(await this.#servers.replace(node, { version: to, keepsData: true }))) continue
      this.#unconfirmed = node
      const error = await this.#confirm()
      const versions = Object.fromEntries(this.#nodes.map((each) => [each, this.#done.includes(each) ? to : from]))
      return { holds: error === undefined, detail: { node, from, to, versions, ...(error !== undefined && { error }) } }
    }
    return { holds: false, detail: `other faults have hit every node that runs ${from}` }
  }

  async #finalize(): Promise<Measurement> {
    const { to } = this.#direction
    if (this.#finalized !== undefined) return { holds: false, detail: `the upgrade to ${to} is already complete` }
    const error = await this.#retry(async () => {
      this.#finalized = await this.#cluster.finalize?.()
    })
    if (error !== undefined) return { holds: false, detail: `the upgrade to ${to} could not be finalized: ${error}` }
    return { holds: true, detail: { to, finalized: this.#finalized ?? null } }
  }

  /**
   * Prepares the cluster before the first node changes its version, and reverses the direction once all nodes have
   * changed. Resolves with the reason if it fails, and otherwise with undefined.
   */
  async #prepare(): Promise<string | undefined> {
    if (this.#done.length === this.#nodes.length)
      this.#direction = { from: this.#direction.to, to: this.#direction.from }
    if (this.#done.length > 0) return undefined
    const { from, to } = this.#direction
    if (this.#nodes.some((node) => this.#isAway(node))) return `the change to ${to} begins only when all nodes run`
    return this.#retry(() => this.#cluster.prepare(from, to))
  }

  async #confirm(): Promise<string | undefined> {
    const node = this.#unconfirmed
    if (node === undefined) return undefined
    const to = this.#servers.changedVersion(node)
    const error = await this.#retry(async () => {
      const version = await this.#cluster.versionOf(node)
      if (version !== to) throw new Error(`it reports ${version}`)
      this.#unconfirmed = undefined
    })
    return error === undefined ? undefined : `${node} does not run ${to}: ${error}`
  }

  async #retry(attempt: () => Promise<void>): Promise<string | undefined> {
    let error: string | undefined
    await until({ withinMs: this.#timing.timeoutMs(), everyMs: this.#timing.retryMs }, async () => {
      error = await attempt().then(() => undefined, messageOf)
      return error === undefined || this.#timing.signal.aborted // After a stop, the last error says more than the signal's reason.
    })
    return error
  }
}
