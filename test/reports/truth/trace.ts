/** Records every state of every simulated node and the traffic on every link. It shares no code with the recorder that reports use. */
import type { SimObserver } from '../../../harness/simulator/runtime/observer.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'

const KEPT = new Set([
  ...['vote', 'pre-vote', 'pre-vote-reply', 'timeout-now', 'install-snapshot'],
  ...['heartbeat', 'heartbeat-reply', 'append-accepted', 'append-rejected', 'read-index-reply'],
])

export class Trace implements SimObserver {
  /** Each state refers to the state of its node `before` it. */
  states = []
  /** The kills, power losses, exits, pauses and resumptions. */
  lives = []
  /** The votes and acknowledgements that nodes sent. */
  promises = []
  /** The messages that arrived or that a partition dropped. A link has at most one of each kind in a millisecond. */
  packets = []
  /** The messages of `KEPT` as raft-kv sent them, and again as they arrived. An arrival has the `delay` of its way. */
  sends = []
  arrivals = []
  /** The records that were synced, and the requests that reached a node, and the answers that were ok. */
  syncs = []
  requests = []
  answers = []
  /** Every event that a node handled, with its states `before` and `after`, and the first message of each node in each term. */
  steps = []
  terms = []
  #lastTerm = new Map()
  #latest = new Map()
  #lastPacket = new Map()

  step(node, state, time, event) {
    const before = this.#latest.get(node)
    this.#note(node, state, time)
    this.steps.push({ node, time, event, before, after: this.#latest.get(node) })
  }

  #note(node, state, time) {
    const {
      role,
      term,
      vote,
      commitIndex: commit,
      appliedIndex: applied,
      log,
      digest,
      voters,
    } = raftKv.raft.view(state)
    const before = this.#latest.get(node)
    const isSame = before?.log === log && before.role === role && before.term === term && before.vote === vote
    if (isSame && before.commit === commit && before.applied === applied) return
    this.#add({
      node,
      time,
      role,
      term,
      vote,
      commit,
      applied,
      log,
      digest,
      voters,
      before,
      isRestart: before?.role === 'down',
    })
  }

  ended(node, time, how, reason) {
    const before = this.#latest.get(node)
    if (before !== undefined) this.#add({ ...before, time, role: 'down', before, isRestart: false })
    this.lives.push({ node, time, how, reason })
  }

  resumed(node, time) {
    this.lives.push({ node, time, how: 'resume' })
  }

  sent(from, to, message, time) {
    if (KEPT.has(message.type)) this.sends.push({ from, to, message, time })
    if (
      message.term !== undefined &&
      !message.type.startsWith('pre-vote') &&
      this.#lastTerm.get(from) !== message.term
    ) {
      this.#lastTerm.set(from, message.term)
      this.terms.push({ node: from, term: message.term, time })
    }
    const sent = raftKv.raft.describe(from, to, message)
    if (['vote', 'vote-reply', 'append-reply'].includes(sent.type) && !sent.reject)
      this.promises.push({ ...sent, time })
  }

  delivered(from, to, message, time, sentAt) {
    if (KEPT.has(message.type)) this.arrivals.push({ from, to, message, time, delay: (time - sentAt) / 1e6 })
    this.#packet(from, to, time, false)
  }

  synced(node, records, time) {
    for (const record of records.flatMap((each) => each.records ?? each)) this.syncs.push({ node, record, time })
  }

  requested(node, request, _body, time) {
    this.requests.push({ node, request, time })
  }

  answered(node, request, time, { type }) {
    if (type === 'ok') this.answers.push({ node, request, time })
  }

  lost(from, to, _message, time, why) {
    if (why === 'cut') this.#packet(from, to, time, true)
  }

  /** Converts all times from the simulator's microseconds to seconds since the start of the run. */
  startAt(startUs) {
    const { states, lives, promises, packets, sends, arrivals, syncs, requests, answers, steps, terms } = this
    for (const events of [states, lives, promises, packets, sends, arrivals, syncs, requests, answers, steps, terms])
      for (const event of events) event.time = (event.time - startUs) / 1e6
    return this
  }

  /** Returns the latest state of each node at this time. */
  at(time) {
    return [...new Map(this.states.filter((state) => state.time <= time).map((state) => [state.node, state])).values()]
  }

  #add(state) {
    this.#latest.set(state.node, state)
    this.states.push(state)
  }

  #packet(from, to, time, isCut) {
    const link = `${from} ${to} ${isCut}`
    if (time - this.#lastPacket.get(link) < 1_000) return
    this.#lastPacket.set(link, time)
    this.packets.push({ from, to, time, isCut })
  }
}

/** Returns true if the state's log has the entry. Its term and its command are compared only if they are given. */
export function has({ log }, { index, term, command }) {
  if (log.termAt(index) === undefined || (term !== undefined && log.termAt(index) !== term)) return false
  if (command === undefined) return true
  if (index <= log.snapshot.index) return false
  const words = raftKv.raft.words(log.commandAt(index))
  return words === command || words === `r/${command}`
}

/** Like `has`, but an entry that a snapshot covers counts if the node had it before. */
export function keeps(state, entry) {
  let earlier = state
  while (earlier !== undefined && entry.index <= earlier.log.snapshot.index) earlier = earlier.before
  return earlier !== undefined && has(earlier, entry)
}
