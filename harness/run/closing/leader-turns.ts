/**
 * Followers that forward their requests show only the leader's state, so a damaged replica stays hidden until it leads. Here each node
 * leads in turn, and the final reads are repeated through it. checkers/leader-turns.ts judges them.
 *
 * A node is made the leader as by the verb `elect`: a write commits on a bare majority, and the node is then left alone with those that lack
 * it. That side is the bare majority of the next turn, so each turn costs one failover.
 *
 *     n1 n2 | n3     n1 leads already
 *     n1 n3 | n2     the turn of n1
 *     n3 n2 | n1     the turn of n3
 *     n2 n1 | n3     the turn of n2
 *
 * Where a controller chooses the leader, as in Kafka, cuts cannot do that. The workload then has a request that elects a node.
 */
import { separate } from '../../../nemesis/families/grudge.ts'
import type { Task } from '../../../nemesis/tasks/ask.ts'
import type { ClientRequest } from '../../contracts/client.ts'
import type { Generator, OpRequest } from '../../contracts/generator.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import { valuesReadBy } from '../../core/history/keys-of-op.ts'
import type { ClientOp, PhaseOp } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { WITHIN_NS } from '../../core/plan/step.ts'
import { onWorkers } from '../../generator/route.ts'
import { sleep } from '../../generator/sleep.ts'
import type { FreshWrites } from './fresh-writes.ts'
import { type Stages, single } from './stages.ts'

/** No run has as many faults, so the numbers of the cuts meet none of theirs. */
const FIRST_CUT = 1_000_000
/** Just after a cut, a store may still name its former leader. If it names another node of the majority for this long, that node has won the election. */
const RIVAL_STAYS_NS = 5_000_000_000
const PAUSE_NS = { afterWrite: 50_000_000, afterReads: 1_000_000_000 }

export type TurnParts = {
  readonly nodes: readonly string[]
  /** Returns the nodes that elect this one, itself included. */
  votersWith(leader: string | undefined): readonly string[]
  /** Returns the workers through which this node may be reached, the best first. A node without any gets no turn. */
  workersAt(node: string): readonly number[]
  /** Returns the leader. It is `isGuessed` if ordeal can only infer it, which is unreliable between two nodes. */
  leader(): Task<{ readonly leader: string | undefined; readonly isGuessed: boolean }>
  /** Returns true if this answer may come from a correct replica that is still catching up. */
  mayBeLate(read: ClientOp): boolean
  /** Returns true if no write of unknown outcome can still change this key. */
  isSettled(key: string): boolean
  /** Returns true if a write to this key was acknowledged. A client may report the read of any other key as a failure. */
  isAcknowledged(key: string): boolean
  readonly recoveryNs: number
  /** Gives each worker a new client. An old one may stay with a cut-off leader that refuses it, although the majority serves. */
  readonly renewClients?: (() => void) | undefined
}

/** What the reads of a turn have shown so far. */
type TurnReads = {
  /** Says for each key that was returned whether its last answer may come from a replica that is catching up. */
  readonly isLate: Map<string, boolean>
  /** The last error for each key that no read has returned. */
  readonly errors: Map<string, string | undefined>
}

export class LeaderTurns {
  /** The node whose turn it is. */
  node: string | undefined
  /** The task that the nemesis runs next. */
  task: Task | undefined
  doubt: Doubt | undefined
  readonly notChecked: string[] = []
  readonly #parts: TurnParts
  readonly #writes: FreshWrites
  #voters: readonly string[] = []
  #cuts = 0
  /** A voter whose server has crashed. A bare majority that includes it cannot commit. */
  #down: string | undefined
  /** The cut in force, and its majority. */
  #cut: { readonly fault: number; readonly side: readonly string[] } | undefined
  /** The worker whose request has last shown who leads. Another one may call a gateway whose only replica is cut off. */
  #reader: number | undefined
  #reads: TurnReads | undefined
  #answer: ClientOp | undefined

  constructor(parts: TurnParts, writes: FreshWrites) {
    this.#parts = parts
    this.#writes = writes
  }

  /** The caller passes each completion of the epilogue. */
  note(op: ClientOp): void {
    this.#answer = op
    if (this.#reads === undefined) return
    const { isLate, errors } = this.#reads
    for (const [key] of valuesReadBy(op)) {
      // A read that fails does not end the wait, or the stale answer before it would count as a loss.
      if (op.type === 'ok') isLate.set(key, this.#parts.mayBeLate(op))
      if (isLate.has(key)) errors.delete(key)
      else errors.set(key, op.error?.message)
    }
  }

  /** `finalReads` returns the final generator, with all that it has learnt so far. */
  *run(finalReads: () => Generator): Stages {
    let { leader } = yield* this.#asNemesis(this.#parts.leader())
    this.#voters = this.#parts.votersWith(leader)
    if (this.#voters.length < 3) return
    if (this.#voters.length % 2 === 0) {
      this.notChecked.push("Ordeal did not read each replica's own state, because that needs an odd number of voters.")
      return
    }
    // If followers refuse requests, a leader that nobody calls would leave the cluster unable to serve.
    const uncalled = this.#voters.filter((node) => this.#parts.workersAt(node).length === 0)
    for (const node of uncalled) this.#giveUp(node, '--concurrency leaves it without a client')
    for (const due = new Set(this.#voters).difference(new Set(uncalled)); due.size > 0; due.delete(this.node)) {
      const easy = [leader ?? '', ...(this.#cut?.side ?? [])]
      this.node = [...easy, ...due].find((node) => due.has(node)) as string
      const obstacle = (yield* this.#elect(this.node, leader)) ?? (yield* this.#read(this.node, finalReads))
      if (obstacle === undefined) leader = this.node
      else {
        this.#giveUp(this.node, obstacle)
        yield* this.#asNemesis(this.#heal())
      }
    }
    yield* this.#asNemesis(this.#heal())
    this.node = undefined
  }

  /** Works like `run`, but elects each node with this request of the workload. Such a workload exists to compare the replicas, so it needs them all. */
  *runByRequest(elects: ClientRequest, nodes: readonly string[], finalReads: () => Generator): Stages {
    for (const node of nodes) {
      this.node = node
      const [worker] = this.#parts.workersAt(node)
      this.#reader = worker
      const answer = worker === undefined ? undefined : yield* this.#untilAnswered({ ...elects, worker })
      if (answer === undefined) this.#giveUp(node, '--concurrency leaves it without a client')
      else if (answer.type !== 'ok') this.doubt ??= notElected(node, answer)
      else if (answer.value !== false) yield* this.#readAsLeader(node, finalReads)
    }
    this.node = undefined
  }

  *#untilAnswered(op: OpRequest): Stages<ClientOp | undefined> {
    const untilNs = (yield single(op)) + Math.min(WITHIN_NS, this.#parts.recoveryNs)
    while (this.#answer?.type !== 'ok' && (yield sleep(PAUSE_NS.afterReads)) < untilNs) yield single(op)
    return this.#answer
  }

  #giveUp(node: string, obstacle: string): void {
    this.notChecked.push(`Ordeal did not read the state of ${node}'s own replica, because ${obstacle}.`)
  }

  /** Returns why the node does not lead, or undefined if it does. */
  *#elect(node: string, leader: string | undefined): Stages<string | undefined> {
    const others = this.#voters.filter((voter) => voter !== node)
    if (!this.#cut?.side.includes(node)) {
      // A majority with the leader needs no election.
      const helpers = others.toSorted((a, b) => Number(b === leader) - Number(a === leader)).slice(0, others.length / 2)
      const obstacle = yield* this.#commitOn([node, ...helpers], [])
      if (obstacle !== undefined) return obstacle
    }
    const behind = others.filter((voter) => !this.#cut?.side.includes(voter))
    return yield* this.#commitOn([node, ...behind], behind)
  }

  /** Cuts this side off, and waits until a write succeeds on it while none of the `losers` leads. Otherwise it returns the obstacle. */
  *#commitOn(side: readonly string[], losers: readonly string[]): Stages<string | undefined> {
    if (this.#down !== undefined) return `${this.#down} was down`
    const withinNs = Math.min(WITHIN_NS, this.#parts.recoveryNs)
    if (!(yield* this.#asNemesis(this.#cutOff(side)))) return `a cut around ${listed(side)} was not confirmed`
    const callers = losers.length > 0 ? side.slice(0, 1) : side
    const workers = [...new Set(callers.flatMap((node) => this.#parts.workersAt(node)))]
    const untilNs = (yield sleep(0)) + withinNs
    let rivalSinceNs: number | undefined
    for (let tries = 0; ; tries++) {
      const worker = workers[tries % workers.length] as number
      this.#reader = worker
      // Each try has its own key, because a lock that an earlier try has taken would be refused without a commit.
      const { isServed, nowNs } = yield* this.#writes.send(this.#writes.unusedKey(), worker)
      const rival = isServed && losers.length > 0 ? yield* this.#rivalOf(callers, losers, worker) : undefined
      if (isServed && rival === undefined) return undefined
      rivalSinceNs = losers.some((loser) => loser === rival) ? (rivalSinceNs ?? nowNs) : undefined
      const hasRivalStayed = nowNs >= Math.min(untilNs, (rivalSinceNs ?? Infinity) + RIVAL_STAYS_NS)
      if (rival !== undefined && hasRivalStayed) return `${rival} was named as the leader in its place`
      if (nowNs >= untilNs) break
      yield sleep(PAUSE_NS.afterWrite)
    }
    this.#down = yield* this.#asNemesis(crashedAmong(side))
    if (this.#down !== undefined) return `${this.#down} was down`
    if (this.doubt === undefined) yield* this.#awaitAnyCommit(side, untilNs - withinNs)
    return `${listed(side)} committed no write within ${withinNs / 1e9} s while they were cut off from the rest`
  }

  /** Returns the leader if it may have served the worker in place of the `wanted` node. Clients are not cut off, so they may reach the minority. */
  *#rivalOf(wanted: readonly string[], losers: readonly string[], worker: number): Stages<string | undefined> {
    const { leader, isGuessed } = yield* this.#asNemesis(this.#parts.leader())
    if (leader === undefined || isGuessed || wanted.includes(leader)) return undefined
    return losers.includes(leader) || this.#parts.workersAt(leader).includes(worker) ? leader : undefined
  }

  /**
   * Waits for any write to commit, for the rest of the recovery time, because healing the cuts could cure a stalled majority and hide that. Writes go
   * to every node, since the store may have another leader than the one that the cuts were meant to elect.
   */
  *#awaitAnyCommit(side: readonly string[], beganNs: number): Stages {
    const workers = [...new Set(this.#voters.flatMap((node) => this.#parts.workersAt(node)))]
    for (let nowNs = beganNs; ; yield sleep(PAUSE_NS.afterWrite)) {
      const isLast = nowNs >= beganNs + this.#parts.recoveryNs
      if (isLast) this.#parts.renewClients?.()
      let lastError: string | undefined
      for (const worker of workers) {
        const sent = yield* this.#writes.send(this.#writes.unusedKey(), worker)
        if (sent.isServed) return
        lastError = sent.lastError ?? lastError
        nowNs = sent.nowNs
      }
      if (!isLast) continue
      this.#down = yield* this.#asNemesis(crashedAmong(side))
      if (this.#down !== undefined) return
      const span = `${Math.floor((nowNs - beganNs) / 1e9)} s`
      const sentence = `in the turn of ${this.node} to lead, ${listed(side)} committed no write for ${span}, although they were a connected majority`
      this.doubt = { ...because('standstill', sentence), ...(lastError && { lastError }) }
      return
    }
  }

  /** Repeats the final reads through this node. `waited` says how long that took, as in 'a wait of 3 s'. */
  *#readAsLeader(node: string, finalReads: () => Generator): Stages<TurnReads & { readonly waited: string }> {
    const reads: TurnReads = { isLate: new Map(), errors: new Map() }
    const waits = () => this.#unreturned(reads) !== undefined || reads.isLate.values().some(Boolean)
    const timeNs = yield mark({ phase: 'final', leader: node })
    const untilNs = timeNs + this.#parts.recoveryNs
    // Final reads may skip what a node has shown since the last heal, but that was the state of another leader.
    const healed = { type: 'invoke', worker: 'nemesis', f: 'heal-all', value: null, timeNs } as const
    this.#reads = reads
    do yield onWorkers((worker) => worker === this.#reader, finalReads().update(healed))
    while (waits() && (yield sleep(PAUSE_NS.afterReads)) < untilNs)
    this.#reads = undefined
    return { ...reads, waited: `a wait of ${Math.round(((yield mark({ phase: 'epilogue' })) - timeNs) / 1e9)} s` }
  }

  #unreturned({ errors }: TurnReads): string | undefined {
    return errors.keys().find((key) => this.#parts.isAcknowledged(key))
  }

  /** Returns why the reads are incomplete, or undefined if they are not. */
  *#read(node: string, finalReads: () => Generator): Stages<string | undefined> {
    const { waited, ...reads } = yield* this.#readAsLeader(node, finalReads)
    // Checkers of stale reads ask only for losses, but a replica must agree with the others in the end, as in the final reads.
    for (const [key, isLate] of reads.isLate)
      if (isLate && this.#parts.isSettled(key))
        this.doubt ??= because(
          'replica-behind',
          `as the leader, ${node} still differed from the final reads on '${key}' after ${waited}`,
        )
    const key = this.#unreturned(reads)
    // A node that has lost its majority meanwhile is right to refuse, so it must commit once more.
    const followers = this.#cut?.side.filter((voter) => voter !== node) ?? []
    if (key === undefined || (yield* this.#commitOn([node, ...followers], followers)) !== undefined)
      return reads.errors.size === 0 ? undefined : 'some reads failed while it led'
    const sentence = `as the leader of a majority, ${node} still could not return the acknowledged key '${key}' after ${waited}`
    const lastError = reads.errors.get(key)
    this.doubt ??= { ...because('replica-behind', sentence), ...(lastError && { lastError }) }
    return undefined
  }

  /** Returns true if the cut is confirmed. It begins before the last one ends, or the nodes that must lack a write could still get it. */
  *#cutOff(side: readonly string[]): Task<boolean> {
    const fault = FIRST_CUT + this.#cuts++
    const minority = this.#voters.filter((voter) => !side.includes(voter))
    // All other nodes stay with the majority. Sentinels that still reached a cut-off leader would be right to keep it.
    const grudge = separate([this.#parts.nodes.filter((node) => !minority.includes(node)), minority])
    yield { ask: 'perform', step: { port: 'links', do: 'drop', fault, grudge } }
    yield* this.#heal()
    this.#cut = { fault, side }
    return (yield { ask: 'measure', check: { port: 'links', grudge } }).measurement?.holds === true
  }

  *#heal(): Task {
    if (this.#cut !== undefined)
      yield { ask: 'perform', step: { port: 'links', do: 'restore', fault: this.#cut.fault } }
    this.#cut = undefined
  }

  *#asNemesis<Result>(task: Task<Result>): Stages<Result> {
    let result: Result | undefined
    this.task = (function* (): Task {
      result = yield* task
    })()
    yield single({ worker: 'nemesis', f: 'turn', value: null })
    return result as Result
  }
}

function* crashedAmong(nodes: readonly string[]): Task<string | undefined> {
  for (const node of nodes) if ((yield { ask: 'answers', node }).hasCrashed) return node
  return undefined
}

function notElected(node: string, { error }: ClientOp): Doubt {
  return because(
    'no-final-read',
    `ordeal could not make ${node} the leader (${error?.message ?? 'no answer'}), so it read no replica there`,
    "Look for the cause in the servers' logs. To read only the leader's replica, add --skip-leader-turns",
  )
}

function mark(value: PhaseOp['value']): Generator {
  return single({ worker: 'nemesis', f: 'phase', value })
}
