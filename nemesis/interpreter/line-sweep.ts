/**
 * Implements `--nemesis log-points`. It provokes elections, restarts and catch-ups to learn the kinds of line, and then tries one kind
 * at a time. line-book.ts chooses the trials. The cluster recovers between them, so that the time of any damage points to a line.
 *
 *     provoking fault   [kill leader]
 *     trap at the line            [..........]
 *     hold                                   [two failover times]
 *                                                                [until a write succeeds and all nodes answer]
 */
import { hideSecrets } from '../../harness/core/hide-secrets.ts'
import { listed } from '../../harness/core/listed.ts'
import { VICTIMS } from '../../harness/core/plan/aimed.ts'
import { kindOfLine } from '../../harness/core/plan/line-kinds.ts'
import { type Provoker, SWEEP_LIMIT_NS, type SweepSetting, stepAtLine } from '../../harness/core/plan/log-points.ts'
import type { Action, FaultPlan, NodeChoice } from '../../harness/core/plan/step.ts'
import type { LogPointsRecord, SweepEnd } from '../../harness/core/results/log-points.ts'
import type { Task } from '../tasks/ask.ts'
import type { Stage } from './actions.ts'
import type { ActiveFault } from './faults.ts'
import type { Interpreter } from './interpreter.ts'
import { LineBook, type LineTrial, type SeenLine, type TrialOutcome } from './line-book.ts'
import type { Episode } from './runner.ts'
import { Scope } from './scope.ts'
import { seconds } from './step-log.ts'
import { TaskGroup } from './waiting.ts'

const POLL_NS = 50e6
/** A trap needs this long to reach the nodes. */
const ARMING_NS = 100e6
/** Some lines come a little after the cluster serves again, and the clients need that time to read their keys. */
const LINGER_NS = 1e9
/** A released thread gets this long to do its damage before the last pass kills its node. */
const BEFORE_KILL_NS = 300e6
const RECOVERY_LIMIT_NS = 90e9
/** Once a violation has settled the verdict, the cluster gets only this many failover times to recover. */
const FAILOVERS_AFTER_VIOLATION = 5
const FAILOVER_MIN_NS = 2e9
const HOLD_MAX_NS = 30e9
/** A server that logs every request would otherwise fill the memory during a slow recovery. */
const LINES_KEPT = 50_000
/** After this many holds that stopped no node from serving, the report doubts that they reach the threads that do the work. */
const IDLE_HOLDS_MIN = 5
const LOG_HINT = 'Let the servers log to stdout or stderr, and not into a file.'

export type LineSweepParts = {
  readonly stage: Stage
  readonly interpreter: Interpreter
  readonly plan: FaultPlan
  readonly sweep: SweepSetting
  /** True if the run has no fixed length. The sweep then ends by itself, and otherwise it starts over until the run ends. */
  readonly isOpenEnded: boolean
  episode(): Episode
  isViolated(): boolean
}

type SilentNode = { readonly node: string; readonly hasCrashed: boolean }

export class LineSweep {
  /** The target of each provoking fault, by its number in the history. */
  readonly provoking: Map<number, NodeChoice> = new Map()
  readonly #parts: LineSweepParts
  readonly #book: LineBook
  #doing: string | undefined = 'learning the kinds of log line'
  #ended: SweepEnd | undefined
  #hasTriedAll = false
  #faultsBeforeTrial = 0
  /** For each election that was provoked without a trap, the time until a write was acknowledged. */
  readonly #outagesNs: number[] = []
  /** The lines of the current provocation. */
  #lines: SeenLine[] = []
  #isAfterHeal = false
  /** The nodes that the current provocation has hit. */
  #victims: readonly string[] = []
  #areVictimsKilled = false
  /** Counts what nodes did that no provoking fault had hit: the lines that they logged, and their holds, by whether they still served. */
  readonly #ofOthers = { lines: 0, idleHolds: 0, stallingHolds: 0 }

  constructor(parts: LineSweepParts) {
    this.#parts = parts
    this.#book = new LineBook(parts.sweep, parts.stage.random.stream('lines'))
  }

  /** A text for the status line. */
  get doing(): string | undefined {
    return this.#doing
  }

  get record(): LogPointsRecord {
    const ended = this.#ended ?? 'run'
    const isComplete = ended === 'run' && this.#hasTriedAll
    const { cutsPower } = this.#parts.sweep
    const tried = { holdNs: this.#holdNs, kinds: this.#book.kinds, ...(cutsPower && { cutsPower }) }
    return { ...tried, ended: isComplete ? 'complete' : ended }
  }

  /** Sentences on signs that the holds prove little. */
  get notChecked(): readonly string[] {
    const { lines, idleHolds, stallingHolds } = this.#ofOthers
    if (lines === 0 && this.#book.kinds.some(({ holds }) => holds > 0) && this.#parts.stage.host.nodes.length > 1)
      return ['No running server logged anything when another one failed. Lines in a log file cannot be held.']
    if (stallingHolds > 0 || idleHolds < IDLE_HOLDS_MIN) return []
    return [
      'Running servers kept acknowledging writes during every hold. If they log from a thread of their own, the holds prove little.',
    ]
  }

  /** A leader that restarts at once may lead again before any election timeout, so the measured time has lower limits. */
  get #failoverNs(): number {
    const meanNs = this.#outagesNs.reduce((sum, ns) => sum + ns / this.#outagesNs.length, 0)
    return Math.max(meanNs, FAILOVER_MIN_NS, (this.#parts.sweep.paceMs * 1e6) / 2)
  }

  get #holdNs(): number {
    return Math.min(HOLD_MAX_NS, Math.ceil((2 * this.#failoverNs) / 1e8) * 1e8)
  }

  get #recoveryLimitNs(): number {
    const { isOpenEnded, isViolated } = this.#parts
    const shortNs = Math.ceil((FAILOVERS_AFTER_VIOLATION * this.#failoverNs) / 1e9) * 1e9
    return isOpenEnded && isViolated() ? Math.min(shortNs, RECOVERY_LIMIT_NS) : RECOVERY_LIMIT_NS
  }

  *run(): Task {
    const { stage, isOpenEnded } = this.#parts
    stage.host.watch?.({ on: 'log', pattern: /(?:)/ }, ({ node, text = '' }) => this.#noteLine(node, text))
    yield* this.#learn()
    while (this.#mayGoOn() && this.#book.kinds.length > 0) {
      const trial = this.#book.next()
      this.#hasTriedAll ||= trial === undefined
      if (trial !== undefined) yield* this.#try(trial)
      else if (isOpenEnded) this.#ended = 'complete'
      else this.#book.beginRound()
    }
    this.#doing = undefined
    this.#doubtIfNothingHeld()
  }

  #mayGoOn(): boolean {
    const { stage, isOpenEnded, isViolated } = this.#parts
    if (stage.isOver()) this.#ended ??= 'run'
    if (isOpenEnded && isViolated()) this.#ended ??= 'violation'
    if (isOpenEnded && stage.host.nowNs() >= SWEEP_LIMIT_NS) this.#ended ??= 'limit'
    return this.#ended === undefined
  }

  #noteLine(node: string, text: string): void {
    const kind = this.#doing !== undefined && this.#lines.length < LINES_KEPT && kindOfLine(hideSecrets(text))
    if (!kind) return
    const isVictim = this.#victims.includes(node)
    this.#lines.push({ ...kind, isAfterHeal: this.#isAfterHeal, isAfterRestart: isVictim && this.#areVictimsKilled })
    if (!isVictim) this.#ofOthers.lines += 1
  }

  *#learn(): Task {
    const { stage, sweep } = this.#parts
    const usable = sweep.provokers.filter(({ needsLeader = stage.hasLeader }) => needsLeader === stage.hasLeader)
    yield* this.#recover(0, () => false)
    // The short provocations come twice, which shows the lines that came only by chance.
    for (const provoker of [...usable, ...usable.filter(({ failovers }) => failovers === 0)]) {
      if (!this.#mayGoOn()) return
      const outageNs = yield* this.#provoke(provoker, () => false)
      if (provoker.cause === 'election') this.#outagesNs.push(outageNs)
      this.#book.learn(provoker, this.#lines)
    }
  }

  *#try(trial: LineTrial): Task {
    const { stage, plan, sweep } = this.#parts
    const { host, bell, faults, isOver } = stage
    this.#doing = this.#progressOf(trial)
    this.#faultsBeforeTrial = faults.injected.length
    const caught = () => faults.injected.slice(this.#faultsBeforeTrial).find(({ held }) => held !== undefined)
    const episode = this.#parts.episode()
    const end = sweep.cutsPower ? 'power' : 'kill'
    const step =
      trial.pass === 'kill' ? stepAtLine(trial.moment, end, 0) : stepAtLine(trial.moment, 'hold', this.#holdNs)
    function* arm(isAfterHeal: boolean): Task {
      if (isAfterHeal !== trial.isAfterHeal) return
      yield* episode.interpreter.step({ ...step, withinNs: Infinity, isBackground: true }, new Scope(plan))
      yield* bell.until(isOver, host.nowNs() + ARMING_NS)
    }
    yield* this.#provoke(trial.provoker, () => caught() !== undefined, arm)
    // A thread that is caught while the trap is being removed still counts as a miss, since its hold ends at once.
    const fault = caught()
    const isSpoiled = fault !== undefined && this.#wasHitLater(fault)
    const outcome = fault === undefined || isSpoiled ? {} : yield* this.#follow(trial, fault, episode)
    yield* episode.stop()
    yield* this.#step({ do: 'heal', what: 'all' })
    if (isSpoiled) yield* this.#recover(host.nowNs(), () => false)
    if (caught() === undefined) this.#book.learn(trial.provoker, this.#lines)
    if (outcome.line !== undefined || !isOver()) this.#book.note(trial, outcome)
  }

  #progressOf({ pass }: LineTrial): string {
    if (pass === 'hold, then kill') return 'killing nodes just after their holds'
    const { kinds } = this.#book
    const done = kinds.filter(({ holds, kills }) => (pass === 'hold' ? holds : kills) > 0).length
    const ended = this.#parts.sweep.cutsPower ? 'cut the power' : 'killed'
    return `${pass === 'hold' ? 'held' : ended} at ${done} of ${kinds.length} kinds of line`
  }

  /** A thread may be caught while the provoking fault is already on its way to the same node. Such a trial counts as a miss. */
  #wasHitLater(caught: ActiveFault): boolean {
    const { injected } = this.#parts.stage.faults
    return injected.slice(injected.indexOf(caught) + 1).some(({ hit }) => hit.some((node) => caught.hit.includes(node)))
  }

  /**
   * Injects and heals a provoking fault, and waits for the recovery. Once a thread is caught, it heals at once and returns, so that the
   * hold is the only fault. Returns how long it took from the injection until a write was acknowledged.
   */
  *#provoke(provoker: Provoker, isCaught: () => boolean, arm?: (isAfterHeal: boolean) => Task): Task<number> {
    const { host, bell, isOver } = this.#parts.stage
    const { fault, failovers } = provoker
    const isDone = () => isCaught() || isOver()
    this.#lines = []
    this.#victims = []
    this.#isAfterHeal = false
    if (arm) yield* arm(false)
    if (fault !== undefined && !isDone()) yield* this.#inject(fault)
    const beganNs = host.nowNs()
    yield* bell.until(isDone, host.nowNs() + failovers * this.#failoverNs)
    if (arm) yield* arm(true)
    this.#isAfterHeal = true
    const healedNs = host.nowNs()
    if (fault !== undefined) yield* this.#step({ do: 'heal', what: fault.family })
    return (yield* this.#recover(healedNs, isCaught)) - beganNs
  }

  *#inject({ family, victim }: NonNullable<Provoker['fault']>): Task {
    const { injected } = this.#parts.stage.faults
    const earlier = injected.length
    this.#areVictimsKilled = family === 'kill'
    this.#victims = yield* this.#step({ do: 'fault', family, nodes: VICTIMS[victim], parameters: {} })
    const fault = injected.slice(earlier).find(({ held }) => held === undefined)
    if (fault !== undefined) this.provoking.set(fault.label.fault, VICTIMS[victim])
  }

  /** Waits for the end of a hold or a kill and for the recovery, and returns what came of it. */
  *#follow({ pass }: LineTrial, fault: ActiveFault, episode: Episode): Task<TrialOutcome> {
    const { host, bell, writes, isOver } = this.#parts.stage
    const [node = ''] = fault.hit
    const leaders: (string | undefined)[] = []
    // A cluster may take seconds to name its leader while one of its nodes is held.
    const asking = new TaskGroup(host)
    const isHold = pass !== 'kill'
    let hasServed = false
    let isCutShort = false
    if (isHold) {
      asking.spawn(this.#askLeader(leaders, 0))
      yield* bell.until(isOver, fault.beganNs + this.#holdNs - POLL_NS)
      isCutShort = isOver()
      asking.spawn(this.#askLeader(leaders, 1))
      hasServed = writes.hasSucceeded(fault.beganNs + this.#holdNs / 2, [node])
      if (!this.#victims.includes(node) && !isCutShort) this.#ofOthers[hasServed ? 'idleHolds' : 'stallingHolds'] += 1
    }
    yield* episode.interpreter.background.join()
    if (pass === 'hold, then kill') {
      yield* bell.until(isOver, host.nowNs() + BEFORE_KILL_NS)
      if (!isOver()) yield* this.#step({ do: 'fault', family: 'kill', nodes: [node], parameters: {}, forNs: 0 })
    }
    yield* this.#recover(host.nowNs(), () => false)
    if (pass === 'hold') yield* this.#askLeader(leaders, 2)
    yield* asking.join()
    const [before, ...later] = leaders
    const hasChangedLeader = later.some((leader) => ![undefined, before, node].includes(leader))
    if (isCutShort || !fault.isConfirmed || fault.held === undefined) return {}
    return { line: fault.held.line, hasChangedLeader, hasServed }
  }

  *#askLeader(leaders: (string | undefined)[], at: number): Task {
    const { hasLeader, isOver } = this.#parts.stage
    if (hasLeader && !isOver()) leaders[at] = (yield { ask: 'leader' }).leader
  }

  /** Waits until a new write is acknowledged and all nodes answer, unless a thread is caught first. Returns the time of the former. */
  *#recover(sinceNs: number, isCaught: () => boolean): Task<number> {
    const { host, writes, isOver } = this.#parts.stage
    const isDone = () => isCaught() || isOver()
    const isWritten = () => isDone() || writes.hasSucceeded(sinceNs, host.nodes)
    const beganNs = host.nowNs()
    const isLate = () => host.nowNs() - beganNs >= this.#recoveryLimitNs
    yield* this.#poll(() => isWritten() || isLate())
    const writtenNs = host.nowNs()
    const waited = () => seconds(Math.floor((host.nowNs() - beganNs) / 1e9) * 1e9)
    const lost = isWritten() ? yield* this.#firstSilent(isDone, isLate) : undefined
    if (lost?.hasCrashed) this.#giveUp(`${lost.node} exited`)
    else if (lost !== undefined) yield* this.#restartAll(`${lost.node} did not answer for ${waited()}`)
    else if (!isWritten()) yield* this.#restartAll(`no write was acknowledged for ${waited()}`)
    else yield* this.#poll(isDone, host.nowNs() + LINGER_NS)
    return writtenNs
  }

  /** Waits for each node's answer, and returns the first node that has crashed or is too late. */
  *#firstSilent(isDone: () => boolean, isLate: () => boolean): Task<SilentNode | undefined> {
    const { host } = this.#parts.stage
    for (const node of host.nodes)
      while (!isDone()) {
        const { failure, hasCrashed = false } = yield { ask: 'answers', node }
        if (failure === undefined) break
        if (hasCrashed || isLate()) return { node, hasCrashed }
        yield* this.#poll(isDone, host.nowNs() + POLL_NS)
      }
    return undefined
  }

  *#poll(holds: () => boolean, untilNs = Infinity): Task {
    const { host, bell } = this.#parts.stage
    while (!holds() && host.nowNs() < untilNs) yield* bell.until(holds, Math.min(untilNs, host.nowNs() + POLL_NS))
  }

  *#step(action: Action): Task<readonly string[]> {
    const { interpreter, plan } = this.#parts
    return (yield* interpreter.step({ action }, new Scope(plan)))?.nodes ?? []
  }

  /** A cluster that serves nothing also shows no loss. A restart often gets it going, and the run stays unknown at best. */
  *#restartAll(failure: string): Task {
    this.#giveUp(failure)
    if (this.#lastFault?.held !== undefined && this.#parts.sweep.mayKill)
      yield* this.#step({ do: 'fault', family: 'kill', nodes: 'all', parameters: {}, forNs: 0 })
  }

  /** The fault of this trial at a line, or else the last of any kind. */
  get #lastFault(): ActiveFault | undefined {
    const { injected } = this.#parts.stage.faults
    return injected.slice(this.#faultsBeforeTrial).find(({ held }) => held !== undefined) ?? injected.at(-1)
  }

  #giveUp(failure: string): void {
    const { isOpenEnded, isViolated } = this.#parts
    const last = this.#lastFault
    const line = last?.held && kindOfLine(last.held.line)
    const after =
      last && ` after the ${last.family.type} of ${listed(last.hit)}${line ? ` at the log line "${line.name}"` : ''}`
    this.#ended ??= isOpenEnded && isViolated() ? 'violation' : 'stuck'
    this.#doubt(
      `${failure}${after ?? ', before any fault'}`,
      last === undefined ? 'Choose a workload that writes.' : "Look for the cause in the servers' logs.",
    )
  }

  #doubtIfNothingHeld(): void {
    const { kinds } = this.#book
    if (kinds.some(({ holds, kills }) => holds + kills > 0) || this.#ended === 'stuck' || this.#ended === 'violation')
      return
    if (this.#ended === 'run' && !this.#hasTriedAll)
      this.#doubt(
        `the run ended before any ${this.#parts.sweep.cutsPower ? 'power loss' : 'hold'} was complete`,
        'Give a longer `--time`, or none.',
      )
    else if (kinds.length > 0) this.#doubt(`none of the ${kinds.length} kinds of line could be held`, LOG_HINT)
    else this.#doubt('the servers logged nothing to stdout or stderr, even in elections and restarts', LOG_HINT)
    this.#ended ??= 'complete'
  }

  #doubt(sentence: string, hint?: string): void {
    const { stage, plan } = this.#parts
    stage.log.doubt({ plan: plan.name, place: undefined, toleranceNs: undefined }, sentence, hint)
  }
}
