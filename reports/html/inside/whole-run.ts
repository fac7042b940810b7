/** Draws the roles and terms of all nodes over the whole run, together with the faults. */

import type { History } from '../../../harness/core/history/history.ts'
import type { InsideNode } from '../../../harness/core/results/inside-record.ts'
import type { FaultView } from '../../fault-view.ts'
import { counted, seconds } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { px } from '../axis.ts'
import { framed, frameOf, PLOT_END, PLOT_START, phasesOf } from '../chart-frame.ts'
import type { BandColour } from '../lanes.ts'
import type { Markup } from '../markup.ts'
import { path, rect, svgText } from '../svg.ts'
import { roleBars } from './role-bars.ts'

const LANE = 17

/** `enlarged` is the time range that the detailed picture of the violation shows. A frame marks it in this chart. */
export function wholeRun(
  nodes: readonly InsideNode[],
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
  enlarged?: { readonly fromNs: number; readonly violationNs: number },
): Markup {
  const endNs = Math.max(1, enlarged?.violationNs ?? 0, ...nodes.map(({ spans }) => spans.at(-1)?.toNs ?? 0))
  const frame = frameOf(faults, endNs, nodes.length * LANE + 6)
  const lanes = nodes.map(({ node, spans }, i) => {
    const top = frame.top + 3 + i * LANE
    return [
      svgText('faint', { anchor: 'end', x: PLOT_START - 6, y: top + 11 }, clipped(node, 10)),
      roleBars(spans, { x: frame.x, fromNs: 0, toNs: endNs, top: top + 1, height: LANE - 4, labelled: 'leaders' }),
    ]
  })
  const label = `Roles and terms over the whole run: ${counted(nodes.length, 'node')} over ${seconds(endNs, 1)}.`
  if (enlarged === undefined) return framed(frame, faults, phasesOf(history), colour, label, lanes)
  const { fromNs, violationNs } = enlarged
  const [left, right] = [frame.x(fromNs), frame.x(violationNs)]
  const x = px(Math.max(PLOT_START, left - 2))
  const width = px(Math.min(Math.max(4, right - left) + 4, PLOT_END - left + 2))
  const mark = [
    rect('window', { x, y: frame.top, width, height: frame.plotHeight }),
    path('caught', `M${px(right)} ${frame.top - 4}V${frame.bottom}`),
  ]
  const marked = `${label} A frame marks the time from ${seconds(fromNs)} to the violation at ${seconds(violationNs)}.`
  return framed(frame, faults, phasesOf(history), colour, marked, [lanes, mark])
}
