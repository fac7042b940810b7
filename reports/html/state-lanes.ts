/** Draws the lanes above a witness that show the register's value over time, and how many nodes held its log entry. */

import type { RegisterValue } from '../../harness/core/history/register-values.ts'
import type { Contradiction } from '../diagnosis/contradiction.ts'
import type { EntryCopies } from '../diagnosis/entry-copies.ts'
import { value } from '../format.ts'
import { px } from './axis.ts'
import { LANES_END } from './lane-labels.ts'
import { html, joined, type Markup } from './markup.ts'
import { rect, svgText } from './svg.ts'
import type { TimeScale } from './time-scale.ts'

export const STATE_LANE = 28
const BAR = 20
/** The estimated width of a bold character, in pixels. */
const CHARACTER = 7.6

/**
 * The bar of the new value extends to the end of the picture, so that it lies above the operation that contradicts it.
 */
export function valueLane({ newer, newerValue, oldValue, held }: Contradiction, scale: TimeScale, top: number): Markup {
  const changed = scale.x(newer.endNs ?? newer.startNs)
  const labels = valueLabels(newerValue)
  return html`<text class="strong-lane" x="2" y="${top + 15}">value</text>
${held.fromNs <= held.toNs && span(scale.x(held.fromNs), scale.x(held.toNs), top, 'value-old', valueLabels(oldValue))}
${span(changed, LANES_END, top, 'value-new', [`${labels[0]}: later operations must see this or a newer value`, ...labels])}`
}

export function copiesLane({ index, of, counts }: EntryCopies, scale: TimeScale, top: number): Markup {
  const spans = counts.map(({ timeNs, nodes }, i) => {
    const [from, to] = [scale.x(timeNs), scale.x(counts[i + 1]?.timeNs ?? Number.MAX_SAFE_INTEGER)]
    const labels = [`on ${nodes} of ${of} nodes`, `${nodes} of ${of}`, `${nodes}`]
    return to - from >= 2 && span(from, to - 1, top, nodes === 0 ? 'value-lost' : 'value-old', labels)
  })
  return html`<text class="strong-lane" x="2" y="${top + 15}">entry ${index}</text>${spans}`
}

function valueLabels(shown: RegisterValue): readonly string[] {
  const short = shown.value === null ? 'no value' : value(shown.value, 30)
  return shown.revision === undefined ? [short] : [`${short} (revision ${shown.revision})`, short]
}

/** Draws a bar, labelled with the first of `labels` that fits into it. */
function span(from: number, to: number, top: number, kind: string, labels: readonly string[]): Markup {
  const width = Math.max(2, to - from)
  const text = labels.find(({ length }) => length * CHARACTER <= width - 8)
  return joined(
    rect(kind, { x: px(from), y: top, width: px(width), height: BAR }),
    text !== undefined && svgText(`${kind}-text`, { x: px(from + 5), y: top + 14 }, text),
  )
}
