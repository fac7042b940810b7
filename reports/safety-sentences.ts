/** Describes the settings of a user's configuration that decide safety, and where each value came from. */
import { safetyText } from '../harness/core/configuration.ts'
import type { Declared, PromiseRow } from '../harness/core/results/declared.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { listed } from './format.ts'
import type { Row } from './labelled-rows.ts'

export function safetyRows({ declared, verdict }: Pick<RunRecord, 'declared' | 'verdict'>): readonly Row[] {
  // A default can also leave a run undecided, as when a publisher asks for no confirms.
  const suspects = verdict === 'unknown' ? declared?.promises?.filter(({ explains }) => !explains?.onAllNodes) : []
  // An assumed value limits what a pass proves. Beside a violation, it would only hide the values that the user gave.
  const shown = declared?.inForce?.safety?.filter(
    ({ origin }) => verdict !== 'invalid' || !origin.startsWith('assumed'),
  )
  const settings = safetyText(shown)
  const legend = settings.includes('(assumed') ? '. Ordeal chose the assumed values, because you gave none.' : ''
  return [
    { label: 'settings', text: settings + legend },
    ...omittedKeySentences(suspects ?? [], declared).map((text) => ({ label: 'defaults', text })),
  ].filter(({ text }) => text !== '')
}

/** Says which of the unsafe settings in `rows` are in force only because the user's files omit them. */
export function omittedKeySentences(rows: readonly PromiseRow[], declared: Declared | undefined): readonly string[] {
  const omitted = (declared?.inForce?.safety ?? []).flatMap(({ name, isDefault }) => {
    const instead = rows.find((row) => row.instead?.startsWith(`${name}=`))?.instead
    return isDefault && instead !== undefined ? { name, flag: `--set ${instead}` } : []
  })
  if (omitted.length === 0) return []
  const [names, flags] = [omitted.map(({ name }) => name), omitted.map(({ flag }) => flag)]
  return [
    `Your configuration omits ${listed(names)}, so the vendor's default was tested. If your code sets the safe value, add ${flags.join(' ')}.`,
  ]
}
