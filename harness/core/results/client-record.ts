/** Describes what a run saw of the user's client programs and producers, beyond their answers. */
import type { Verdict } from '../verdict.ts'

/** A run reports under this checker's name whether the clients that it kept alive have survived and recovered. */
export const CLIENT_CHECKER = 'client'
export const PRODUCER_CHECKER = 'producer'
/** This folder of a run holds the stderr of its client programs. */
export const CLIENT_LOGS = 'clients'

/** Only processes that got a request are counted. */
export type ClientPrograms = {
  /** This many processes ended although ordeal had not asked them to. */
  readonly crashes: number
  readonly replacements: number
}

/** A producer is `hanging` if it works again, but has left earlier sends without any answer. */
export type ClientState = 'recovered' | 'hanging' | 'undecided' | 'stuck' | 'crashed'

/** The checker `producer` has these figures in its stats, under the name of each producer's topic or queue. */
export type ProducerFigures = {
  readonly verdict: Verdict
  readonly acknowledged: number
  /** This many of the acknowledgements came after the deadline. */
  readonly late: number
  /** The number is null if the final read did not reach the end. */
  readonly lost: number | null
  readonly duplicated: number
  readonly reordered: number
}
