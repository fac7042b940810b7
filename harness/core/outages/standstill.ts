/** Formats the faults and times that a finding of a standstill mentions. */
import { listed } from '../listed.ts'
import { plainFault } from '../plain-words.ts'

/** Names a fault, as in "the fault 'kill' on n1 at 71.3 s". */
export function faultText(type: string, nodes: readonly string[], timeNs: number): string {
  return `the fault '${plainFault(type)}'${nodes.length === 0 ? '' : ` on ${listed(nodes)}`} at ${timeText(timeNs)}`
}

export function timeText(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(1)} s`
}
