/** Builds the section that lists the kinds of line that `--nemesis log-points` learned, and what it did at each. */
import type { Provocation } from '../../harness/core/plan/aimed.ts'
import type { TriedLine } from '../../harness/core/results/log-points.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { count } from '../format.ts'
import { isMissed, sweepSummary } from '../log-points.ts'
import { clipped } from '../visible.ts'
import { card, details, note, scrollable, tag } from './blocks.ts'
import { type Content, html, ownLines } from './markup.ts'
import { type Column, table } from './table.ts'

const CAUSES: { readonly [cause in Provocation]: string } = {
  load: 'the load',
  restart: 'a restart',
  election: 'an election',
  transfer: 'a leadership transfer',
  members: 'a change of members',
  return: "a node's absence",
}

const OF_LINE: readonly Column<TriedLine>[] = [
  { head: 'Kind of line', isRowHeader: true, cell: ({ name }) => html`<code>${clipped(name, 200)}</code>` },
  { head: 'Comes with', cell: ({ cause }) => CAUSES[cause] },
]
const MISSES: Column<TriedLine> = { head: 'Misses', isNumber: true, cell: ({ misses }) => count(misses) }

const POWER_COLUMNS: readonly Column<TriedLine>[] = [
  ...OF_LINE,
  { head: 'Power losses', isNumber: true, cell: (line) => hitsCell(line.kills, line) },
  MISSES,
]

const COLUMNS: readonly Column<TriedLine>[] = [
  ...OF_LINE,
  { head: 'Holds', isNumber: true, cell: (line) => hitsCell(line.holds, line) },
  {
    head: 'Another led',
    title: 'The holds after which a node was seen to lead that was neither held nor known to lead before',
    isNumber: true,
    cell: ({ leaderChanges }) => count(leaderChanges),
  },
  { head: 'Kills', isNumber: true, cell: ({ kills }) => count(kills) },
  MISSES,
]

export function logPointSection({ logPoints }: RunRecord): Content {
  if (logPoints === undefined || logPoints.kinds.length === 0) return undefined
  const { kinds, cutsPower } = logPoints
  const body = ownLines(
    html`<p>Ordeal ${cutsPower ? 'cut the power' : 'held a thread'} ${sweepSummary(logPoints)}.</p>`,
    details('Each kind of line, the rarest first', [
      scrollable('Table of the kinds of line', table(cutsPower ? POWER_COLUMNS : COLUMNS, kinds)),
      note(
        'In a miss, the line did not come when ordeal provoked it, its fault was not confirmed, or another fault hit the same node.',
      ),
    ]),
  )
  return card('log-points', 'Log lines', body)
}

function hitsCell(hits: number, line: TriedLine): Content {
  return hits > 0 ? count(hits) : tag('unknown', isMissed(line) ? 'missed' : 'not tried')
}
