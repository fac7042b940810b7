/** Renders the result of shrinking a case for a terminal. */
import type { Case } from '../../harness/core/case.ts'
import { counted } from '../format.ts'

/** Describes the size of a case, such as '3 nodes, 2 clients, 5 operations, 1 fault, 4.2 s'. */
export function sizeText({ nodes, clients, operations, faults, timeNs }: Case): string {
  return [
    counted(nodes, 'node'),
    counted(clients.length, 'client'),
    counted(operations.length, 'operation'),
    counted(faults.length, 'fault'),
    `${(timeNs / 1e9).toFixed(1)} s`,
  ].join(', ')
}

/** `seconds` is the time that shrinking took. */
export function shrinkText(
  before: Case,
  { smallest, tries, kept }: { readonly smallest: Case; readonly tries: number; readonly kept: number },
  seconds: number,
): string {
  return [
    `from ${sizeText(before)}`,
    `to   ${sizeText(smallest)}`,
    `in ${seconds.toFixed(1)} s: ${counted(tries, 'try', 'tries')}, ${kept} of them kept`,
  ].join('\n')
}
