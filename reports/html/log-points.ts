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

const COLUMNS: readonly Column<TriedLine>[] = [
  { head: 'Kind of line', isRowHeader: true, cell: ({ name }) => html`<code>${clipped(name, 200)}</code>` },
  { head: 'Comes with', cell: ({ cause }) => CAUSES[cause] },
  { head: 'Holds', isNumber: true, cell: holdsCell },
  {
    head: 'Another led',
    title: 'The holds after which a node was seen to lead that was neither held nor known to lead before',
    isNumber: true,
    cell: ({ leaderChanges }) => count(leaderChanges),
  },
  { head: 'Kills', isNumber: true, cell: ({ kills }) => count(kills) },
  { head: 'Misses', isNumber: true, cell: ({ misses }) => count(misses) },
]

export function logPointSection({ logPoints }: RunRecord): Content {
  if (logPoints === undefined || logPoints.kinds.length === 0) return undefined
  const body = ownLines(
    html`<p>Ordeal held a thread ${sweepSummary(logPoints)}.</p>`,
    details('Each kind of line, the rarest first', [
      scrollable('Table of the kinds of line', table(COLUMNS, logPoints.kinds)),
      note(
        'In a miss, the line did not come when ordeal provoked it, its fault was not confirmed, or another fault hit the same node.',
      ),
    ]),
  )
  return card('log-points', 'Log lines', body)
}

function holdsCell(line: TriedLine): Content {
  return line.holds > 0 ? count(line.holds) : tag('unknown', isMissed(line) ? 'missed' : 'not tried')
}
