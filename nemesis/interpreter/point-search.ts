/**
 * Implements `--nemesis crash-points`. It observes which service calls which, and then tests each such link: it cuts
 * one direction, kills one end, and heals both faults. It waits for the application to recover between tests, so that
 * the time of a lost or duplicated request shows which kill caused it.
 */
import { itemOfPoint, pointsOf, stallNsOf, USUAL_STALL_NS } from '../../harness/core/crash-points.ts'
import type { Action, PointChoice } from '../../harness/core/plan/step.ts'
import type { CrashPoint, ServiceLink, ServiceNode, TriedPoint } from '../../harness/core/results/crash-points.ts'
import { standInsOf } from '../../harness/core/roles.ts'
import { type LinkTraffic, linksOf, packetsBetween } from '../../harness/core/traffic.ts'
import type { Task } from '../tasks/ask.ts'
import type { Stage } from './actions.ts'
import { awaitRecovery } from './await-nodes.ts'
import type { Interpreter } from './interpreter.ts'
import type { Scope } from './scope.ts'
import { type StepLog, seconds } from './step-log.ts'
import type { WorkWatch } from './work-watch.ts'

/** Traffic is observed for at least this long before the first crash. Any loss during this time happened without a fault. */
const OBSERVE_NS = 3e9
/** A stalled link is checked for dropped data at this interval, for at most this long. */
const DATA_WAIT_NS = { every: 500e6, most: 6e9 }
/** The longest wait for the application to make progress. It outlasts the 45 s after which Kafka drops a dead consumer. */
const PROGRESS_LIMIT_NS = 90e9
/** Once a new request is processed, wait at most this long for full recovery, since an application may keep losing some forever. */
const CLEAN_LIMIT_NS = 5e9
/** Stop waiting for unprocessed requests once their number has not fallen for this long, since they may be lost. */
const BACKLOG_QUIET_NS = 1.5e9
const POLL_NS = 100e6
/** After a crash, services may call each other over new links, which are then tested too, for at most this many rounds in all. */
const ROUNDS_MAX = 3

const RUN_ENDED = 'the run ended first'
const NO_WORK = `no work got through for ${seconds(PROGRESS_LIMIT_NS)}`

export type PointSearchParts = {
  readonly stage: Stage
  readonly interpreter: Interpreter
  readonly log: StepLog
  readonly scope: Scope
  readonly services: readonly ServiceNode[]
  readonly work: WorkWatch
  readonly stallNs: number | undefined
}

type Point = { -readonly [field in keyof TriedPoint]: TriedPoint[field] }

export class PointSearch {
  readonly #parts: PointSearchParts
  readonly #points: Point[] = []
  #doing: string | undefined = 'observing the links'
  /** Requests sent before this time no longer count as backlog, because they have already been waited for. */
  #settledNs = 0
  /** Why the testing of crashes stopped early. It is reported for every crash that was not tried. */
  #obstacle: string | undefined

  constructor(parts: PointSearchParts) {
    this.#parts = parts
  }

  get points(): readonly TriedPoint[] {
    return this.#points
  }

  /** A text for the status line, such as 'crash point 3 of 8'. */
  get doing(): string | undefined {
    return this.#doing
  }

  *run(choice: PointChoice): Task {
    const { stage, services } = this.#parts
    yield* traffic()
    if ((yield* this.#recovered(0)) === undefined) this.#giveUp(`${NO_WORK} before the first point`)
    yield* stage.bell.until(stage.isOver, OBSERVE_NS)
    let links: readonly ServiceLink[] = []
    for (let round = 1; round <= ROUNDS_MAX + 1; round++) {
      links = linksOf(yield* traffic(), services)
      const added = this.#addPoints(links, choice)
      if (added.length === 0) break
      if (round > ROUNDS_MAX) this.#obstacle ??= `new links still appeared after ${ROUNDS_MAX} rounds of points`
      for (const point of added) {
        this.#doing = `crash point ${point.number} of ${this.#points.length}`
        if (stage.isOver()) this.#obstacle ??= RUN_ENDED
        if (this.#obstacle === undefined) yield* this.#try(point, this.#parts.stallNs ?? stallNsOf(point.killed, links))
        else point.why = this.#obstacle
      }
    }
    this.#doing = undefined
    if (this.#points.length === 0) this.#doubtWithoutPoints(links.length, this.#obstacle)
    else this.#doubtMissed()
  }

  /** Adds the crash points of these links between services, and returns the points that are new. */
  #addPoints(links: readonly ServiceLink[], choice: PointChoice): readonly Point[] {
    const { host, roles } = this.#parts.stage
    const spared = standInsOf(host.nodes, roles)
    const known = new Set(this.#points.map(itemOfPoint))
    const added = pointsOf(links, this.#parts.services, choice)
      .filter((point) => !known.has(itemOfPoint(point)) && !spared.includes(this.#nodeOf(point.killed)))
      .map((point, i): Point => ({ ...point, number: known.size + i + 1, outcome: 'not-tried' }))
    this.#points.push(...added)
    return added
  }

  *#try(point: Point, stallNs: number): Task {
    const { host, isOver } = this.#parts.stage
    const stepFailed = `a step of point ${point.number} failed`
    // The next kill could free work that the previous one left stuck, and so hide that bug.
    yield* awaitRecovery(this.#parts.stage)
    if (isOver()) return this.#giveUp(RUN_ENDED, point)
    Object.assign(point, { outcome: 'not-reached', why: RUN_ENDED })
    if (!(yield* this.#crash(point, stallNs))) return this.#giveUp(stepFailed, point)
    // Heal the network first, so that the killed process does not restart with its link still blocked.
    for (const what of ['cut', 'kill'])
      if (isOver() || !(yield* this.#step({ do: 'heal', what }))) return this.#giveUp(stepFailed)
    point.healedNs = host.nowNs()
    const { failure } = yield { ask: 'ready' }
    const recoveredNs = failure === undefined ? yield* this.#recovered(host.nowNs()) : undefined
    if (failure !== undefined) this.#obstacle = `after point ${point.number}, ${failure.split('\n', 1)[0]}`
    else if (recoveredNs === undefined) this.#giveUp(`${NO_WORK} after point ${point.number}`)
    else point.recoveredNs = recoveredNs
  }

  /** Stalls the link and kills one end. Returns false if a step failed or the run ended first. */
  *#crash(point: Point, stallNs: number): Task<boolean> {
    const { host, faults, isOver } = this.#parts.stage
    const [from, to] = [this.#nodeOf(point.stalled.from), this.#nodeOf(point.stalled.to)]
    const stalledNs = host.nowNs()
    // The cut lets TCP handshakes pass, or a caller that connects for each request would never have a request in flight.
    if (!(yield* this.#step({ do: 'cut', from, to, isOneWay: true, passesHandshakes: true }))) return false
    point.stalledNs = stalledNs
    const hasHeld = yield* this.#pileUp(from, to, stallNs)
    yield* faults.measured()
    const kill: Action = { do: 'fault', family: 'kill', nodes: this.#nodeOf(point.killed), parameters: { reset: true } }
    if (isOver() || !(yield* this.#step(kill))) return false
    point.killedNs = host.nowNs()
    yield* faults.measured()
    if (!faults.active.every(({ isConfirmed }) => isConfirmed)) point.why = 'no measurement confirmed its faults'
    else if (!hasHeld) point.why = `no data went that way in ${seconds(DATA_WAIT_NS.most)}`
    else {
      point.outcome = 'reached'
      delete point.why
    }
    return true
  }

  *#step(action: Action): Task<boolean> {
    const { interpreter, scope } = this.#parts
    return (yield* interpreter.step({ action }, scope)) !== undefined
  }

  /** Returns whether the cut has dropped data on the link. TCP retransmits, so data that was dropped before counting began is seen too. */
  *#pileUp(from: string, to: string, stallNs: number): Task<boolean> {
    const { host, bell, isOver } = this.#parts.stage
    const beganNs = host.nowNs()
    const before = packetsBetween(yield* traffic(), from, to)
    const firstNs = Math.min(stallNs, USUAL_STALL_NS)
    for (let dueNs = beganNs + firstNs; dueNs <= beganNs + DATA_WAIT_NS.most; dueNs += DATA_WAIT_NS.every) {
      if (yield* bell.until(isOver, dueNs)) break
      if (packetsBetween(yield* traffic(), from, to) <= before) continue
      // The rest of a long stall counts from here, so that the work is held up for that long even if it came late.
      yield* bell.until(isOver, dueNs + stallNs - firstNs)
      return true
    }
    return false
  }

  /** Waits until new requests are processed and the backlog stops shrinking. Returns the time at which the application recovered. */
  *#recovered(readyNs: number): Task<number | undefined> {
    const { stage, work } = this.#parts
    // A slow consumer may need longer than the timeout to clear its backlog, so each request that it processes restarts the timeout.
    while (!work.hasEffectSince(readyNs)) {
      const { shown } = work
      const hasMoved = () => work.shown > shown || work.hasEffectSince(readyNs)
      if (!(yield* this.#poll(hasMoved, PROGRESS_LIMIT_NS))) return undefined
    }
    yield* this.#poll(() => work.workingSince(readyNs) !== undefined, CLEAN_LIMIT_NS)
    const untilNs = stage.host.nowNs()
    const backlog = () => work.backlog(this.#settledNs, untilNs)
    for (let left = backlog(); left > 0; left = backlog())
      if (!(yield* this.#poll(() => backlog() < left, BACKLOG_QUIET_NS))) break
    this.#settledNs = untilNs
    return work.workingSince(readyNs) ?? untilNs
  }

  *#poll(holds: () => boolean, limitNs: number): Task<boolean> {
    const { host, bell, isOver } = this.#parts.stage
    const untilNs = host.nowNs() + limitNs
    while (!holds()) if (host.nowNs() >= untilNs || (yield* bell.until(isOver, host.nowNs() + POLL_NS))) return false
    return true
  }

  #giveUp(why: string, unreached?: Point): void {
    this.#obstacle = this.#parts.stage.isOver() ? RUN_ENDED : why
    if (unreached !== undefined) unreached.why = this.#obstacle
  }

  #nodeOf(name: CrashPoint['killed']): string {
    return this.#parts.services.find((service) => service.name === name)?.node ?? name
  }

  #doubtWithoutPoints(links: number, obstacle: string | undefined): void {
    if (links > 0) this.#doubt('the chosen link carried no work in the first seconds, so there was no crash point')
    else if (obstacle !== undefined) this.#doubt(`no link was observed, and ${obstacle}`)
    else
      this.#doubt(
        'no service was seen to call another over TCP, so there was no crash point',
        'Every service must be a node of the run, and call the others by their own addresses and not by published ports.',
      )
  }

  #doubtMissed(): void {
    const missed = this.#points.filter(({ outcome }) => outcome !== 'reached')
    for (const [why, points] of Map.groupBy(missed, (point) => point.why)) {
      const [only, ...more] = points as [Point, ...Point[]]
      const which =
        more.length === 0 ? `${itemOfPoint(only)} was` : `${points.length} of ${this.#points.length} points were`
      const isCutShort = why === RUN_ENDED && !this.#parts.stage.isEarly()
      this.#doubt(`${which} not reached: ${why}`, isCutShort ? 'Give a longer `--time`, or none.' : undefined)
    }
  }

  #doubt(sentence: string, hint?: string): void {
    const { log, scope } = this.#parts
    log.doubt({ plan: scope.plan.name, place: undefined, toleranceNs: undefined }, sentence, hint)
  }
}

function* traffic(): Task<readonly LinkTraffic[]> {
  return (yield { ask: 'traffic' }).traffic ?? []
}
