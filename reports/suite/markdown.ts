/** Keeps the text of a system under test from acting as Markdown. */
import { LONGEST_ROW } from '../labelled-rows.ts'
import { clipped, visible } from '../visible.ts'

/** A cause ends with its remedy, so this leaves room for a whole row of a report and the sentences around it. */
const TEXT_LENGTH = 2 * LONGEST_ROW

/** Escapes text so that Markdown shows it literally in a heading, a list or a table cell. */
export function plain(text: string): string {
  return visible(clipped(text, TEXT_LENGTH))
    .replace(/[\\`*_[\]<>|&~#$@]|:(?=\/\/)|(?<=www)\./g, '\\$&')
    .replace(/\n\s*/g, '<br>')
}

/** Formats text as an indented code block, because the text itself could close a fenced block. */
export function verbatim(text: string): string {
  return text === '' ? '' : visible(text).replace(/^/gm, '    ')
}
