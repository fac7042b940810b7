/**
 * Moves the replicas and the leaders of all partitions, including those of Kafka's own topics for offsets and transactions.
 * A node leaves as when an operator drains a broker: each of its replicas goes to a node that has none of that partition, or
 * is dropped if there is no such node. The node keeps running, and stays a voter of the metadata quorum.
 */
import type { Member, Membership } from '../../../harness/contracts/administration.ts'
import type { NodeAddress } from '../../../harness/contracts/container-system.ts'
import { until } from '../../../harness/contracts/until.ts'
import { FIRST_LOG } from '../status.ts'
import { type Admin, adminAt, type PartitionState } from './requests.ts'

/** A broker learns of an election from the metadata log, a little after the controller has answered. */
const ELECTION = { tries: 20, everyMs: 100 }

export class Reassignments implements Membership {
  readonly keepsServers = true
  readonly #names: readonly string[]
  readonly #admins: readonly Admin[]
  /** The replicas that each partition should have while no node is removed. */
  readonly #homes = new Map<string, readonly number[]>()
  readonly #away = new Map<number, 'leaving' | 'returning'>()
  #turn = 0

  constructor(nodes: readonly NodeAddress[], connect: (address: string) => Admin = adminAt) {
    this.#names = nodes.map(({ name }) => name)
    this.#admins = nodes.map(({ address }) => connect(address))
  }

  /** A broker that is being drained or refilled is reported as a learner, so that the caller keeps driving its reassignments. */
  async members(): Promise<readonly Member[]> {
    const partitions = await this.#ask((admin) => admin.partitions())
    return this.#names.flatMap((node) => {
      const id = this.#idOf(node)
      const hasLeft = this.#away.get(id) === 'leaving' && !partitions.some(({ replicas }) => replicas.includes(id))
      return hasLeft ? [] : { id: node, node, isLearner: this.#away.has(id) }
    })
  }

  async remove({ node }: Member): Promise<readonly Member[]> {
    this.#away.set(this.#idOf(node), 'leaving')
    await this.#ask((admin) => this.#reassign(admin))
    return this.members()
  }

  async addLearner(node: string): Promise<readonly Member[]> {
    this.#away.set(this.#idOf(node), 'returning')
    await this.#ask((admin) => this.#reassign(admin))
    return this.members()
  }

  async promote({ node }: Member): Promise<readonly Member[]> {
    const id = this.#idOf(node)
    this.#away.set(id, 'returning')
    const partitions = await this.#ask((admin) => this.#reassign(admin))
    const behind = partitions.find(
      (each) => this.#homeOf(each).includes(id) && (each.isMoving || !each.inSync.includes(id)),
    )
    if (behind !== undefined) throw new Error(`${node} has not caught up with ${nameOf(behind)} yet`)
    this.#away.delete(id)
    return this.members()
  }

  /** Makes the node the preferred leader of every partition that it has, and asks for their election. */
  async transferLeadership(node: string): Promise<string> {
    const id = this.#idOf(node)
    const admin = this.#admins[id - 1] as Admin
    const before = await admin.partitions()
    const first = firstLogOf(before)
    const from = this.#names[first.leader - 1]
    if (from === node) throw new Error(`${node} already leads ${FIRST_LOG}`)
    if (from === undefined || !first.inSync.includes(id) || !this.#homeOf(first).includes(id))
      throw new Error(`${node} has no replica of ${FIRST_LOG} that is in sync and stays`)
    for (const partition of before) {
      const home = this.#homeOf(partition)
      if (home.includes(id)) this.#homes.set(nameOf(partition), [id, ...home.filter((other) => other !== id)])
    }
    await this.#reassign(admin)
    await admin.electPreferredLeaders()
    if (await until(ELECTION, async () => firstLogOf(await admin.partitions()).leader === id)) return from
    throw new Error(`${node} was not elected as the leader of ${FIRST_LOG}`)
  }

  /**
   * Starts the reassignments that are due, and returns the partitions as they were before. Like Kafka's own tool, it does
   * not change a reassignment that is under way.
   */
  async #reassign(admin: Admin): Promise<readonly PartitionState[]> {
    const partitions = await admin.partitions()
    const due = partitions.flatMap((partition) => {
      const replicas = this.#targetOf(partition)
      return partition.isMoving || replicas.join() === partition.replicas.join() ? [] : { ...partition, replicas }
    })
    if (due.length > 0) await admin.reassign(due)
    return partitions
  }

  #targetOf(partition: PartitionState): readonly number[] {
    const home = this.#homeOf(partition)
    const stays = (id: number): boolean => this.#away.get(id) !== 'leaving'
    const spare = this.#names.map((node) => this.#idOf(node)).filter((id) => !home.includes(id))
    return [...home, ...spare].filter(stays).slice(0, home.length)
  }

  #homeOf(partition: PartitionState): readonly number[] {
    const home = this.#homes.get(nameOf(partition)) ?? partition.replicas
    this.#homes.set(nameOf(partition), home)
    return home
  }

  #idOf(node: string): number {
    return this.#names.indexOf(node) + 1
  }

  /** Stays with one node for as long as it answers, because another node may not know of the last change yet. */
  async #ask<Answer>(question: (admin: Admin) => Promise<Answer>): Promise<Answer> {
    try {
      return await question(this.#admins[this.#turn % this.#admins.length] as Admin)
    } catch (error) {
      this.#turn++
      throw error
    }
  }
}

function nameOf({ topic, index }: PartitionState): string {
  return `${topic}-${index}`
}

function firstLogOf(partitions: readonly PartitionState[]): PartitionState {
  const first = partitions.find(({ topic }) => topic === FIRST_LOG)
  if (first === undefined) throw new Error(`the log ${FIRST_LOG} does not exist yet`)
  return first
}
