/**
 * The epilogue follows the final reads. Each node leads in turn, and then the old keys are written again. It is stored as an appendix, and
 * counts towards no outage or failover. This file decides which of the two steps a run gets.
 */
import type { Task } from '../../../nemesis/tasks/ask.ts'
import type { Generator } from '../../contracts/generator.ts'
import type { WorkloadClosing } from '../../contracts/workload.ts'
import type { Doubt } from '../../core/doubts/doubt.ts'
import { keysWrittenBy } from '../../core/history/keys-of-op.ts'
import { type ClientOp, isFaultChange, type Op } from '../../core/history/op.ts'
import { changedNothing, outageKindOf } from '../../core/outages/requests.ts'
import type { TermSpan } from '../../core/raft/terms.ts'
import { nodesLedBy } from '../../core/roles.ts'
import { isShippedWorkload } from '../../workloads/index.ts'
import { leaderFactsOf } from '../judge/election-of.ts'
import { factsOfRun } from '../judge/run-facts.ts'
import type { Subject } from '../subject.ts'
import { FreshWrites, type WriteTo } from './fresh-writes.ts'
import { LeaderTurns, type TurnParts } from './leader-turns.ts'
import { type OldKeyLimits, OldKeys } from './old-keys.ts'
import type { Stages } from './stages.ts'

/** What a run knows about its cluster's leader. */
export type LeaderAccess = {
  readonly nodes: readonly string[]
  readonly hasLeader: boolean
  readonly canCutLinks: boolean
  readonly isLeaderInferred?: true | undefined
  /** Returns the terms and roles that the nodes have reported so far. */
  readonly terms?: (() => readonly TermSpan[]) | undefined
}

export type EpilogueParts = {
  /** The nodes that the workers call, in their order. */
  readonly called: readonly string[]
  /** Without this, no node is made to lead. */
  readonly leaders: LeaderAccess | undefined
  readonly recoveryNs: number
  /** Returns true if this read has another answer than the final reads of its key. */
  differs(read: ClientOp): boolean
  readonly renewClients?: (() => void) | undefined
}

export class Epilogue {
  readonly #subject: Subject
  readonly #parts: EpilogueParts
  readonly #writes: FreshWrites
  readonly #oldKeys: OldKeys
  readonly #turns: LeaderTurns | undefined
  /** The keys that a write of unknown outcome may still change. */
  readonly #unsettled = new Set<string | undefined>()
  readonly #acknowledged = new Set<string>()
  #hasBegun = false
  #hadFaults = false

  constructor(subject: Subject, writeTo: WriteTo, parts: EpilogueParts) {
    const { leaders } = parts
    this.#subject = subject
    this.#parts = parts
    this.#writes = new FreshWrites(writeTo)
    this.#oldKeys = new OldKeys(subject.workload, this.#writes)
    // A user's workload that extends a shipped one may have dropped the function that the turns need.
    if (
      leaders !== undefined &&
      this.#writes.functionOf() in subject.workload.schema &&
      hidesReplicas(subject, leaders)
    )
      this.#turns = new LeaderTurns(this.#turnParts(leaders), this.#writes)
  }

  /** The caller passes every recorded op. */
  note(op: Op): void {
    this.#hadFaults ||= isFaultChange(op)
  }

  /** The caller passes each completion that is not a probe's. */
  onCompletion(op: ClientOp): void {
    if (this.#hasBegun) {
      this.#writes.note(op)
      this.#turns?.note(op)
      return
    }
    this.#oldKeys.note(op)
    const rules = { functions: this.#subject.workload.schema }
    if (this.#turns === undefined || outageKindOf(op, rules) !== 'write') return
    if (op.type === 'info') this.#unsettled.add(op.key)
    if (op.type === 'ok' && !changedNothing(op, rules)) for (const key of keysWrittenBy(op)) this.#acknowledged.add(key)
  }

  /** Says what the epilogue waits for, for the status line. */
  get awaited(): string | undefined {
    const node = this.#turns?.node
    if (node !== undefined) return `${node} to lead, and to show its own state`
    return this.#hasBegun ? 'the old keys to take a write' : undefined
  }

  /** The task of the nemesis action `turn`. */
  get task(): Task | undefined {
    return this.#turns?.task
  }

  get doubts(): readonly (Doubt | undefined)[] {
    return [this.#turns?.doubt, this.#oldKeys.doubt]
  }

  get notChecked(): readonly string[] {
    return [...(this.#turns?.notChecked ?? []), ...this.#oldKeys.notChecked]
  }

  *run(finalReads: () => Generator): Stages {
    this.#hasBegun = true
    if (this.#turns !== undefined && this.#hadFaults) yield* this.#takeTurns(this.#turns, finalReads)
    yield* this.#oldKeys.writeAgain(this.#limits)
  }

  *#takeTurns(turns: LeaderTurns, finalReads: () => Generator): Stages {
    const obstacle = this.#obstacleToTurns
    if (obstacle !== undefined) {
      turns.notChecked.push(`Ordeal did not read each replica's own state, because ${obstacle}.`)
      return
    }
    const writeTo = this.#subject.workload.closing?.refusedWriteTo
    if (writeTo !== undefined) yield* this.#oldKeys.askForRefusals({ ...this.#limits, writeTo }, this.#acknowledged)
    const elects = electionRequestOf(this.#subject)
    yield* elects ? turns.runByRequest(elects, this.#parts.called, finalReads) : turns.run(finalReads)
  }

  get #limits(): OldKeyLimits {
    const { scenario, system } = this.#subject
    const { called, recoveryNs } = this.#parts
    const writers = called.slice(0, scenario.concurrency).filter((node) => system?.onlyReads?.(node) !== true)
    const workers = writers.map((node) => called.indexOf(node))
    const uncalled = system?.followsLeader ? [] : called.slice(scenario.concurrency)
    return { workers, uncalled, rate: scenario.rate, recoveryNs }
  }

  get #obstacleToTurns(): string | undefined {
    const { scenario, system } = this.#subject
    const { skipsLeaderTurns, attached } = scenario
    const { leaders } = this.#parts
    if (skipsLeaderTurns) return 'the run has --skip-leader-turns'
    if (electionRequestOf(this.#subject) !== undefined) return undefined
    if (attached !== undefined && attached.compose === undefined) return 'it did not start these servers'
    if (leaders?.canCutLinks !== true) return 'it cannot cut the links between these servers'
    return leaders.hasLeader || system?.reportsStatus ? undefined : 'it knew no leader in this run'
  }

  #turnParts({ nodes, isLeaderInferred, terms }: LeaderAccess): TurnParts {
    const { scenario, system, workload } = this.#subject
    const { called, recoveryNs, differs } = this.#parts
    const { readsMayBeOld, asksOnlyDurability } = factsOfRun(this.#subject)
    // A user's checkers never see a turn, so there a replica must at least agree with the final reads in the end.
    const mayLag = (readsMayBeOld ?? asksOnlyDurability) === true || !isShippedWorkload(workload.name)
    const workers = called.slice(0, scenario.concurrency).map((_, worker) => worker)
    return {
      nodes,
      recoveryNs,
      renewClients: workload.closing?.keepsClients ? undefined : this.#parts.renewClients,
      votersWith: (leader = called[0] as string) => nodesLedBy(nodes, scenario.roles, leader),
      // A client that follows the leader finds it from any worker, and so does one that calls a gateway.
      workersAt: (node) =>
        called.includes(node) && !system?.followsLeader ? workers.filter((worker) => called[worker] === node) : workers,
      isSettled: (key) => !this.#unsettled.has(key),
      isAcknowledged: (key) => this.#acknowledged.has(key),
      mayBeLate: (read) => mayLag && differs(read),
      *leader() {
        const reported = newestLeader(terms?.() ?? [])
        if (reported !== undefined) return { leader: reported, isGuessed: false }
        return { leader: (yield { ask: 'leader' }).leader, isGuessed: isLeaderInferred === true }
      },
    }
  }
}

/** Returns true if a replica's state may show only when it leads, and the workload can read it then. */
export function hidesReplicas(subject: Subject, { hasLeader }: Pick<LeaderAccess, 'hasLeader'>): boolean {
  const { workload, system } = subject
  if (system === undefined || workload.closing?.repeatsReads !== true) return false
  if (electionRequestOf(subject) !== undefined) return true
  const contents = system.runtime === 'sim' ? system.raft : (system.stateHashes ?? system.raftLog)
  // Ordeal infers the leader of a user's store only under some faults, so such a store may have one that this run does not know.
  const isUsers = system.runtime === 'containers' && system.plainValues === true
  const mayHaveLeader = hasLeader || system.reportsStatus === true || isUsers
  return contents === undefined && leaderFactsOf(subject, mayHaveLeader).failsOver
}

function electionRequestOf({ workload: { closing, schema } }: Subject): WorkloadClosing['elects'] {
  return closing?.elects !== undefined && closing.elects.f in schema ? closing.elects : undefined
}

function newestLeader(spans: readonly TermSpan[]): string | undefined {
  const led = spans.filter(({ role }) => role === 'leader')
  return led.toSorted((a, b) => a.term - b.term).at(-1)?.node
}
