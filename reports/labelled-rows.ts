/** Fits labelled rows of text into a limited number of lines. */
import { wrapped } from './format.ts'
import { clipped, visibleLine } from './visible.ts'

/** Only a huge value from the system under test makes a row this long. */
export const LONGEST_ROW = 2_000

/** A row is never shortened, because it often ends with its remedy. An optional row may be dropped. */
export type Row = {
  readonly label: string
  readonly text: string
  readonly isOptional?: boolean
  /** A valid result leaves this row to `--verbose` and the page. Never set it on a warning, or on a limit of what was tested. */
  readonly isDetail?: boolean
  /** A command is never wrapped or reworded, so that it can be copied. */
  readonly isCommand?: boolean
}

/** Drops optional rows, the longest first, while the rows need more than `height` lines. */
export function fitRows(
  rows: readonly Row[],
  width: number,
  height: number,
): readonly { readonly label: string; readonly lines: readonly string[] }[] {
  const fitted = rows.map((row) => {
    const text = clipped(visibleLine(row.text), LONGEST_ROW)
    return { ...row, lines: row.isCommand ? [text] : wrapped(text, width) }
  })
  const optional = fitted.filter(({ isOptional }) => isOptional).sort((a, b) => b.lines.length - a.lines.length)
  for (const row of optional)
    if (fitted.flatMap(({ lines }) => lines).length > height) fitted.splice(fitted.indexOf(row), 1)
  return fitted
}
