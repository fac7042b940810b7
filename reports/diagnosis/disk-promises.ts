/** Finds what a system's table of promises says about the disk faults of a run. */
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { testedCount } from '../../harness/core/roles.ts'
import { declaredFor } from '../declared.ts'
import { DISK_FAMILIES, lostDataSentence } from '../disk-sentences.ts'
import { listed } from '../format.ts'
import { givenUpBySteps } from '../given-up.ts'
import { familyIn } from '../suspects/fault-steps.ts'
import { type FindingPeriod, faultsUntil } from '../suspects/suspect-faults.ts'
import { blamedRows, canExplain, type SettingEffect, settingSentences } from './setting-sentences.ts'

export type DiskPromise = {
  readonly sentence: string
  readonly citation?: string
  /** The row that withholds the guarantee or leaves it open. */
  readonly row?: PromiseRow
}

export type Unpromised = { readonly sentences: readonly string[]; readonly rows: readonly PromiseRow[] }

/** Returns a sentence for each kind of disk fault of the `violation`, or else of the run, that goes beyond what the system promises. */
export function diskPromises(record: RunRecord, violation?: SettingEffect): readonly DiskPromise[] {
  const sentence = lostDataSentence(record, violation?.faults)
  const citation = 'Ongaro & Ousterhout 2014, Figure 2, "Persistent state on all servers"'
  const lostData = sentence === undefined ? [] : [{ sentence, citation }]
  return [...(violation ? [] : givenUpBySteps(record)), ...lostData, ...listedPromises(record, violation)]
}

function listedPromises(record: RunRecord, violation: SettingEffect | undefined): readonly DiskPromise[] {
  if (record.disks === undefined && violation === undefined) return []
  const { system: name, workload } = record.scenario
  const { promises } = declaredFor(record.scenario, record.declared)
  if (promises === undefined) return []
  const rows = promises.filter((row) => (row.workload ?? workload) === workload)
  const acted = violation ?? familiesOf(record, record.faults)
  return DISK_FAMILIES.filter((family) => acted.faults.includes(family)).flatMap((family): DiskPromise[] => {
    const named = rows.filter((row) => row.faults.includes(family) && canExplain(row, acted))
    const isMade = named.some(({ promised }) => promised === 'promised')
    const row = named.find(({ promised }) => promised === 'not promised') ?? (isMade ? undefined : named[0])
    if (row !== undefined) return [{ sentence: rowSentence(name, family, row), citation: row.citation, row }]
    const isDamage = !isMade && familyIn(record, family)?.beyondPromises === true
    return isDamage ? [{ sentence: `No promise of ${name} is known to cover the fault ${family}.` }] : []
  })
}

function rowSentence(system: string, family: string, row: PromiseRow): string {
  const { promised, guarantee, settings } = row
  const [article, condition] = settings.length === 0 ? ['The', ''] : ['the', `With ${listed(settings)}, `]
  return promised === 'not promised'
    ? `${condition}${system} does not promise “${guarantee}” under the fault ${family}.`
    : `${condition}${article} documentation of ${system} leaves open whether “${guarantee}” holds under the fault ${family}.`
}

/**
 * Returns the guarantees that the settings or steps give up, and at most one that a disk fault voids. All faults before the violation count,
 * except a disk fault that had ended before the period and is within the promises: it cannot have dropped a later write.
 */
export function unpromised(record: RunRecord, period: FindingPeriod, anomaly: string, needsFault = false): Unpromised {
  const earlier = faultsUntil(record, period.toNs).filter(
    ({ summary: { type }, endNs = 0 }) =>
      endNs >= period.fromNs || !DISK_FAMILIES.includes(type) || familyIn(record, type)?.beyondPromises === true,
  )
  const summaries = earlier.map(({ summary }) => summary)
  const faults = familiesOf(record, summaries)
  const ofSteps = givenUpBySteps(record, summaries).map(({ sentence }) => sentence)
  // If the promised isolation level was violated, it is no explanation that the settings give up a stronger level.
  const violation = { anomaly, ...faults, needsFault }
  const sentences = settingSentences(record.scenario, violation, record.declared)
  const rows = blamedRows(record.scenario, violation, record.declared)
  const ofDisk = diskPromises(record, violation).find(({ row }) => !row || row.guarantee !== rows[0]?.guarantee)
  return { sentences: sentences.concat(ofSteps, ofDisk?.sentence ?? []), rows: rows.concat(ofDisk?.row ?? []) }
}

function familiesOf(
  { scenario }: RunRecord,
  faults: RunRecord['faults'],
): Pick<SettingEffect, 'faults' | 'onAllNodes'> {
  const begun = faults.filter(({ phases }) => phases.applied !== undefined)
  return {
    faults: begun.map(({ type }) => type),
    onAllNodes: begun.filter(({ nodes }) => nodes.length >= testedCount(scenario)).map(({ type }) => type),
  }
}
