/** Markdown helpers for the pages in docs/generated/. */

/** Returns a Markdown table. The caller must escape each cell with `plain` or `code`. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |\n`
  return [line(head), `${'|---'.repeat(head.length)}|\n`, ...rows.map(line)].join('')
}

/** Escapes the characters that a Markdown table or HTML would interpret. */
export function plain(text: string): string {
  return text
    .replaceAll('\n', ' ')
    .replace(/[|*\\]/g, '\\$&')
    .replaceAll('<', '&lt;')
}

/** Formats the text as inline code. Inside a table, a vertical bar must be escaped even in code. */
export function code(text: string): string {
  const fence = text.includes('`') ? '``' : '`'
  return `${fence}${text.replaceAll('|', '\\|')}${fence}`
}

export function codes(texts: readonly string[], none = ''): string {
  return texts.length === 0 ? none : texts.map(code).join(', ')
}
