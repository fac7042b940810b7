/**
 * Checks the reads that bypass the log (Raft dissertation 6.4). A quorum must confirm the leader's term after the read
 * has reached its node. The read's index, and the state from which it is answered, must cover all that was committed by
 * then. A leader releases a read by sending its index to the node that asked, or by answering the client itself. If the
 * system uses leases, lease-safety.ts judges the reads that were released without a confirmation.
 */
import { type ClusterSeen, shortfallText } from './cluster-seen.ts'
import type { Confirmations } from './confirmations.ts'
import { FindingList, timeText } from './findings.ts'
import type { LeaseSafety } from './lease-safety.ts'
import type { FindingPlace, Property } from './monitor.ts'
import type { NodeSeen } from './node-seen.ts'

type Read = {
  readonly request: number
  readonly at: FindingPlace
  /** The highest committed index when the read arrived, and the node that had committed it. */
  readonly committed: number
  readonly committedBy: string
  /** True once the leader's read index has been delivered to the node that serves this read. */
  hasIndex: boolean
  /** True if the read is not judged: it was reported already, or used a lease while clocks were out of their bounds. */
  isExcused: boolean
}

export class ReadIndexMonitor implements Property {
  readonly findings: FindingList = new FindingList('read-index')
  readonly #cluster: ClusterSeen
  readonly #confirmations: Confirmations
  readonly #leases: LeaseSafety
  /** Only a few reads are open at a time, so a list is faster than a Map. */
  #open: Read[] = []
  #reads = 0

  constructor(cluster: ClusterSeen, confirmations: Confirmations, leases: LeaseSafety) {
    this.#cluster = cluster
    this.#confirmations = confirmations
    this.#leases = leases
  }

  began({ node, term }: NodeSeen, request: number, timeUs: number): void {
    const { committed, committedBy } = this.#cluster
    this.#open.push({ request, at: { node, timeUs, term }, committed, committedBy, hasIndex: false, isExcused: false })
  }

  indexSent(leader: NodeSeen, request: number, index: number, timeUs: number): void {
    const read = this.#find(request)
    if (read === undefined) return
    this.#released(read, leader, timeUs)
    this.#covers(read, leader, index, timeUs, 'gave it the index')
  }

  indexDelivered(request: number): void {
    const read = this.#find(request)
    if (read !== undefined) read.hasIndex = true
  }

  answered(node: NodeSeen, request: number, isOk: boolean, timeUs: number): void {
    const read = this.#find(request)
    if (read === undefined) return
    this.#open = this.#open.filter((other) => other !== read)
    if (!isOk) return
    if (!read.hasIndex) this.#released(read, node, timeUs)
    if (!read.isExcused) this.#reads++
    this.#covers(read, node, node.appliedIndex, timeUs, 'answered it from the state at index')
  }

  stopped({ node }: NodeSeen): void {
    this.#open = this.#open.filter(({ at }) => at.node !== node)
  }

  stats(): { readonly reads: number } {
    return { reads: this.#reads }
  }

  whyNothing(): string | undefined {
    return this.#reads === 0 ? 'no read was served that is promised to be linearizable' : undefined
  }

  #find(request: number): Read | undefined {
    return this.#open.find((read) => read.request === request)
  }

  #released(read: Read, leader: NodeSeen, timeUs: number): void {
    const { at } = read
    const shortfall = this.#confirmations.shortfallSince(leader, at.timeUs)
    if (shortfall === undefined) return
    if (this.#leases.areUsed) {
      if (!this.#leases.used(leader, timeUs)) read.isExcused = true
      return
    }
    const { node, term } = leader
    this.findings.note('read-not-confirmed', [at, { node, timeUs, term }], () => {
      return (
        `a read reached ${at.node} at ${timeText(at.timeUs)}, and ${node} released it at ${timeText(timeUs)}, ` +
        `but ${shortfallText(shortfall)} had confirmed since then that it led term ${term}`
      )
    })
  }

  #covers(read: Read, { node, term }: NodeSeen, index: number, timeUs: number, how: string): void {
    const { at, committed, committedBy } = read
    if (index >= committed || read.isExcused) return
    read.isExcused = true
    this.findings.note('read-behind-commit', [at, { node, timeUs, term, index: committed }], () => {
      return (
        `a read reached ${at.node} at ${timeText(at.timeUs)}, when ${committedBy} had committed index ${committed}, ` +
        `but ${node} ${how} ${index} at ${timeText(timeUs)}`
      )
    })
  }
}
