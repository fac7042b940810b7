/**
 * The closing phase asks whether the system still works. After the last heal the workload resumes, in rounds, until it is served as it was
 * before the first fault. Then the system must make progress by itself, and the replicas must catch up. At last the final reads
 * must reach every key through every serving node.
 */
import { BUILT_IN_CHECKERS } from '../../../checkers/index.ts'
import type { Generator } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import { RECOVERY_MS } from '../../core/defaults.ts'
import type { Doubt } from '../../core/doubts/doubt.ts'
import { type ClientOp, isClientOp, isFaultOp, isPhaseOp, type Op } from '../../core/history/op.ts'
import type { Outage } from '../../core/outages/outage.ts'
import { TAKES } from '../../core/outages/requests.ts'
import { isProbe } from '../../core/probes.ts'
import { CLOSING_CHECKER, type ClosingRecord } from '../../core/results/closing.ts'
import { type CheckResult, undecided } from '../../core/verdict.ts'
import { clients } from '../../generator/route.ts'
import { sequence } from '../../generator/sequence.ts'
import { sleep } from '../../generator/sleep.ts'
import { timeLimit } from '../../generator/time-limit.ts'
import type { ObserverOfClients } from '../../observers/run-observer.ts'
import { isShippedWorkload } from '../../workloads/index.ts'
import { factsOfRun } from '../judge/run-facts.ts'
import type { Subject } from '../subject.ts'
import { DeliveryWatch } from './delivery-watch.ts'
import { Epilogue, type LeaderAccess } from './epilogue.ts'
import { ExpiryWatch } from './expiry-watch.ts'
import { LateWrites } from './late-writes.ts'
import { LatencyWatch } from './latency-watch.ts'
import type { ProgressOutcome, ProgressWatch, RunPart } from './progress-watch.ts'
import { ReadWatch } from './read-watch.ts'
import { ANY_NODE, RecoveryWatch } from './recovery-watch.ts'
import type { ResumedLoad } from './resumed-load.ts'
import { type Stages, single, takeWhile } from './stages.ts'

/** The least length of each round. They grow, so that a sick system gets few chances to pass by luck. The third may follow a drain. */
const ROUNDS_NS = [0.25e9, 1e9, 1e9, 2e9, 4e9]
const LAST_ROUNDS_NS = 8e9
/** A round goes on until it has tried each kind of request this often, but for no more than this share of the main phase. */
const SAMPLE = { requests: 50, share: 1 / 15 }
/** A round waits this long at most for a rare kind of request to reach every node. */
const RARE_NS = 4e9
/** If a system has not come back, its final reads end once they have only failed for this long, and the recovery time is over. */
const FUTILE_NS = 10e9

export type ClosingParts = {
  /** The user's clients that a run keeps alive. They must show first that they work again. */
  readonly keptClients?: ObserverOfClients | undefined
  /** Returns true if the wait for readiness has already used up the recovery time. */
  readonly isNotReady: () => boolean
  /** Returns true if a violation, or a shortage of disk or memory, has ended the main phase. */
  readonly isCutShort: () => boolean
  readonly isMember: (node: string) => boolean
  readonly leaders?: LeaderAccess | undefined
  readonly hasMovedClocks: () => boolean
  /** Gives each worker a new client for its next operation. Simulated requests have no connections, so only a real run has this. */
  readonly renewClients?: (() => void) | undefined
}

export class ClosingPhase {
  readonly recoveryNs: number
  readonly epilogue: Epilogue | undefined
  readonly #subject: Subject
  readonly #parts: ClosingParts
  readonly #recovery: RecoveryWatch
  readonly #reads: ReadWatch
  readonly #lateWrites: LateWrites
  readonly #latencies: LatencyWatch
  readonly #progress: ProgressWatch | undefined
  /** The node that each worker calls. */
  readonly #called: readonly string[]
  #stage: 'main' | 'waiting' | 'serving' | 'progressing' | 'catching up' | 'reading' | 'epilogue' = 'main'
  /** True once a request has succeeded since the closing phase began. */
  #wasAnswered = false
  /** The times of the first and the last failure since the last final read that succeeded. */
  #failing: { readonly fromNs: number; readonly toNs: number } | undefined
  #healedNs = 0
  #ops = 0
  #served: ClosingRecord['served']
  #failure: Doubt | undefined
  #notChecked: readonly string[] = []

  constructor(subject: Subject, nodes: readonly string[], parts: ClosingParts) {
    const { scenario, workload, system } = subject
    this.recoveryNs = (scenario.recoveryMs ?? RECOVERY_MS) * 1e6
    this.#subject = subject
    this.#parts = parts
    this.#recovery = new RecoveryWatch(workload, parts.isMember)
    this.#lateWrites = new LateWrites(factsOfRun(subject))
    this.#latencies = new LatencyWatch(workload.schema)
    const progress = workload.closing?.progress?.(scenario.settings)
    this.#progress = progress && ('grants' in progress ? new ExpiryWatch(progress) : new DeliveryWatch(progress))
    const nodeOf = (worker: number) => (system?.followsLeader ? ANY_NODE : (nodes[worker % nodes.length] as string))
    this.#called = Array.from({ length: scenario.concurrency }, (_, worker) => nodeOf(worker))
    this.#reads = new ReadWatch(workload, system?.followsLeader ? [ANY_NODE] : nodes.slice(0, scenario.concurrency))
    const writeTo = workload.closing?.writeTo
    const differs = (read: ClientOp) => this.#reads.differs(read)
    const { leaders, renewClients } = parts
    this.epilogue =
      writeTo &&
      new Epilogue(subject, writeTo, { called: nodes, leaders, recoveryNs: this.recoveryNs, differs, renewClients })
  }

  /** The caller passes every recorded op. */
  note(op: Op): void {
    this.#ops = op.index + 1
    this.epilogue?.note(op)
    this.#lateWrites.note(op)
    if (isFaultOp(op)) this.#recovery.noteFault(op.time)
    else if (isPhaseOp(op) && op.value.phase === 'recovery') this.#beginRecovery(op.time)
    else if (isClientOp(op) && !isProbe(op.process)) this.#latencies.note(op, this.#partAt(op.time))
  }

  #beginRecovery(timeNs: number): void {
    this.#stage = 'waiting'
    this.#healedNs = timeNs
  }

  /** The conductor calls this before it asks for the next operation, so that a round is judged with its last answer. */
  readonly onCompletion = (op: ClientOp, worker: number): void => {
    if (isProbe(op.process)) return
    this.epilogue?.onCompletion(op)
    this.#wasAnswered ||= op.type === 'ok'
    this.#progress?.note(op, this.#partAt(op.time))
    if (this.#stage === 'main' || this.#recovery.round !== undefined) this.#recovery.note(op)
    else if (this.#stage === 'reading') this.#noteRead(op, worker)
  }

  #noteRead(op: ClientOp, worker: number): void {
    this.#reads.note(op, worker)
    this.#failing = op.type === 'ok' ? undefined : { fromNs: this.#failing?.fromNs ?? op.time, toNs: op.time }
  }

  /** Returns how many nodes must serve writes, or reads, in a system that has recovered. */
  demandOf(of: Outage['of']): number {
    return this.#recovery.demandOf(of)
  }

  /** Says what the phase waits for, for the status line. */
  get awaited(): string | undefined {
    if (this.#stage === 'epilogue') return this.epilogue?.awaited
    if (this.#stage === 'progressing') return `${this.#progress?.awaited} (up to ${this.recoveryNs / 1e9} s)`
    if (this.#stage === 'catching up') return 'the replicas to catch up'
    if (this.#stage === 'serving') return `the system to serve as at first (up to ${this.recoveryNs / 1e9} s)`
    return this.#lateWrites.awaited
  }

  *awaitClients(load: ResumedLoad): Stages {
    const { keptClients } = this.#parts
    if (keptClients && this.#subject.scenario.clientRecoveryMs !== undefined)
      yield clients(load.while(keptClients.awaitsClients))
  }

  /** Makes the final reads before the load resumes. It is used for the workloads for which `readsBeforeClosing` is true. */
  *readBeforeClosing(finalReads: () => Generator): Stages {
    const { keptClients, isNotReady, isCutShort, renewClients } = this.#parts
    const { closing } = this.#subject.workload
    const isReady = !isNotReady() && !isCutShort() && !keptClients?.hasBrokenClient
    if (isReady && !closing?.keepsClients) renewClients?.()
    this.#wasAnswered = false
    const beganNs = yield sequence()
    yield finalReads()
    // If the final reads can run twice, their second round waits for late writes instead.
    if (isReady && closing === undefined) yield* this.#lateWrites.wait(finalReads, beganNs)
  }

  /** Resumes the load until the system serves. `finalReads` returns the final generator, with all that it has learnt so far. */
  *serve(load: ResumedLoad, finalReads: () => Generator, beganNs: number): Stages {
    const { keptClients, isCutShort } = this.#parts
    if (isCutShort() || keptClients?.hasBrokenClient) {
      const why = isCutShort() ? 'the run ended early' : 'a client is broken'
      this.#notChecked = [`Ordeal did not check whether the system serves as at first, because ${why}.`]
      return
    }
    this.#stage = 'serving'
    // With `comesLast`, the final phase has timed the recovery. Starting new clients would have added to that time, so they start only now.
    const { closing } = this.#subject.workload
    if (closing?.comesLast && !closing.keepsClients) this.#parts.renewClients?.()
    const recoveryNs = this.#parts.isNotReady() ? 0 : this.recoveryNs
    yield* this.#readFirst(finalReads, beganNs + recoveryNs / 2)
    const endNs = yield* this.#rounds(load, finalReads, beganNs + recoveryNs)
    const failure = this.#recovery.failure(endNs)
    const { doubt, notChecked = [] } = yield* this.#awaitProgress(load, recoveryNs, failure)
    this.#failure = doubt ?? failure
    // A degraded system still serves, and a suite may accept it, so it must pass the later steps too.
    if (this.#failure?.code !== 'not-recovered') {
      this.#served = { fromNs: beganNs, toNs: yield sequence() }
      this.#notChecked = this.#recovery.notChecked.concat(notChecked)
    }
    this.#stage = 'catching up'
    if (this.#served) yield single({ worker: 'nemesis', f: 'catch-up', value: null })
    this.#stage = 'waiting'
  }

  /**
   * An old connection may still reach a deposed primary, so new clients make the final reads. If those can be repeated, the old clients make them
   * first, which shows whether both reach the same data. That is skipped under a user's checker, which may expect only one final phase.
   */
  *read(finalReads: () => Generator, ofNewClients: () => Generator): Stages<number> {
    const { renewClients, isCutShort } = this.#parts
    const { workload } = this.#subject
    const renews = renewClients !== undefined && this.#served && !workload.closing?.keepsClients
    this.#stage = 'reading'
    if (renews && workload.closing?.repeatsReads && !hasOwnChecker(workload)) {
      yield* this.#readOnce(finalReads())
      yield single({ worker: 'nemesis', f: 'phase', value: { phase: 'final', isRepeated: true } })
      this.#reads.beginAgain(this.#recovery.readers.demand)
    }
    if (renews) renewClients()
    const reads = renews ? ofNewClients : finalReads
    const beganNs = yield sequence()
    const readNs = yield* this.#readOnce(reads())
    if (this.#served && !isCutShort()) yield* this.#lateWrites.wait(reads, beganNs)
    return readNs
  }

  *#readOnce(finalReads: Generator): Stages<number> {
    const readNs = yield this.#parts.isNotReady() ? takeWhile(() => !this.#isFutile, finalReads) : finalReads
    if (!this.#parts.isCutShort()) yield* this.#reads.complete(this.#recovery.readers, this.recoveryNs)
    return readNs
  }

  /** A crash ends the wait for readiness at once, when the other nodes may still be starting. */
  get #isFutile(): boolean {
    if (this.#failing === undefined) return false
    const { fromNs, toNs } = this.#failing
    return toNs - fromNs >= FUTILE_NS && toNs - this.#healedNs >= this.recoveryNs
  }

  /** A system that does not serve would only fail again. */
  *runEpilogue(finalReads: () => Generator): Stages {
    this.#stage = 'epilogue'
    if (this.#served && !this.#parts.isCutShort()) yield* this.epilogue?.run(finalReads) ?? []
  }

  conclude(): { record: ClosingRecord; results: readonly CheckResult[]; notChecked: readonly string[] } {
    const silence = this.#served && this.#reads.silence(this.#recovery.readers.demand)
    const failure = silence?.code === 'not-recovered' ? silence : (this.#failure ?? silence)
    const doubts = [failure, this.#reads.doubt, ...(this.epilogue?.doubts ?? []), this.#recovery.untested].filter(
      (doubt) => doubt !== undefined,
    )
    const { warning } = this.#latencies
    return {
      record: {
        patienceMs: this.recoveryNs / 1e6,
        ops: this.#ops,
        ...(this.#served && { served: this.#served }),
        ...(warning && { warning }),
      },
      results: doubts.length === 0 ? [] : [undecided(CLOSING_CHECKER, ...doubts)],
      notChecked: [...this.#notChecked, ...(this.epilogue?.notChecked ?? [])],
    }
  }

  #partAt(timeNs: number): RunPart {
    if (this.#stage === 'main') return this.#recovery.isAtFirst(timeNs) ? 'beginning' : 'main'
    return this.#stage === 'serving' || this.#stage === 'progressing' ? 'closing' : 'between'
  }

  /** A system that has already been found dead is not asked any further. */
  *#awaitProgress(load: ResumedLoad, recoveryNs: number, failure: Doubt | undefined): Stages<ProgressOutcome> {
    if (this.#progress === undefined || recoveryNs === 0 || failure?.code === 'not-recovered') return {}
    const { isMember, hasMovedClocks } = this.#parts
    const workers = Map.groupBy(this.#called.keys(), (worker) => this.#called[worker] as string)
    for (const node of workers.keys()) if (node !== ANY_NODE && !isMember(node)) workers.delete(node)
    this.#stage = 'progressing'
    const isDegraded = failure !== undefined
    return yield* this.#progress.wait({ load, recoveryNs, workers, isDegraded, hasMovedClocks: hasMovedClocks() })
  }

  /**
   * Unlike a shipped workload, a user's may overwrite a lost write when it resumes. So if its final reads can run twice, they also run before it
   * resumes, and are repeated until one of them succeeds.
   */
  *#readFirst(finalReads: () => Generator, untilNs: number): Stages {
    const { workload } = this.#subject
    if (isShippedWorkload(workload.name) || !workload.closing || workload.hasNoReads) return
    if (!readsBeforeClosing(workload)) {
      this.#wasAnswered = false
      yield finalReads()
    }
    while (!this.#wasAnswered && (yield sleep(1e9)) < untilNs) yield finalReads()
  }

  *#rounds(load: ResumedLoad, finalReads: () => Generator, untilNs: number): Stages<number> {
    const recovery = this.#recovery
    const sampleNs = Math.min(RARE_NS, SAMPLE.share * this.#healedNs)
    const canDrain = Object.keys(this.#subject.workload.schema).some((f) => TAKES.test(f))
    for (let [round, toNs] = [0, yield sequence()]; ; round++) {
      // A full queue rightly refuses messages, so a system that has failed twice is drained before each further round.
      const drain = () =>
        timeLimit(
          Math.round((untilNs - toNs) / 2e6) * 1e6,
          takeWhile(({ f }) => TAKES.test(f), finalReads()),
        )
      const fromNs: number = canDrain && round >= 2 ? yield drain() : toNs
      const leastNs = Math.min(ROUNDS_NS[round] ?? LAST_ROUNDS_NS, fromNs < untilNs ? untilNs - fromNs : Infinity)
      const continues = (spentNs: number) =>
        spentNs < leastNs || (spentNs < RARE_NS && !recovery.hasTried(spentNs < sampleNs ? SAMPLE.requests : 1))
      recovery.beginRound(round)
      toNs = yield clients(load.while((nowNs) => continues(nowNs - fromNs)))
      recovery.round = undefined
      if (recovery.isBack(round >= ROUNDS_NS.length)) return toNs
      // The system may have come back during this round, so mere failures count only in a round that began after the recovery time.
      if ((recovery.hasRefusals ? toNs : fromNs) >= untilNs) return toNs
    }
  }
}

/**
 * A user's workload may overwrite a lost write when it resumes. If its final reads cannot run twice, or if its own checker sees only one
 * round of them, then that round must come before the closing phase.
 */
export function readsBeforeClosing(workload: Workload): boolean {
  return !isShippedWorkload(workload.name) && (workload.closing === undefined || hasOwnChecker(workload))
}

export function hasOwnChecker({ checkers }: Workload): boolean {
  return checkers.some((checker) => !BUILT_IN_CHECKERS.some(({ name }) => name === checker))
}
