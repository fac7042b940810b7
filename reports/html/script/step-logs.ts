/** Shows what the nodes logged during each step of a script, between the faults of that step. */
import { type FaultPhase, type Grudge, SCRIPT_TARGET } from '../../../harness/core/faults/fault.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type FaultOp, isFaultOp } from '../../../harness/core/history/op.ts'
import { nodesOfScenario } from '../../../harness/core/node-names.ts'
import type { AttemptSpec } from '../../../harness/core/results/script-record.ts'
import { counted, listed, seconds } from '../../format.ts'
import type { StepLines } from '../../log-window.ts'
import { partitionText } from '../../suspects/partition.ts'
import { details, note, scrollable } from '../blocks.ts'
import { LOG_COLUMNS } from '../findings.ts'
import { type Content, html } from '../markup.ts'
import { table } from '../table.ts'

const PHASES_SHOWN: readonly FaultPhase[] = ['applied', 'impugned', 'healed']

export function stepLog(title: string, step: StepLines, plan: AttemptSpec, history: History, isOpen = false): Content {
  const { fromNs, toNs, lines, isWhole } = step
  const faults = [...history.ops()]
    .filter(isFaultOp)
    .filter(({ time, value }) => time > fromNs && time <= toNs && PHASES_SHOWN.includes(value.phase))
  const rows = [...lines, ...faults.map((op) => ({ timeNs: op.time, op }))]
    .sort((a, b) => a.timeNs - b.timeNs)
    .map((row) =>
      'op' in row
        ? html`<tr><td class="number">${(row.timeNs / 1e9).toFixed(3)}</td><td></td>\
<th scope="row">${faultText(row.op, nodesOfScenario(plan))}</th></tr>`
        : row,
    )
  const body = [
    rows.length > 0 && scrollable(title, table(LOG_COLUMNS, rows), 'flowing'),
    !isWhole && note('Some lines are left out. Each node’s server.log has them all.'),
  ]
  const until = toNs < Infinity ? `, until ${seconds(toNs)}` : ''
  return details(`${title} (${counted(lines.length, 'line')}${until})`, body, 'node-lines', isOpen)
}

/** A script's partition may touch every node, so only its grudge says who was cut off. */
function faultText({ f, value: { nodes, phase, target, detail } }: FaultOp, all: readonly string[]): string {
  if (phase === 'impugned') return `${f} of ${listed(nodes)} not confirmed`
  const grudge = (f === 'partition' && target === SCRIPT_TARGET && detail ? detail : {}) as Grudge
  const senders = Object.values(grudge).flat()
  if (senders.length === 0) return `${f} of ${listed(nodes)} ${phase}`
  const drops = (from: string, to: string) => grudge[to]?.includes(from) === true
  return partitionText({ nodes: [...new Set([...all, ...nodes, ...senders])].sort(), drops })
}
