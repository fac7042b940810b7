/** Every unknown verdict has one or more doubts. Programs read a doubt's code, and never its sentence. */
import { isCrashName } from '../crash.ts'
import { FINDINGS } from './findings.ts'
import type { Reason } from './reason.ts'
import { INTERFERENCE, OPEN_CHECKS } from './unjudged.ts'
import { IDLE_CLIENTS, MISSED_FAULTS, UNSEEN_END } from './untested.ts'

const ROWS = { ...FINDINGS, ...MISSED_FAULTS, ...IDLE_CLIENTS, ...UNSEEN_END, ...OPEN_CHECKS, ...INTERFERENCE }

export type DoubtCode = keyof typeof ROWS

export const REASONS: { readonly [code in DoubtCode]: Reason } = ROWS

export const FINDING_CODES: readonly string[] = Object.entries(REASONS).flatMap(([code, row]) =>
  row.isFinding ? code : [],
)

export type Doubt = {
  readonly code: DoubtCode
  /** A crash has a name of its own, by which `known` and baselines can accept it alone. */
  readonly name?: string
  /** What happened in this run, without advice and without a full stop: "n2 took no write in the 60 s after the last fault". */
  readonly sentence: string
  /** What to do in this run, without a last full stop. It replaces the general remedy of the code. */
  readonly advice?: string
  /** If set, the only open question is whether the run has this anomaly. A suite that excuses it needs no answer. */
  readonly mayBe?: string
  /** The queue or the partition that the doubt is about, as the servers' logs name it. */
  readonly key?: string
  /** The period in which the system stood still. It is set only if the system resumed later. */
  readonly period?: { readonly fromNs: number; readonly toNs: number }
  /** The error that a client last got, if that explains the doubt. */
  readonly lastError?: string
  /** The last lines that a server logged, if they explain the doubt. */
  readonly log?: { readonly node?: string; readonly lines: readonly string[] }
}

export function because(code: DoubtCode, sentence: string, advice?: string): Doubt {
  return { code, sentence, ...(advice !== undefined && { advice }) }
}

/** The fields in which a result says what it left open. `reason` has the same doubts as one text. */
export type Doubting = { readonly reason?: string; readonly doubts?: readonly Doubt[] }

export function doubting(...given: readonly (Doubt | undefined)[]): Doubting {
  const doubts = given.filter((doubt) => doubt !== undefined)
  const texts = doubts.map(({ sentence, advice }) => (advice === undefined ? sentence : `${sentence}. ${advice}`))
  return doubts.length === 0 ? {} : { reason: texts.join('; '), doubts }
}

/** Returns the doubts of these results. An unknown result of a plugin or an earlier release gets the general code. */
export function doubtsOf(judged: {
  readonly results: readonly (Doubting & { readonly verdict: string })[]
}): readonly Doubt[] {
  return judged.results.flatMap(({ verdict, reason = 'no reason was given', doubts = [] }) =>
    doubts.length === 0 && verdict === 'unknown' ? because('unspecified', reason) : doubts,
  )
}

/** The record of a later release may have a code that the table lacks. */
function rowOf({ code }: Doubt): Reason | undefined {
  return REASONS[code]
}

export function isFinding(doubt: Doubt): boolean {
  return rowOf(doubt)?.isFinding === true
}

export function restsOnTimeout(code: string): boolean {
  return Object.hasOwn(REASONS, code) && REASONS[code as DoubtCode].restsOnTimeout === true
}

/** Returns the name under which a suite lists the doubt. */
export function nameOfDoubt({ code, name }: Doubt): string {
  return name ?? code
}

/** Returns true if `known` can accept a finding by this name. */
export function isFindingName(name: string): boolean {
  return FINDING_CODES.includes(name) || isCrashName(name)
}

/** Returns true if the name is that of a crash or an exit. An expected anomaly may excuse a failed recovery, but never one of these. */
export function isDeathName(name: string): boolean {
  return name === 'unexpected-exit' || name === 'crash' || isCrashName(name)
}

export function remedyOf(doubt: Doubt): string | undefined {
  if (doubt.advice !== undefined) return `${doubt.advice}.`
  return doubt.code === 'unspecified' ? undefined : rowOf(doubt)?.remedy
}
