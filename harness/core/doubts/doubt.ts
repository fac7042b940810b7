/** Every unknown verdict has one or more doubts. Programs read a doubt's code, and never its sentence. */
import { FINDINGS } from './findings.ts'
import type { Reason } from './reason.ts'

const ROWS = { ...FINDINGS }

export type DoubtCode = keyof typeof ROWS

export const REASONS: { readonly [code in DoubtCode]: Reason } = ROWS

export type Doubt = {
  readonly code: DoubtCode
  /** What happened in this run, without advice and without a full stop: "n2 took no write in the 60 s after the last fault". */
  readonly sentence: string
  /** The error that a client last got, if that explains the doubt. */
  readonly lastError?: string
  /** The last lines that a server logged, if they explain the doubt. */
  readonly log?: { readonly node: string; readonly lines: readonly string[] }
}
