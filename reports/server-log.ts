/** Picks the line of a server's log that explains why the server stopped, so that a summary need not quote a stack trace. */
import { clipped } from './visible.ts'

/** The lines that most likely say why a server stopped, with the best guess first. */
const TELLING = [/\bpanic[:"]|\bfatal\b|corrupt/i, /\berror\b|exception/i]
/** Go prints the stacks of all goroutines after a panic, so the last lines of such a log say nothing about the cause. */
const GO_FRAME = /\.go:\d+ \+0x/
/** This matches the message of the error NODE_DIED, which ends with the last lines of the node's log. */
const DEATH = /(node \S+ ended with exit code \d+ while recovering)((?:\n {2}.*)+)/
const LONGEST_LINE = 500

export function tellingLine(lines: readonly string[]): string | undefined {
  const patterns = lines.some((line) => GO_FRAME.test(line)) ? TELLING : [...TELLING, /./]
  return patterns
    .map((pattern) => lines.findLast((line) => pattern.test(line)))
    .find(Boolean)
    ?.trim()
}

/** If the reason for a verdict quotes the log of a dead server, this keeps only the line that says why the server died. */
export function withoutLogTail(reason: string): string {
  return reason.replace(DEATH, (_, death: string, tail: string) => {
    const line = tellingLine(tail.split('\n  '))
    return line === undefined ? death : `${death}, and its log says: ${clipped(line, LONGEST_LINE)}`
  })
}
