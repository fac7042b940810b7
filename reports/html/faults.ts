/**
 * Builds the table of faults, which shows when each fault went through its phases, which nodes it hit, and what was
 * measured.
 */

import type { FaultPhase } from '../../harness/core/faults/fault.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { damageDuring, type NamedDamage } from '../damage.ts'
import { faultRows } from '../fault-rows.ts'
import type { FaultState, FaultView } from '../fault-view.ts'
import { count, duration, seconds } from '../format.ts'
import { placeOf, plansText } from '../plan-steps.ts'
import { clipped } from '../visible.ts'
import { bulletList, card, details, note, scrollable, tag } from './blocks.ts'
import { type Content, html, type Markup, ownLines } from './markup.ts'
import { type Column, table } from './table.ts'

const MOST_FAULTS = 150
const MOST_UNFOLDED = 12
const MOST_KINDS = 40
const DETAIL_LENGTH = 800

const IN_FORCE = 'A fault is “in force” if a measurement on the nodes confirmed that it acted.'

const STATE_TONE: Readonly<Record<FaultState, string>> = {
  'in force': 'not-applicable',
  'not confirmed': 'unknown',
  'not measured': 'unknown',
  skipped: 'not-applicable',
  'not applied': 'not-applicable',
  starting: 'unknown',
}

const COLUMNS: readonly Column<FaultView>[] = [
  { head: 'No.', isLabelled: true, cell: ({ summary }) => summary.fault },
  { head: 'Fault', isRowHeader: true, cell: faultCell },
  { head: 'Nodes', isLabelled: true, cell: ({ hit }) => clipped(hit, 120) || '–' },
  { head: 'State', cell: ({ state }) => tag(STATE_TONE[state], state) },
  { head: 'Applied', isLabelled: true, isNumber: true, cell: appliedCell },
  { head: 'Measured', isLabelled: true, isNumber: true, cell: (fault) => phaseTime(fault, 'impugned', 'verified') },
  { head: 'Healed', isLabelled: true, isNumber: true, cell: (fault) => phaseTime(fault, 'healed') },
  { head: 'Detail', cell: ({ summary }) => detail(summary.detail) },
]

export function faultTable(record: RunRecord, faults: readonly FaultView[], damages: readonly NamedDamage[]): Markup {
  const rest = faults.length - MOST_FAULTS
  const plans = plansText(record)
  const drawn =
    record.scenario.nemeses.length === 0 ? 'None were asked for.' : 'None was planned in the time of this run.'
  const asked = plans === undefined ? drawn : `None was injected by the ${plans}.`
  const body = ownLines(
    faults.length === 0
      ? html`<p class="soft">${asked}</p>`
      : [note(IN_FORCE), kinds(record), eachFault(faults, damages)],
    rest > 0 && note(`And ${count(rest)} more in record.json.`),
  )
  return card('faults', 'Faults', body)
}

function faultCell({ summary: { type, target, chosen, flapNs }, asked, step }: FaultView): Content {
  const isOfType = asked.startsWith(`${type} `)
  const remarks = [
    // Also name the fault family if the plan used another word for it, such as `isolate` for a partition.
    ...(isOfType || asked === type ? [] : [clipped(type, 40)]),
    ...(step === undefined ? (target === 'plan' ? ['by a plan'] : []) : [placeOf(step)]),
    ...(flapNs === undefined ? [] : [`flap: ${duration(flapNs)}`]),
    ...(chosen === undefined ? [] : [`the target chose ${clipped(chosen.join(', '), 120)}`]),
  ]
  return [
    isOfType
      ? html`${clipped(type, 40)} <span class="soft">${clipped(asked.slice(type.length + 1), 80)}</span>`
      : clipped(asked, 120),
    remarks.length > 0 && html`<div class="soft small remark">${remarks.join(' · ')}</div>`,
  ]
}

/** Shows when a fault was applied, as a range of times if injecting it took a while. */
function appliedCell(fault: FaultView): Content {
  const applied = phaseTime(fault, 'applied')
  return fault.startNs === undefined || seconds(fault.startNs) === applied
    ? applied
    : html`${seconds(fault.startNs)}<br>to ${applied}`
}

function eachFault(faults: readonly FaultView[], damages: readonly NamedDamage[]): Markup {
  const ofDamage: Column<FaultView> = {
    head: 'Acknowledged during it',
    isLabelled: true,
    cell: (fault) => damageDuring(damages, fault) || '–',
  }
  const columns = damages.length === 0 ? COLUMNS : COLUMNS.toSpliced(-1, 0, ofDamage)
  const body = scrollable('Faults and their phases', table(columns, faults.slice(0, MOST_FAULTS)), 'flowing')
  return details(
    faults.length === 1 ? 'The fault' : `Each of the ${count(faults.length)} faults`,
    body,
    'long-table',
    faults.length <= MOST_UNFOLDED,
  )
}

/** Lists each kind of fault on one line, with the range of each measured figure. */
function kinds(record: RunRecord): Markup {
  const rows = faultRows(record).slice(0, MOST_KINDS)
  const items = rows.map(({ kind, planned, inForce, measured }) => [
    html`<b>${clipped(kind, 40)}</b>: ${count(inForce)} of ${count(planned)} in force`,
    measured !== '' && `; measured: ${clipped(measured, 120)}`,
  ])
  return bulletList(items, 'reasons small')
}

/** Returns the time of the first phase in `names` that the fault reached, or a dash if it reached none of them. */
function phaseTime({ summary }: FaultView, ...names: readonly FaultPhase[]): string {
  const timeNs = names.map((name) => summary.phases[name]).find((time) => time !== undefined)
  return timeNs === undefined ? '–' : seconds(timeNs)
}

function detail(json: RunRecord['faults'][number]['detail']): Content {
  if (json === null || (typeof json === 'object' && Object.keys(json).length === 0)) return '–'
  if (typeof json !== 'object') return clipped(String(json), 300)
  return details('what was measured', html`<pre>${clipped(JSON.stringify(json, null, 1), DETAIL_LENGTH)}</pre>`)
}
