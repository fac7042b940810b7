/** Turns stored results into the words and numbers of a figure. */
import { rounded, sum } from '../../bench/numbers.ts'

/** Formats a number with at most this many decimals, and with spaces between thousands. */
export const n = (value, decimals = 0) => rounded(value, decimals).toLocaleString('en-US').replaceAll(',', ' ')
export const values = (results, field) => results.map((result) => result[field])
export const total = (results, field) => n(sum(values(results, field)))
export const most = (results, field, decimals) => n(Math.max(...values(results, field)), decimals)
export const count = (results, isCounted) => `${results.filter(isCounted).length} of ${results.length}`
export const valid = (results) => `valid in ${count(results, ({ verdict }) => verdict === 'valid')} runs`
export const named = (rows, name) => rows.find((row) => row.name === name)
export const cost = ({ seconds, megabytes }) => `${n(seconds, 1)} s, ${n(megabytes)} MB`

export function span(numbers, decimals) {
  const [low, high] = [n(Math.min(...numbers), decimals), n(Math.max(...numbers), decimals)]
  return low === high ? low : `${low} to ${high}`
}
