/** Infers why an input was lost from what the relays saw of that input. The service's habits only choose among causes that fit it. */
import { lowerBound } from '../core/lower-bound.ts'
import { BROKERS, type Habit, type InputEvent, type ServiceMistake, type TriedStep } from '../core/results/service.ts'
import type { Trails } from './trails.ts'

export type Evidence = {
  readonly step: TriedStep['name']
  readonly habits: readonly Habit[]
  /** The kinds of event that the relays can see. */
  readonly seen: ReadonlySet<InputEvent['what']>
  /** This many requests name an input that is handled without a fault. It is 0 if the ids cannot be seen. */
  readonly usualRequests: number
  /** A request without an id usually follows the last of those, as a transaction's commit does. */
  readonly endsWithCommit: boolean
  /** The step lost nothing while all outputs were held, so the service commits only once some result is stored. */
  readonly waitsForAnyResult: boolean
  readonly deliveryLimit: number
  /** The input went to the partition that was empty until all instances were down. */
  readonly isOfSpare: boolean
  /** The input was acknowledged together with a later one of its partition, which is not lost. */
  readonly isOvertaken: boolean
}

/** `last` has the events since the last delivery, and only those of the instance that got it. */
type Attempts = { readonly earlier: readonly InputEvent[]; readonly last: readonly InputEvent[] }

export function causeOfLoss(events: readonly InputEvent[], evidence: Evidence): ServiceMistake | undefined {
  const { seen, isOfSpare, deliveryLimit } = evidence
  const deliveries = events.filter(({ what }) => what === 'delivered')
  const delivery = deliveries.at(-1)
  if (delivery === undefined) {
    if (isOfSpare && !events.some(isRequest)) return 'starts-at-latest'
    // Without acknowledgements, an input is lost even if its delivery never gets past the relay.
    return seen.has('delivered')
      ? habitOf(evidence, 'transient', 'auto-ack')
      : causeOfGivingUp({ earlier: [], last: events }, evidence)
  }
  const earlier = events.slice(0, events.lastIndexOf(delivery))
  const last = events.slice(earlier.length).filter(({ instance }) => instance === delivery.instance)
  if (indexIn(last, 'rejected') >= 0) return 'rejects'
  const isStillOwed = seen.has('acknowledged') && indexIn(last, 'acknowledged') < 0 && !habitOf(evidence, 'auto-ack')
  if (isStillOwed) return deliveries.length >= deliveryLimit ? 'rejects' : habitOf(evidence, 'transient')
  return causeOfGivingUp({ earlier, last }, evidence)
}

/** True if the acknowledgement of this input also covered a later one of the `finished` inputs, whose ids ascend. */
export function isOvertaken(id: number, trails: Pick<Trails, 'of'>, finished: readonly number[]): boolean {
  const newestWith = (input: number) => trails.of(input).findLast(({ what }) => what === 'acknowledged')?.withLater
  const newest = newestWith(id) ?? id
  const between = finished.slice(lowerBound(finished, id + 1), lowerBound(finished, newest + 1))
  return between.some((later) => (newestWith(later) ?? later) === newest)
}

/** The service gave the input up, although its result is missing. */
function causeOfGivingUp(attempts: Attempts, evidence: Evidence): ServiceMistake | undefined {
  const isCommitted = !evidence.endsWithCommit || attempts.last.some(isPassedFollower)
  const last = attempts.last.filter((event) => !isPassedFollower(event))
  const passed = last.filter(({ what }) => what === 'passed').length
  const blocked = last.slice(last.findLastIndex(({ what }) => what === 'passed') + 1).find(isRequest)
  if (blocked === undefined && isCommitted && passed > 0 && passed >= evidence.usualRequests)
    return causeOfVanishing(evidence)
  if (habitOf(evidence, 'auto-ack')) return 'auto-ack'
  const ack = indexIn(last, 'acknowledged')
  const error = indexIn(last, 'failed', 'reset')
  // A request that passed after the error may have been a retry, or the next statement.
  if (error >= 0 && error < ack) return indexIn(last.slice(error, ack), 'passed') < 0 ? 'ignored-error' : undefined
  const sigterm = indexIn(last, 'terminated')
  if (sigterm >= 0 && (sigterm < ack || ack < 0)) return evidence.isOvertaken ? 'commits-ahead' : 'drops-at-shutdown'
  if (blocked === undefined && attempts.earlier.some(isRequest)) return 'skips-unfinished'
  // Unless its requests can be seen, an input may have been finished before a SIGTERM.
  const hasEnded = indexIn(last, 'killed', 'exited') >= 0 || (sigterm >= 0 && evidence.usualRequests > 0)
  // Without a view of the acknowledgement, only a kill shows that it came before any error.
  const isCutShort = ack < 0 ? error < 0 && indexIn(last, 'killed') >= 0 : error >= 0 || hasEnded
  if (!isCutShort) return evidence.usualRequests === 0 ? causeOfVanishing(evidence) : undefined
  const isPublish = blocked?.place === BROKERS || evidence.usualRequests === 0
  if (isPublish && habitOf(evidence, 'no-confirms')) return 'no-confirms'
  if (evidence.waitsForAnyResult && last[ack]?.withLater) return 'commits-ahead'
  return habitOf(evidence, 'timed-commits') ?? 'early-commit'
}

type OfProducer = Pick<Evidence, 'step' | 'habits'> & {
  /** Each input must have this many events. */
  readonly events: number
  readonly isAccepted: boolean
  /** The input has an event, but no row. */
  readonly lacksRow: boolean
}

/** The input was a request, so no broker brings it again. */
export function causeInProducer(trail: readonly InputEvent[], evidence: OfProducer): ServiceMistake | undefined {
  const { events, isAccepted, lacksRow } = evidence
  if (lacksRow) return 'publishes-first'
  const passed = trail.filter(({ what }) => what === 'passed')
  const isPublished = passed.filter(({ place }) => place === BROKERS).length >= events
  const habit = isPublished ? causeOfVanishing(evidence) : undefined
  if (habit !== undefined) return habit === 'no-confirms' ? 'unsafe-send' : habit
  return !isAccepted && stoppedHalfway(trail) ? 'dual-write' : undefined
}

/**
 * True if the handler's last request went to a database, and was blocked, while an earlier one had passed. A blocked publish proves nothing,
 * because an outbox may have that event too. A poller's requests come after the answer, or from elsewhere.
 */
function stoppedHalfway(trail: readonly InputEvent[]): boolean {
  const own = trail.filter(({ instance }) => instance === trail[0]?.instance)
  const end = indexIn(own, 'answered', 'killed', 'exited')
  const requests = own.slice(0, end < 0 ? undefined : end).filter((event) => isRequest(event) && !event.follows)
  const isBeforePublish = requests.every(({ place }) => place !== BROKERS)
  return isBeforePublish && requests.some(({ what }) => what === 'passed') && requests.at(-1)?.what !== 'passed'
}

/** Every request of the input has passed the relay, so its result was lost behind it. */
function causeOfVanishing(evidence: Pick<Evidence, 'step' | 'habits'>): ServiceMistake | undefined {
  const mayHaveDied = evidence.step === 'kill-brokers' || evidence.step === 'faults'
  return mayHaveDied ? habitOf(evidence, 'transient', 'no-confirms', 'leader-acks') : habitOf(evidence, 'no-confirms')
}

function habitOf({ habits }: Pick<Evidence, 'habits'>, ...suspects: readonly Habit[]): Habit | undefined {
  return suspects.find((each) => habits.includes(each))
}

function indexIn(events: readonly InputEvent[], ...wanted: readonly InputEvent['what'][]): number {
  return events.findIndex(({ what }) => wanted.includes(what))
}

function isPassedFollower({ what, follows }: InputEvent): boolean {
  return what === 'passed' && follows === true
}

function isRequest({ place }: InputEvent): boolean {
  return place !== undefined
}
