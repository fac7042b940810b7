/** Describes in a sentence what the Raft logs of real nodes show about one write. */
import type { FinalLogs, WriteInLogs } from '../../harness/core/results/final-logs.ts'
import { listed } from '../format.ts'

export function loggedWriteSentence(
  { write, entry, place, keptBy, overwrittenBy }: WriteInLogs,
  { logs }: FinalLogs,
): string {
  if (entry === undefined) {
    const isWhole = logs.every(({ problem }) => problem === undefined)
    return isWhole
      ? `No server has the write (${write}) in its copy of the replicated log.`
      : `Ordeal could read only parts of the servers’ replicated log, and did not find the write (${write}) there.`
  }
  const holders = listed(keptBy) || 'no node'
  const overwritten = overwrittenBy.length === 0 ? '' : `${listed(overwrittenBy)} overwrote it, and `
  const where = place === undefined ? '' : ` of term ${entry.term} (${place.node}, ${place.file}:${place.offset})`
  if (keptBy.length === logs.length)
    return `By the end, the write ${write} was replicated to every node, as log entry ${entry.index}${where}.`
  return `The write ${write} is log entry ${entry.index}${where}; ${overwritten}${holders} had it at the end.`
}
