import { type Confirmed, confirmationRows } from '../confirmation-sentences.ts'
import { clipped } from '../visible.ts'
import { bulletList } from './blocks.ts'
import { type Content, html } from './markup.ts'

/** Lists the results of the recheck and the re-runs, which corroborate an invalid verdict. */
export function confirmationList(record: Confirmed): Content {
  const rows = confirmationRows(record)
  if (rows.length === 0) return undefined
  const items = rows.map(([label, text]) => html`<b>${label}</b>: ${clipped(text, 400)}`)
  return bulletList(items, 'reasons')
}
