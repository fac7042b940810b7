/** Picks the line of a server's log that explains why the server stopped, so that a summary need not quote a stack trace. */
import { withFoldedFrames } from './stack-frames.ts'
import { clipped } from './visible.ts'

/** The lines that most likely say why a server stopped, with the best guess first. */
const TELLING = [/\bpanic[:"]|\bfatal\b|corrupt|\bSIG(ABRT|SEGV|BUS)\b/i, /\berror\b|exception/i]
/** Go prints the stacks of all goroutines after a panic, so the last lines of such a log say nothing about the cause. */
const GO_FRAME = /\.go:\d+ \+0x/
const LONGEST_LINE = 500

/** A report quotes at most this many lines of a server's log. */
export const LOG_LINES = { short: 3, full: 20 } as const

export function tellingLine(lines: readonly string[]): string | undefined {
  const patterns = lines.some((line) => GO_FRAME.test(line)) ? TELLING : [...TELLING, /./]
  return patterns
    .map((pattern) => lines.findLast((line) => pattern.test(line)))
    .find(Boolean)
    ?.trim()
}

/** Returns the last lines of a log. If the line that says why the server stopped comes earlier, it replaces the first of them. */
export function logExcerpt(lines: readonly string[], most: number): readonly string[] {
  const telling = tellingLine(lines)
  const last = withFoldedFrames(lines.map((text) => ({ text })))
    .slice(-most)
    .map(({ text }) => text)
  const isShown = telling === undefined || last.some((line) => line.trim() === telling)
  return (isShown ? last : [telling, '…', ...last.slice(1)]).map((line) => clipped(line, LONGEST_LINE))
}
