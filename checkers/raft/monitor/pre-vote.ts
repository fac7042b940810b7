/**
 * Checks that a pre-vote changes no term (Raft dissertation 9.6). Neither the node that asks nor the node that is asked
 * may change its term. A reply may raise the term in only two ways: a refusal reports a term that its sender has really
 * reached, or a grant completes a quorum and so starts the real election.
 */
import type { RaftMessage } from '../../../harness/core/raft/message.ts'
import type { RaftView } from '../../../harness/core/raft/view.ts'
import { type ClusterSeen, shortfallOf, shortfallText } from './cluster-seen.ts'
import { FindingList, timeText } from './findings.ts'
import { Grants } from './grants.ts'
import type { Property } from './monitor.ts'
import type { NodeSeen } from './node-seen.ts'

/** `step` counts the events that `node` has handled. Time cannot tell them apart, since a node handles many at once after a pause. */
type During = { readonly node: string; readonly step: number }
type Change = During & { readonly from: number; readonly to: number; readonly timeUs: number }

export class PreVoteMonitor implements Property {
  readonly findings: FindingList = new FindingList('pre-vote')
  readonly #cluster: ClusterSeen
  readonly #grants = new Grants()
  readonly #highestTerms = new Map<string, number>()
  /** The last pre-vote or reply that was delivered, and the last change of a term. */
  #handled: (During & { readonly message: RaftMessage }) | undefined
  #changed: Change | undefined
  #messages = 0

  constructor(cluster: ClusterSeen) {
    this.#cluster = cluster
  }

  /** Takes note of a pre-vote or its reply, which the node handles in its next step. */
  delivered(message: RaftMessage, { node, steps }: NodeSeen): void {
    this.#messages++
    this.#handled = { node, step: steps, message }
    if (message.type === 'pre-vote-reply') this.#grants.add(message)
  }

  stepped(before: NodeSeen, view: RaftView, timeUs: number): void {
    if (view.term === before.term) return
    const { node, steps: step } = before
    this.#highestTerms.set(node, Math.max(view.term, this.#highestTerms.get(node) ?? 0))
    if (before.isFresh) return
    const change = { node, step, from: before.term, to: view.term, timeUs }
    this.#changed = change
    if (this.#handled?.node !== node || this.#handled.step !== step) return
    const cause = this.#wrongCause(this.#handled.message, before, view)
    if (cause !== undefined) this.#note(change, cause)
  }

  sent({ type }: RaftMessage, { node, steps }: NodeSeen, timeUs: number): void {
    if (type !== 'pre-vote') return
    this.#messages++
    const change = this.#changed
    if (change?.node !== node || change.step !== steps - 1) return
    this.#changed = undefined
    this.#note({ ...change, timeUs }, 'when it asked for pre-votes')
  }

  stats(): { readonly preVotes: number } {
    return { preVotes: this.#messages }
  }

  whyNothing(): string | undefined {
    return this.#messages === 0 ? 'no node asked for a pre-vote' : undefined
  }

  /** If this message must not change the term, returns a clause such as 'when n2 asked it for a pre-vote'. Otherwise undefined. */
  #wrongCause({ type, from, reject }: RaftMessage, { node, log }: NodeSeen, view: RaftView): string | undefined {
    if (type === 'pre-vote') return `when ${from} asked it for a pre-vote`
    if (reject) {
      const isReal = view.term <= (this.#highestTerms.get(from) ?? 0)
      return isReal ? undefined : `when ${from} refused it a pre-vote, but ${from} had never reached that term`
    }
    const granted = `when ${from} granted it a pre-vote`
    if (view.vote !== node) return `${granted}, but it started no election`
    const hasGranted = (voter: string) => voter === node || this.#grants.has(voter, node, view.term)
    const shortfall = shortfallOf(this.#cluster.votersOf(node, log), hasGranted)
    return shortfall === undefined
      ? undefined
      : `${granted}, but ${shortfallText(shortfall)} had granted one for that term`
  }

  #note({ node, from, to, timeUs }: Change, cause: string): void {
    this.findings.note('pre-vote-changed-term', [{ node, timeUs, term: to }], () => {
      return `${node} went from term ${from} to ${to} at ${timeText(timeUs)} ${cause}`
    })
  }
}
