/** Reads the stack traces of Node, whether an error ended the process or was logged. */

import { fixedWords } from './fixed-words.ts'
import { levelOf } from './level.ts'
import { type CrashReader, fileName, findLine, LINES_BEFORE, type Lines, linesWhile, withoutLibrary } from './report.ts'

/** A word such as `new` may stand before the function. */
const FRAME = /^\s+at (?:[a-z]+ (?!\())?(?:(.+?) \(([^()]*)\)|(\S+:\d+:\d+))(?: \{|,)?$/
const ERROR = /(?:^|\s)((?:[A-Z]\w*)?(?:Error|Exception))(?: \[(\w+)\])?(?:: (.*)|$)/
/** Matches an error class of any name, except `Trace`, under which `console.trace` prints a stack that is no error. */
const OWN_CLASS = /(?:^|\s)(?!Trace\b)([A-Z][a-z]\w*)(?: \[(\w+)\])?(?:: (.*)|$)/
const SCRIPT = /\.[cm]?[jt]sx?:\d|node:|\[eval\]/
/** Node prints the properties of an error below its stack, and among them its cause. */
const DETAIL = /^\s+(?:\[cause\]:|cause:|code:|(?:[A-Z]\w*)?Error:) (.*)/
const MISTAKES = /^(Type|Range|Reference|Assertion)Error$/
/** `fetch` reports a lost connection as a TypeError. */
const OF_FETCH = /^(fetch failed|terminated)$/

export const node: CrashReader = {
  opening: /^\s+at \S.*(?: \(|:\d+$)|^\s+at \S+:\d+ \{$/,
  read(lines) {
    if (!FRAME.test(lines(0) as string)) return undefined
    const { from, said } = headOf(lines)
    const [, type, code = '', message = ''] = said ?? []
    if (type === undefined) return undefined
    const stack = linesWhile(lines, 0, (line) => FRAME.test(line), {
      test: (line) => ERROR.test(line) || DETAIL.test(line),
    })
    const frames = stack.own.map(nameOf)
    const hasProperties = stack.own.at(-1)?.endsWith('{') === true
    const { own, to } = hasProperties
      ? linesWhile(lines, stack.to + 1, (line) => /^\s/.test(line), /^\}/)
      : { ...stack, own: [] }
    const isMistake = MISTAKES.test(type) && !OF_FETCH.test(message)
    const details = own.flatMap((line) => DETAIL.exec(line)?.[1] ?? [])
    return {
      error: type === 'Error' ? fixedWords(message.split(': ')[0] as string) : type,
      frames: withoutLibrary(frames, /\bnode:|<anonymous>$/),
      reason: isMistake ? undefined : [type, code, message, ...details].join(': '),
      isHandled: !isMistake && isBelowError(lines(from) as string, lines(from - 1) ?? ''),
      from,
      to,
    }
  },
}

/**
 * Finds the line above the stack on which the error begins. A class whose name does not end in Error or Exception is recognised only on the line
 * directly above, because further up its name may be just a word of a longer message.
 */
function headOf(lines: Lines): { readonly from: number; readonly said: RegExpExecArray | null } {
  const from = findLine(lines, new RegExp(`${ERROR.source}|^\\s+at `), -1, -LINES_BEFORE) ?? -1
  const said = ERROR.exec(lines(from) ?? '')
  if (said !== null || !SCRIPT.test(lines(0) as string) || FRAME.test(lines(-1) ?? '')) return { from, said }
  return { from: -1, said: OWN_CLASS.exec(lines(-1) ?? '') }
}

/** An error that ends the process has no level, and neither has the line above it. A line of JSON is unpacked with its level first. */
function isBelowError(head: string, above: string): boolean {
  return (levelOf(head) ?? (/^[A-Z]+$/.test(above) ? levelOf(above) : undefined))?.level === 'lower'
}

function nameOf(frame: string): string {
  const [, name, inside, alone] = FRAME.exec(frame) ?? []
  const place = (inside ?? alone ?? '').replace(/:\d+:\d+$/, '')
  const file = place.startsWith('node:') ? place : fileName(place)
  return name === undefined || name.endsWith('<anonymous>') ? file : `${name} of ${file}`
}

export const nodeItself: CrashReader = {
  opening: /^FATAL ERROR: .*out of memory/,
  read: () => ({ error: 'heap out of memory', frames: [], from: 0, to: 0 }),
}
