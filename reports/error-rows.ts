/** Formats the errors of a run in a single line. */
import type { RunRecord } from '../harness/core/results/record.ts'
import { count, counted } from './format.ts'
import { clipped } from './visible.ts'

const ERRORS_SHOWN = 4
const MESSAGE_LENGTH = 60

/**
 * Returns a line such as '120 operations got UNAVAILABLE (failed), 3 got NO_ANSWER (outcome unknown)', or undefined if
 * the run had no errors.
 */
export function errorRow({ errors = [] }: RunRecord): string | undefined {
  if (errors.length === 0) return undefined
  const shown = errors.slice(0, ERRORS_SHOWN).map(({ code, type, count: times, example: { message } }, i) => {
    // If the client is a user's shell command, all its errors have the code CLIENT, so only their text says what happened.
    const text = code === 'CLIENT' && message !== '' ? `, such as: ${clipped(message, MESSAGE_LENGTH)}` : ''
    const outcome = type === 'info' ? 'outcome unknown' : 'failed'
    return `${i === 0 ? counted(times, 'operation') : count(times)} got ${code} (${outcome}${text})`
  })
  const more = errors.length - shown.length
  return `${shown.join(', ')}${more > 0 ? `, and ${counted(more, 'more kind')} of error` : ''}`
}

/** Returns the commonest message of the most frequent class. */
export function errorExample({ errors = [] }: RunRecord): string | undefined {
  const [first] = errors
  return first === undefined ? undefined : `for example ${first.example.f}: ${first.example.message}`
}
