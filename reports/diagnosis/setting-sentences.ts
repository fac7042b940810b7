/** Describes the settings that explain a violation, because they give up a guarantee or enable a deliberate defect. */

import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import type { Declared } from '../../harness/core/results/declared.ts'
import { chosenSettings, declaredFor, shippedSystem, type TestedSetup } from '../declared.ts'
import { listed } from '../format.ts'
import { omittedKeySentences } from '../safety-sentences.ts'

export type SettingEffect = {
  readonly anomaly: string
  /** The families of the faults that may have caused the violation. */
  readonly faults: readonly string[]
  /** The families among `faults` that had a fault on all nodes at once. */
  readonly onAllNodes?: readonly string[]
  /** If set, the report may blame an unsafe setting only if it is unsafe under one of `faults`, not if it always weakens a guarantee. */
  readonly needsFault?: boolean
}

export function settingSentences(tested: TestedSetup, violation?: SettingEffect, stored?: Declared): readonly string[] {
  return [
    ...weakerGuarantee(tested, blamedRows(tested, violation, stored), declaredFor(tested, stored)),
    ...defectSentences(tested),
    ...unfenced(tested, violation),
  ]
}

function unfenced({ settings }: TestedSetup, violation: SettingEffect | undefined): readonly string[] {
  const isOfResource = violation === undefined || violation.anomaly === 'stale-effect'
  return isOfResource && settings['fencing'] === 'off' ? ['With fencing=off, the resource does not check tokens.'] : []
}

/** Returns true if a documented guarantee or limitation concerns the violation's faults and, if one is given, its `anomaly`. */
export function canExplain(
  { faults, explains }: PromiseRow,
  violation: Partial<SettingEffect> & Pick<SettingEffect, 'faults'>,
): boolean {
  const { anomaly, onAllNodes = [], needsFault = false } = violation
  if (anomaly !== undefined && explains?.anomalies?.includes(anomaly) === false) return false
  // Most promises are about losses, so one that does not name duplicates explains none.
  if (anomaly?.startsWith('duplicate') && explains?.anomalies === undefined) return false
  if (faults.length === 0 || faults.includes('none')) return !needsFault
  return (explains?.onAllNodes ? onAllNodes : violation.faults).some((family) => faults.includes(family))
}

/** Returns the guarantees that the chosen settings give up, and that can explain the violation. */
function givenUp(tested: TestedSetup, violation: SettingEffect | undefined, declared: Declared): readonly PromiseRow[] {
  const chosen = chosenSettings(tested, declared)
  const hasWindows = (tested.inFlight ?? 1) > 1
  const fits = (row: PromiseRow) =>
    violation === undefined
      ? row.explains?.anomalies === undefined
      : canExplain(row, violation) || (hasWindows && row.explains?.withWindows?.includes(violation.anomaly))
  return (declared.promises ?? [])
    .filter(fits)
    .filter(
      ({ promised, settings, workload = tested.workload }) =>
        promised === 'not promised' &&
        workload === tested.workload &&
        settings.some((setting) => chosen.includes(setting)),
    )
}

/** Returns the rows of the one guarantee whose loss explains the violation best. */
export function blamedRows(tested: TestedSetup, violation?: SettingEffect, stored?: Declared): readonly PromiseRow[] {
  const declared = declaredFor(tested, stored)
  const others = givenUp(tested, violation, declared)
  const missing = others.find(({ explains, instead }) => instead && explains?.anomalies) ?? others[0]
  if (missing === undefined) return []
  if (missing.instead === undefined) return [withDefaultInstead(missing, declared)]
  // Each of several unsafe settings may be the cause, so all must change.
  return [missing, ...others.filter(({ guarantee, instead }) => instead && guarantee === missing.guarantee)]
}

/** A row that names no safe value rests on a setting that the user changed, so the default is the value to try. */
function withDefaultInstead(row: PromiseRow, { defaults }: Declared): PromiseRow {
  const changed = Object.entries(defaults).find(([name, value]) =>
    row.settings.some((each) => each.startsWith(`${name}=`) && each !== `${name}=${value}`),
  )
  return changed === undefined ? row : { ...row, instead: changed.join('=') }
}

function weakerGuarantee(tested: TestedSetup, rows: readonly PromiseRow[], declared: Declared): readonly string[] {
  const [missing] = rows
  if (missing === undefined) return []
  const settings = [...new Set(rows.flatMap((row) => row.settings))]
    .filter((setting) => setting !== 'bug=none')
    .map((setting) => {
      const meaning = declared.meanings[setting]
      return meaning === undefined ? setting : `${setting} (${meaning})`
    })
  return [
    `With ${listed(settings)}, ${tested.system} does not promise “${missing.guarantee}”.`,
    ...omittedKeySentences(rows, declared),
  ]
}

export function defectSentences({ system, settings: { bug } }: TestedSetup): readonly string[] {
  if (bug === undefined || bug === 'none') return []
  // A plugin's description is not stored, and a report must not depend on what is loaded.
  const known = shippedSystem(system)
  const description = known?.runtime === 'sim' ? known.describeBug?.(bug) : undefined
  const [mistake] = description?.split(/ \(|\.(?: |$)/) ?? []
  return [`Deliberate bug: ${mistake?.replace(/^./, (letter) => letter.toLowerCase()) ?? bug}.`]
}
