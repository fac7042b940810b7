/**
 * Describes what happened just before a monitor's finding: the event that the node was handling, and its last restart or
 * snapshot. For a cluster that got stuck, it describes where each node stood. None of the sentences claims to be a cause.
 */

import type { SimEvent, SimRaft } from '../../contracts/sim-system.ts'
import { listed } from '../../core/listed.ts'
import { idText, type RaftMessage } from '../../core/raft/message.ts'
import { type InsideFocus, timeText } from './focus.ts'
import { firstDifference, type NodeNow } from './node-now.ts'

/** An earlier event is mentioned only if it came at most this long before the finding. */
const RECENT_NS = 2e9

/** The names of the monitors whose findings depend on the disk syncs of all nodes, and of the monitors that judge reads. */
const OF_SYNCS = ['commit-quorum', 'election-quorum']
const OF_READS = ['read-index', 'lease-safety']

type Step = {
  readonly before: NodeNow
  readonly now: NodeNow
  readonly event: SimEvent
  readonly message: RaftMessage | undefined
  readonly isRepeat: boolean
  /** True if the violation concerns a read, and this event is a leader receiving a read request. */
  readonly isRead: boolean
}

export class Prelude {
  readonly #raft: Pick<SimRaft, 'describe'>
  readonly #focus: InsideFocus
  /** The latest description of each kind of earlier event, such as a restart or a snapshot, in order of time. */
  readonly #earlier = new Map<string, string>()
  readonly #votes = new Set<string>()
  readonly #lastSnapshots = new Map<string, { readonly index: number; readonly sentence: string }>()
  #step: Step | undefined
  #lastReply: string | undefined

  constructor(raft: Pick<SimRaft, 'describe'>, focus: InsideFocus) {
    this.#raft = raft
    this.#focus = focus
  }

  stepped(timeNs: number, before: NodeNow, now: NodeNow, event: SimEvent): void {
    const [finding] = this.#focus.findings
    if (finding === undefined || timeNs > finding.timeNs || timeNs < finding.timeNs - RECENT_NS) return
    const { node, log } = now
    if (event.type === 'sync-failed' && (node === finding.node || OF_SYNCS.includes(finding.checker)))
      this.#remember('sync', `A sync failed on ${node} at ${timeText(timeNs)}.`)
    if (node !== finding.node) return
    if (event.type === 'start') {
      const isTorn = [...event.disk.values()].some((records) => records.some(({ whole }) => !whole))
      const from = log.snapshot.index > 0 ? ` from its snapshot up to index ${log.snapshot.index}` : ''
      const torn = isTorn ? ', with a torn or damaged record on its disk' : ''
      this.#remember('state', `${node} restarted at ${timeText(timeNs)}${from}${torn}.`)
      return
    }
    const message = event.type === 'message' ? this.#raft.describe(event.from, node, event.message) : undefined
    const isAsked = before.role === 'leader' && (event.type === 'request' || message?.type === 'read-index')
    const isRead = isAsked && now.log === before.log && OF_READS.includes(finding.checker)
    const step = { before, now, event, message, isRead, isRepeat: this.#isRepeatedVote(message) }
    if (timeNs === finding.timeNs && (this.#step === undefined || weightOf(step) >= weightOf(this.#step)))
      this.#step = step
    else if (message?.type === 'snapshot' && log.snapshot.index !== before.log.snapshot.index)
      this.#remember('state', `${node} installed a snapshot up to ${idText(log.snapshot)} at ${timeText(timeNs)}.`)
    else if (
      before.role === 'leader' &&
      message?.type.match(/^(append|heartbeat)-reply$/) &&
      message.term < before.term
    )
      this.#remember('stale', stepText(timeNs, step))
  }

  delivered(timeNs: number, sentNs: number, { type, from, to }: RaftMessage): void {
    const [finding] = this.#focus.findings
    if (type === 'heartbeat-reply' && to === finding?.node && timeNs <= finding.timeNs)
      this.#lastReply = `The last reply to a heartbeat had reached ${to} at ${timeText(timeNs)}; ${from} had sent it at ${timeText(sentNs)}.`
  }

  sent(timeNs: number, { type, from, to, index }: RaftMessage): void {
    if (type !== 'snapshot') return
    const sentence = `The last snapshot for ${to} was sent by ${from} at ${timeText(timeNs)}, up to index ${index}.`
    this.#lastSnapshots.set(to, { index, sentence })
  }

  /** Describes what led up to the violation. `nodes` has the nodes' states at the end of the recording. */
  sentences(nodes: readonly NodeNow[]): readonly string[] {
    const {
      isStuck,
      findings: [finding],
    } = this.#focus
    if (isStuck) return [...nodes.flatMap((node) => this.#missedSnapshot(node)), ...standings(nodes)]
    const step = this.#step
    if (finding === undefined || step === undefined || isPlainReply(step)) return [...this.#earlier.values()]
    // For a read, also show the leader's last heartbeat reply, since a leader that answers at once relies on earlier replies.
    const reply = step.isRead ? this.#lastReply : undefined
    return [...this.#earlier.values(), stepText(finding.timeNs, step), reply ?? [], votersText(step) ?? []].flat()
  }

  #missedSnapshot({ node, log }: NodeNow): readonly string[] {
    const last = this.#lastSnapshots.get(node)
    return last !== undefined && log.lastIndex < last.index ? [last.sentence] : []
  }

  #isRepeatedVote(message: RaftMessage | undefined): boolean {
    if (message === undefined || message.reject || !message.type.endsWith('vote-reply')) return false
    const known = this.#votes.size
    return this.#votes.add(`${message.type} ${message.from} ${message.term}`).size === known
  }

  #remember(kind: string, sentence: string): void {
    this.#earlier.delete(kind)
    this.#earlier.set(kind, sentence)
  }
}

/** Returns true for an ordinary successful reply. Most elections and commits end with one, so it is not worth reporting. */
function isPlainReply(step: Step): boolean {
  const { message, before, isRepeat } = step
  return (
    (message?.type === 'vote-reply' || message?.type === 'append-reply') &&
    !message.reject &&
    message.term === before.term &&
    !isRepeat &&
    votersText(step) === undefined
  )
}

/** A node that resumes handles many events at one instant. The one that changed the most is described. */
function weightOf({ before, now, isRead }: Step): number {
  return [
    now.log !== before.log,
    now.role !== before.role || now.term !== before.term,
    now.commit > before.commit,
    isRead,
    now.vote !== before.vote && now.vote !== undefined,
    now.commit < before.commit || firstDifference(before.log, now.log) <= before.log.lastIndex,
  ].lastIndexOf(true)
}

function stepText(timeNs: number, { before, now, event, message, isRepeat }: Step): string {
  const handled = message === undefined ? EVENTS[event.type] : `${messageText(message)} from ${message.from}`
  const from = firstDifference(before.log, now.log)
  const removed = from <= before.log.lastIndex ? `, and removed its entries from index ${from} on` : ''
  const again = isRepeat ? ', which had granted it one before' : ''
  const isNew = before.role === 'leader' && (now.log.termAt(now.commit) ?? before.term) < before.term
  const state = `a ${before.role} in term ${before.term}${isNew ? ' that had committed no entry of that term' : ''}`
  return `At ${timeText(timeNs)} ${now.node}, ${state}, handled ${handled}${again}${removed}.`
}

const EVENTS: Readonly<Record<SimEvent['type'], string>> = {
  start: 'its start',
  message: 'a message',
  timer: 'a timer',
  request: 'a request',
  synced: 'the end of a sync',
  'sync-failed': 'a failed sync',
}

function messageText({ type, term, index, logTerm, commit, reject, entries }: RaftMessage): string {
  const last = idText({ term: logTerm, index })
  const details: Partial<Record<RaftMessage['type'], string>> = {
    append: ` with ${entries.length} ${entries.length === 1 ? 'entry' : 'entries'} after ${last}`,
    'append-reply': ` for index ${index}`,
    heartbeat: ` with the commit index ${commit}`,
    snapshot: ` up to ${last}`,
  }
  return `${reject ? 'a refusing' : 'the'} message '${type}'${term > 0 ? ` of term ${term}` : ''}${details[type] ?? ''}`
}

/** Lists a leader's or candidate's voters, but only during joint consensus, or if that node or the message's sender is not a voter. */
function votersText({ before: { node, role, voters }, message }: Step): string | undefined {
  if (role === 'follower' || voters.length === 0) return undefined
  const outsiders = [node, message?.from ?? []].flat().filter((each) => !voters.flat().includes(each))
  if (voters.length === 1 && outsiders.length === 0) return undefined
  return `Until then ${node} had the voters ${setsText(voters)}${outsiders.length > 0 ? `, without ${listed(outsiders)}` : ''}.`
}

function standings(nodes: readonly NodeNow[]): readonly string[] {
  const haveSameVoters = new Set(nodes.map(({ voters }) => setsText(voters))).size === 1
  const standing = ({ role, term, log, commit, voters }: NodeNow) =>
    `(${role} in term ${term}${haveSameVoters ? '' : `, voters ${setsText(voters)}`}) had ${log.lastIndex} entries, ${commit} of them committed`
  return [...Map.groupBy(nodes, standing)].map(
    ([text, same]) => `At the end ${listed(same.map(({ node }) => node))} ${text}.`,
  )
}

function setsText(voters: NodeNow['voters']): string {
  return voters.map((set) => set.join(', ')).join(' jointly with ')
}
