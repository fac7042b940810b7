/** What a run stores about the test of a service. See docs/guide/test-a-service.md. */
import type { HalfName, StepName } from '../service.ts'
import type { Damage } from './crash-points.ts'

/** Something that the service's own requests have shown, and that can explain a loss. */
export type Habit =
  /** It lets the broker forget each input at the moment of its delivery. */
  | 'auto-ack'
  /** It commits at a fixed interval, and not after each piece of work. */
  | 'timed-commits'
  /** It writes results without asking the broker to confirm them. */
  | 'no-confirms'
  /** It is content when only the leader has a result. */
  | 'leader-acks'
  /** Its queues or its results are not durable. */
  | 'transient'
  /** It has rejected inputs, with or without a requeue. */
  | 'rejects'

/** The mistake to which the damage of a step points. */
export type ServiceMistake =
  | Habit
  /** It gives an input up before the result is stored. */
  | 'early-commit'
  /** It waits for its result to be stored, but gives the input up even if that fails. */
  | 'ignored-error'
  /** It takes an input for done, because an earlier attempt has begun it or stored a part of it. */
  | 'skips-unfinished'
  /** It commits a finished input, although an earlier one is still unfinished. */
  | 'commits-ahead'
  /** After SIGTERM, it gives up inputs that it has not finished. */
  | 'drops-at-shutdown'
  /** It skips what a partition held before its group's first commit there. */
  | 'starts-at-latest'
  /** It stood still until it was restarted. */
  | 'stuck'
  /** It writes a second result when an input comes again. This is a mistake only if duplicates are forbidden. */
  | 'not-idempotent'
  /** The row was stored, although the handler's next request to the database was blocked. */
  | 'dual-write'
  /** It publishes an event before the row is committed. */
  | 'publishes-first'
  /** No trail proves these two, so only the records of earlier releases have them. */
  | 'early-answer'
  | 'clears-outbox-early'
  /** These two are mistakes of a producer. */
  | 'unsafe-send'
  | 'repeated-send'

/** This is the place of a request to any broker. That of a request to a database is HOST:PORT. */
export const BROKERS = 'brokers'

export function placeText(place: string): string {
  return place === BROKERS ? 'the brokers' : place
}

/** One of the requests that an input causes. The service can be killed while it is held. */
export type ServicePoint = {
  readonly place: string
  /**
   * The request has this number among those to its place that name the input, or it directly follows the one that has.
   * A point with neither this nor `rank` stands for any request to the place.
   */
  readonly request?: { readonly number: number; readonly of: number; readonly follows: boolean }
  /** The same for a request to a database that shows no id, among the others of that kind which a single input causes. */
  readonly rank?: ServicePoint['request']
  /** The first readable text of such a request to a database. */
  readonly text?: string
}

export type TriedServicePoint = ServicePoint & {
  readonly outcome: 'reached' | 'not-reached' | 'not-tried' | 'left-out'
  readonly lost: readonly number[]
}

/** One thing that a relay saw of an input, or that happened to an instance which had the input. */
export type InputEvent = {
  readonly what:
    | 'delivered'
    /** These two are about an input that is an HTTP request. The answer's text is its status. */
    | ('requested' | 'answered')
    /** These three say what became of a request that the input caused. */
    | ('passed' | 'held' | 'failed')
    /** A commit of offsets counts as an acknowledgement. */
    | ('acknowledged' | 'rejected' | 'requeued')
    /** 'reset' is about the instance's connections, and 'terminated' means SIGTERM. */
    | ('reset' | 'terminated' | 'killed' | 'exited')
  readonly instance: string
  /** Only a request has a place. One to a database also has its first readable text. */
  readonly place?: string
  readonly text?: string
  /** The request names no input, but directly followed one that names this input. It may be a commit, or belong to the next input. */
  readonly follows?: true
  /** The newest input that the same acknowledgement covered, if that is a later one. */
  readonly withLater?: number
}

/** The lost inputs that have one cause. Without `mistake`, their events show none. */
export type LossCause = {
  readonly mistake?: ServiceMistake
  readonly inputs: readonly number[]
  /** The events of the first of these inputs. A count replaces the middle of a long list. */
  readonly trail: readonly (InputEvent | { readonly leftOut: number })[]
}

/** `twice` also has the duplicates that are allowed. Times are in ns since the run's start. */
export type TriedStep = Damage & {
  /** 'faults' stands for all faults of a run that has a plan or random faults in place of the steps. */
  readonly name: StepName | 'faults'
  /** With 'nothing-to-hold', the service sends no such requests, and the rest of the step was done. With 'not-checked', none of it fits the service. */
  readonly outcome: 'reached' | 'nothing-to-hold' | 'not-checked' | 'not-reached' | 'not-tried'
  /** The reason why the step was not reached or not tried. */
  readonly why?: string
  readonly beganNs?: number
  /** From this time on, new inputs gave results again. */
  readonly recoveredNs?: number
  /** The instances stood still, so ordeal restarted them at this time, and the fresh ones worked. */
  readonly stuckNs?: number
  /** This many commits reached the broker while outputs were held. */
  readonly commitsPassed: number
  /** This many of those commits overtook an output on their own connection. */
  readonly overtaking: number
  /** The most frequent cause of the losses. It is absent if the step did no forbidden damage, or if no cause is known. */
  readonly mistake?: ServiceMistake
  /** All causes of the losses, the most frequent first. The records of 0.6.0 have only `mistake`. */
  readonly causes?: readonly LossCause[]
  /** These inputs of `lost` were never acknowledged, but have only some of their results. */
  readonly halfDone?: readonly number[]
  /** After the hold of all outputs, `kill-before-output` tries these in turn. Their losses are among those of the step. */
  readonly points?: readonly TriedServicePoint[]
}

/** In a test with `cluster()`, these are the losses of the recorder with this key. The step 'faults' has those that no other step caused. */
export type AppLosses = Pick<ServiceRecord, 'steps' | 'outboxWaitMs'> & { readonly key: string }

/** These inputs have only some of their results. `of` counts all inputs that have any. */
export type HalfDone = { readonly name: HalfName; readonly inputs: readonly number[]; readonly of: number }

export type ServiceRecord = {
  /** The inputs of the phase without faults. It precedes the history, so the totals do not count them. */
  readonly calm: { readonly inputs: number; readonly handled: number }
  readonly steps: readonly TriedStep[]
  readonly habits: readonly Habit[]
  /** How often an instance exited by itself, and was started again. */
  readonly exits: number
  /** The timeouts that ordeal did not wait for once an instance was dead, such as 'session.timeout.ms'. */
  readonly shortened: readonly string[]
  /** A result counts as missing only after nothing has moved for this long. */
  readonly quietMs: number
  /** The service counts as stuck only after it has stood still for this long. */
  readonly patienceMs: number
  readonly halves?: readonly HalfDone[]
  /** Results were missing at the end, so ordeal restarted the instances, and waited until nothing had moved for this long. */
  readonly outboxWaitMs?: number
}
