/** A risk is a setting in force that gives up a guarantee or leaves it unspecified, and for which the system declares the run that exposes it. */
import type { Declared, PromiseRow } from './declared.ts'

/** These values of `--nemesis` try each risk with its plan, and run the same plans with the safe values. */
export const RISKS = 'risks'
export const SAFE_RISKS = 'risks:safe'

export type Risk = PromiseRow & Required<Pick<PromiseRow, 'instead' | 'exposedBy'>>

export type RiskWarnings = {
  readonly inForce: readonly (Pick<Risk, 'settings' | 'guarantee' | 'instead'> & {
    readonly couldShow: boolean
    readonly promised?: 'unspecified'
  })[]
  /** The command that tries each of these risks. */
  readonly command: string
}

/** One row of the table of `--nemesis risks`. Only a run with the safe value can be `valid`. */
export type RiskTrial = Pick<Risk, 'settings' | 'instead'> & {
  readonly outcome: 'exposed' | 'not exposed' | 'valid' | 'invalid' | 'unknown' | 'not tried'
  /** The damage that was seen, or the reason for the outcome. */
  readonly detail?: string
  readonly folder?: string
}

export type RiskTrials = {
  readonly rows: readonly RiskTrial[]
  /** The command that runs the same plans with the safe values. It is absent if these runs had them. */
  readonly safeCommand?: string
}

export function risksIn(declared: Declared | undefined): readonly Risk[] {
  return (declared?.promises ?? []).filter(isRisk)
}

export function isRisk(row: PromiseRow): row is Risk {
  return row.promised !== 'promised' && row.instead !== undefined && row.exposedBy !== undefined
}

export function riskSentence({
  settings,
  guarantee,
  instead,
  promised,
}: RiskWarnings['inForce'][number] | Risk): string {
  const effect =
    promised === 'unspecified' ? `relies on “${guarantee}”, which is not promised` : `gives up “${guarantee}”`
  return `${settings.join(' with ')} ${effect}. The safe value is ${instead}.`
}
