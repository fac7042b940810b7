/** Prepares text from the system under test for reports, by escaping control characters and limiting its length. */
import { visible } from '../harness/core/visible.ts'

export { visible }

/** Like `visible`, but also escapes tabs and newlines, so that the text stays on one line. */
export function visibleLine(text: string): string {
  return visible(text).replaceAll('\t', '\\t').replaceAll('\n', '\\n')
}

/**
 * Cuts text to at most `length` characters, and ends it with an ellipsis if anything was cut. It never splits a
 * surrogate pair.
 */
export function clipped(text: string, length: number): string {
  if (text.length <= length) return text
  const end = Math.max(0, length - 1)
  const last = text.charCodeAt(end - 1)
  return `${text.slice(0, last >= 0xd800 && last <= 0xdbff ? end - 1 : end)}…`
}
