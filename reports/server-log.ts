/** Picks the line of a server's log that explains why the server stopped, so that a summary need not quote a stack trace. */
import type { RunRecord } from '../harness/core/results/record.ts'
import { clipped } from './visible.ts'

/** The lines that most likely say why a server stopped, with the best guess first. */
const TELLING = [/\bpanic[:"]|\bfatal\b|corrupt/i, /\berror\b|exception/i, /./]
/** This matches the message of the error NODE_DIED, which ends with the last lines of the node's log. */
const DEATH = /(node (\S+) ended with exit code \d+ while recovering)((?:\n {2}.*)+)/
const LONGEST_LINE = 500

export function tellingLine(lines: readonly string[]): string | undefined {
  return TELLING.map((pattern) => lines.findLast((line) => pattern.test(line)))
    .find(Boolean)
    ?.trim()
}

/** Leaves one line of the log that a reason quotes, or none if the report quotes that log among the nodes that stayed down. */
export function withoutLogTail(reason: string, { disks }: RunRecord): string {
  return reason.replace(DEATH, (_, death: string, node: string, tail: string) => {
    const line = disks?.down.some((down) => down.node === node) ? undefined : tellingLine(tail.split('\n  '))
    return line ? `${death}, and its log says: ${clipped(line, LONGEST_LINE)}` : death
  })
}
