/**
 * Detects a truncated last line, as a crash or a full disk leaves it. Such a line has no newline, and is the beginning
 * of an operation but not a whole one. Any other last line is read normally.
 */
import type { Format } from './index.ts'
import { isCutOp } from './read-jepsen-log.ts'
import { DEPTH_MAX } from './text-cursor.ts'

/** Returns the offset at which a truncated last line begins, or undefined if there is none. */
export function tornLineIn(text: string, format: Format): number | undefined {
  const start = text.lastIndexOf('\n') + 1
  const last = text.slice(start)
  const isTorn = format === 'jsonl' ? isCutObject(last) : format === 'jepsen-log' && isCutOp(last, text.slice(0, start))
  return isTorn ? start : undefined
}

/** The endings that are tried to complete a truncated string, field name, keyword or number. */
const RESTS = ['', '"', '\\"', ...['0', '00', '000', '0000'].map((digits) => `${digits}"`)].flatMap((end) => [
  end,
  `${end}:0`,
])
const WORDS = ['null', 'true', 'false'].flatMap((word) => [...word].map((_, at) => word.slice(at)))

/** Returns true if the text is a truncated JSON object, which means that some added text would complete it. */
export function isCutObject(text: string): boolean {
  if (text.endsWith('\0')) return true // After a power failure, a file's unwritten end may read as zero bytes.
  const start = text.trimStart()
  if (!start.startsWith('{') || isJson(start)) return false
  const open: string[] = []
  for (const [letter] of start.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*(?:"|\\?$)/gs, '').matchAll(/[[\]{}]/g)) {
    if (letter === '{' || letter === '[') open.push(letter === '{' ? '}' : ']')
    else if (open.pop() !== letter) return false
  }
  if (open.length > DEPTH_MAX) return false
  const closing = open.reverse().join('')
  return closing !== '' && [...RESTS, ...WORDS, '0', '"":0'].some((rest) => isJson(start + rest + closing))
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
