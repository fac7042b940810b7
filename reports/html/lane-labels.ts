/**
 * Labels the bars of a witness with a number and, if there is room, with the operation. Text cannot be measured without
 * a browser, so the labels use a monospaced font and their characters are counted.
 */

import { seconds } from '../format.ts'
import { callerText, type OperationView, operationLabel } from '../operation-view.ts'
import { clipped } from '../visible.ts'
import { px } from './axis.ts'
import { type Content, html } from './markup.ts'
import { svgText, type TextPlace, withTooltip } from './svg.ts'
import type { TimeScale } from './time-scale.ts'
import type { Lane } from './witness-window.ts'

export const LANES_START = 118
export const LANES_END = 1088
/** The width of one character of the lanes' font, in pixels. */
export const CHARACTER = 7
const BADGE = 18
/** A label is left out if there is room for fewer characters than this. */
const LEAST_CHARACTERS = 6

/** Each number stands at the start of its bar, and is shifted right only if it would cover the previous number. */
export function witnessLabels(
  { witness }: Lane,
  scale: TimeScale,
  top: number,
  fits?: (operation: OperationView) => boolean,
): Content {
  let free = LANES_START
  const badges = witness.map(({ operation }) => {
    const x = Math.max(free, Math.min(scale.x(operation.startNs), LANES_END - BADGE))
    free = x + BADGE
    return x
  })
  let usedTo = LANES_START
  return witness.map(({ operation, number }, i) => {
    const x = badges[i] as number
    const label = operationLabel(operation)
    const place = placed(label, x, usedTo, badges[i + 1] ?? LANES_END)
    usedTo = place?.side === 'right' ? x + BADGE + place.text.length * CHARACTER : x + BADGE
    const textPlace: TextPlace =
      place?.side === 'right' ? { x: px(x + BADGE + 2), y: top + 17 } : { anchor: 'end', x: px(x - 4), y: top + 17 }
    return withTooltip(
      operationTitle(operation),
      html`<circle class="dot${fits?.(operation) && ' ok'}" cx="${px(x + 8)}" cy="${top + 13}" r="8"/>`,
      svgText('dot-text', { x: px(x + 8), y: top + 17 }, number),
      place !== undefined && svgText('mono', textPlace, place.text),
    )
  })
}

/**
 * Places a label right of its number if it fits there, and otherwise on the left. If it fits on neither side, it is
 * truncated on the side with more room.
 */
function placed(label: string, x: number, leftEnd: number, rightEnd: number) {
  const right = Math.floor((rightEnd - x - BADGE - 4) / CHARACTER)
  const left = Math.floor((x - leftEnd - 10) / CHARACTER)
  if (label.length <= right) return { side: 'right', text: label } as const
  if (label.length <= left) return { side: 'left', text: label } as const
  if (Math.max(left, right) < LEAST_CHARACTERS) return undefined
  return { side: right >= left ? 'right' : 'left', text: clipped(label, Math.max(left, right)) } as const
}

/** Returns the tooltip of an operation, with its process, node, key, times and error. */
export function operationTitle(operation: OperationView): string {
  const { key, startNs, endNs, error } = operation
  const where = `${callerText(operation)}${key === undefined ? '' : `, key ${key}`}`
  const time = `${seconds(startNs, 6)} to ${endNs === undefined ? 'the end of the history' : seconds(endNs, 6)}`
  return `${operationLabel(operation)}\n${where}\n${time}${error === undefined ? '' : `\n${clipped(error, 200)}`}`
}
