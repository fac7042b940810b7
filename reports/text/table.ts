/** The text table and the Markdown table that reports and commands share. Callers escape the cells. */

type Rows = readonly (readonly string[])[]

/** Pads each cell to the width of its column. A column is aligned to the left unless `isRightAligned` selects it. */
export function padded(rows: Rows, isRightAligned: (column: number) => boolean = () => false): Rows {
  const columns = Math.max(0, ...rows.map((row) => row.length))
  const widths = Array.from({ length: columns }, (_, i) => Math.max(...rows.map((row) => row[i]?.length ?? 0)))
  return rows.map((row) =>
    row.map((cell, i) => (isRightAligned(i) ? cell.padStart(widths[i] ?? 0) : cell.padEnd(widths[i] ?? 0))),
  )
}

/** Returns one line for each row, with two spaces between the columns and none at the end. */
export function tableLines(rows: Rows, isRightAligned?: (column: number) => boolean): readonly string[] {
  return padded(rows, isRightAligned).map((cells) => cells.join('  ').trimEnd())
}

/** Pads each column to its widest cell, and indents each row by two spaces. */
export function table(rows: Rows): string {
  return tableLines(rows)
    .map((line) => (line === '' ? '\n' : `  ${line}\n`))
    .join('')
}

export function markdownTableLines(head: readonly string[], rows: Rows): readonly string[] {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`)
}
