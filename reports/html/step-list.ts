/** Builds the list that replaces a timeline on narrow screens. It shows operations and faults in order of time. */
import type { FaultView } from '../fault-view.ts'
import { seconds } from '../format.ts'
import { callerText, type OperationView, operationLabel } from '../operation-view.ts'
import { clipped } from '../visible.ts'
import { html, type Markup } from './markup.ts'

type Step = { readonly timeNs: number; readonly description: string }

export function stepList(steps: readonly Step[], faults: readonly FaultView[]): Markup {
  const ofFaults = faults.map(({ label, startNs = 0, endNs = 0 }) => ({
    timeNs: startNs,
    description: `Fault: ${label}, until ${seconds(endNs)}`,
  }))
  const all = [...steps, ...ofFaults].sort((a, b) => a.timeNs - b.timeNs)
  return html`<ol class="steps">${all.map(({ timeNs, description }) => html`<li><b>${seconds(timeNs)}</b> ${clipped(description, 300)}</li>`)}</ol>`
}

export function operationStep(operation: OperationView): Step {
  return { timeNs: operation.startNs, description: `${operationLabel(operation)} (${callerText(operation)})` }
}
