/**
 * Checks that leases never overlap (Raft dissertation 6.4.1). A node shows that it holds a lease by releasing a read
 * that no quorum has confirmed. No leader of a higher term may have been elected by then, which also rules out a second
 * lease.
 *
 * Such an overlap needs rare timing, so the monitor also checks the three conditions that prevent it. The lease is short
 * enough for the worst drift that is promised. Its holder has not begun a leadership transfer. A follower that has
 * accepted a heartbeat casts no vote for a while. Nothing is judged once a clock has jumped or drifted beyond the promise.
 */
import type { LeaseTerms } from '../../../harness/contracts/raft-details.ts'
import type { RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import type { AnomalyName } from '../../../harness/core/results/anomaly-kinds.ts'
import { shortfallText } from './cluster-seen.ts'
import type { Confirmations } from './confirmations.ts'
import { FindingList, timeText } from './findings.ts'
import type { FindingPlace, Property } from './monitor.ts'
import { becameLeader, type NodeSeen } from './node-seen.ts'

/** The tolerance for rounding. A simulated clock drops a fraction of a microsecond at each change of its rate. */
const ROUNDING_US = 100

/** The lowest and highest speed that a clock has had, where 1 is the speed of true time. */
type Speeds = { readonly slowest: number; readonly fastest: number }
const TRUE_SPEED: Speeds = { slowest: 1, fastest: 1 }

export class LeaseSafety implements Property {
  readonly findings: FindingList = new FindingList('lease-safety')
  readonly #terms: LeaseTerms | undefined
  readonly #confirmations: Confirmations
  readonly #speeds = new Map<string, Speeds>()
  #isBeyondPromise = false
  /** The election of the leader with the highest term so far. */
  #elected: FindingPlace | undefined
  /** For each term, the nodes to which its leader sent TimeoutNow. */
  readonly #handovers = new Map<number, FindingPlace[]>()
  /** For each node, the last heartbeat that it accepted, with the leader that sent it. */
  readonly #heartbeats = new Map<string, FindingPlace>()
  #judged = 0
  #notJudged = 0

  constructor(terms: LeaseTerms | undefined, confirmations: Confirmations) {
    this.#terms = terms
    this.#confirmations = confirmations
  }

  get areUsed(): boolean {
    return this.#terms !== undefined
  }

  clockSet(node: string, ratePpm: number, jumpUs: number): void {
    const speed = 1 + ratePpm / 1e6
    const { slowest, fastest } = this.#speeds.get(node) ?? TRUE_SPEED
    this.#speeds.set(node, { slowest: Math.min(slowest, speed), fastest: Math.max(fastest, speed) })
    const all = [...this.#speeds.values()]
    const drift = Math.max(...all.map((each) => each.fastest)) / Math.min(...all.map((each) => each.slowest))
    if (jumpUs > 0 || drift > (this.#terms?.driftMax ?? 1)) this.#isBeyondPromise = true
  }

  sent({ type, to, term }: RaftMessage, _sender: NodeSeen, timeUs: number): void {
    if (type === 'timeout-now')
      this.#handovers.set(term, [...(this.#handovers.get(term) ?? []), { node: to, timeUs, term }])
  }

  /** Takes note of a delivered heartbeat. */
  heartbeat({ from, term }: RaftMessage, receiver: NodeSeen, timeUs: number): void {
    if (term >= receiver.term) this.#heartbeats.set(receiver.node, { node: from, timeUs, term })
  }

  stepped(before: NodeSeen, view: RaftView, timeUs: number): void {
    const { node } = before
    const { term, vote } = view
    if (becameLeader(before, view) && term > (this.#elected?.term ?? 0)) this.#elected = { node, timeUs, term }
    if (before.isFresh) {
      // If a power loss erased the heartbeat's term, the node had not synced that term, and so never acknowledged the heartbeat.
      if (term < (this.#heartbeats.get(node)?.term ?? 0)) this.#heartbeats.delete(node)
    } else if (vote !== undefined && (vote !== before.vote || term !== before.term))
      this.#voted({ node, timeUs, term }, vote)
  }

  /** Checks a read that the leader served under its lease. Returns false, unchecked, if clock error exceeds what the system tolerates. */
  used(leader: NodeSeen, timeUs: number): boolean {
    if (this.#terms === undefined || this.#isBeyondPromise) {
      this.#notJudged++
      return false
    }
    this.#judged++
    const { node, term } = leader
    const note = (anomaly: AnomalyName, earlier: readonly FindingPlace[], but: string) =>
      this.findings.note(anomaly, [...earlier, { node, timeUs, term }], () => {
        return `${node} released a read by a lease of term ${term} at ${timeText(timeUs)}, but ${but}`
      })
    const elected = this.#elected
    const handover = this.#handovers.get(term)?.[0]
    // A lease lasts longer in real time on a slow clock, so the limit is scaled by the slowest speed that the leader's clock has had.
    const { slowest } = this.#speeds.get(node) ?? TRUE_SPEED
    const safeUs = Math.ceil(this.#terms.protectedUs / this.#terms.driftMax / slowest)
    const shortfall = this.#confirmations.shortfallSince(leader, timeUs - safeUs - ROUNDING_US)
    if (elected !== undefined && elected.term > term)
      note(
        'leases-overlap',
        [elected],
        `${elected.node} had become leader of term ${elected.term} at ${timeText(elected.timeUs)}`,
      )
    else if (handover !== undefined)
      note('lease-unsafe', [handover], `${handover.node} had been told to take over at ${timeText(handover.timeUs)}`)
    else if (shortfall !== undefined)
      note(
        'lease-unsafe',
        [],
        `${shortfallText(shortfall)} had confirmed that term within ${timeText(safeUs)}, the longest safe lease`,
      )
    return true
  }

  stats(): { readonly leaseReads: number; readonly beyondPromise: number } {
    return { leaseReads: this.#judged, beyondPromise: this.#notJudged }
  }

  whyNothing(): string | undefined {
    if (this.#judged > 0) return undefined
    return this.#notJudged > 0
      ? 'a clock had jumped or drifted beyond the promise before the first lease was used'
      : 'no read was served by a lease'
  }

  #voted(place: FindingPlace, candidate: string): void {
    const { node, timeUs, term } = place
    const heartbeat = this.#heartbeats.get(node)
    if (this.#terms === undefined || this.#isBeyondPromise || heartbeat === undefined || term <= heartbeat.term) return
    if (this.#handovers.get(term - 1)?.some((handover) => handover.node === candidate)) return
    const { protectedUs } = this.#terms
    const { fastest } = this.#speeds.get(node) ?? TRUE_SPEED
    if ((timeUs - heartbeat.timeUs) * fastest + ROUNDING_US >= protectedUs) return
    this.findings.note('lease-unsafe', [heartbeat, place], () => {
      return (
        `${node} voted for ${candidate} in term ${term} at ${timeText(timeUs)}, but it had received a heartbeat of ` +
        `${heartbeat.node} at ${timeText(heartbeat.timeUs)}, and leases rely on it not to vote for ${timeText(protectedUs)}`
      )
    })
  }
}
