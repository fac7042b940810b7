/** Reads docs/generated/clusters.md, so that tests try what the manual really says. */
import { readFileSync } from 'node:fs'

const [heads, , , ...rows] = readFileSync(new URL('../../docs/generated/clusters.md', import.meta.url), 'utf8')
  .match(/^\|.*/gm)
  .map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim().replaceAll('`', '')),
  )

export const KINDS = heads.slice(1)

/** Each row has a command or a fault family, and then 'yes' or '–' for each kind of cluster. */
export const ROWS = rows

/** Returns the fault families for which the table says yes on this kind of cluster. */
export function familiesOn(kind) {
  return ROWS.flatMap(([head, ...cells]) =>
    !head.startsWith('ordeal ') && cells[KINDS.indexOf(kind)] === 'yes' ? head : [],
  )
}
