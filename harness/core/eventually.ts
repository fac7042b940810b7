/** What the workload `eventually`, its checker and the reports share. See docs/reference/eventually.md. */
import { parseDurationMs } from './duration.ts'
import type { CheckResult } from './verdict.ts'

export const EVENTUALLY = 'eventually'

export type EffectRules = {
  /** How many times each consumer must process a message that the application has accepted. */
  readonly each: 'exactly-once' | 'at-least-once' | 'at-most-once'
  /** If true, a message must not be first processed before any message of the same key that was accepted before it was sent. */
  readonly isOrdered: boolean
  /** The number of consumers, each of which must get every message. */
  readonly consumers: number
  /** Processing counts as finished once the reads have shown no change for this long. */
  readonly quietMs: number
  /** The minimum time to keep reading after the last fault, in case messages arrive late. It is absent if the user set `quietMs`. */
  readonly watchMs?: number
  /** The user's time limit for processing a message, from the start of the final phase or, if later, the message's acknowledgement. */
  readonly withinMs?: number
  /** If set, the history ends with what the brokers still have, so a loss needs neither probes nor timers. */
  readonly hasBrokerFacts?: true
}

export const USUAL_EFFECT_RULES: EffectRules = { each: 'exactly-once', isOrdered: false, consumers: 1, quietMs: 10_000 }

/**
 * Some queues give the work of a dead consumer back by a timer, as BullMQ does after about a minute. Any fault may start that timer,
 * because any service may consume, and one that is paused or cut off looks dead.
 */
const WATCH_MS = 120_000

export function effectRulesOf(
  settings: { readonly [setting: string]: string } = {},
  hasBrokerFacts = false,
): EffectRules {
  const { each, duplicates, order, consumers, quiet = 'auto', within = '' } = settings
  const quietMs = parseDurationMs(quiet) ?? USUAL_EFFECT_RULES.quietMs
  if (hasBrokerFacts)
    return {
      ...USUAL_EFFECT_RULES,
      each: duplicates === 'forbidden' ? 'exactly-once' : 'at-least-once',
      quietMs,
      hasBrokerFacts,
    }
  const withinMs = parseDurationMs(within)
  return {
    each: each === 'at-least-once' || each === 'at-most-once' ? each : USUAL_EFFECT_RULES.each,
    isOrdered: order === 'per-key',
    consumers: Number(consumers) || USUAL_EFFECT_RULES.consumers,
    quietMs,
    ...(quiet === 'auto' && { watchMs: WATCH_MS }),
    ...(withinMs !== undefined && { withinMs }),
  }
}

/** The checker's counts of messages, including those sent in the final phase. Each counts once, however many consumers are affected. */
export type EffectFigures = {
  readonly accepted: number
  readonly refused: number
  /** The messages for which the client did not learn whether the application accepted them. */
  readonly uncertain: number
  readonly lost: number
  /** The accepted messages that had not been processed by the end, but may only be late. */
  readonly outstanding: number
  /** The messages that a consumer processed more than once. */
  readonly handledTwice: number
  /** How long the reads went on after the last fault, or after the main phase if there was none. It is absent without final reads. */
  readonly watchedMs?: number
  /**
   * The times from sending an accepted message until reads had shown it as processed by every consumer. They are upper
   * bounds of the true delays, and are absent if no message got that far.
   */
  readonly delayMs?: { readonly median: number; readonly p99: number; readonly longest: number }
}

export function effectFiguresOf(results: readonly CheckResult[]): EffectFigures | undefined {
  const stats = results.find(({ checker }) => checker === EVENTUALLY)?.stats
  return typeof stats?.['accepted'] === 'number' ? (stats as EffectFigures) : undefined
}
