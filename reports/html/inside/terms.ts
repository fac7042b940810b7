/** Draws the terms and roles that the nodes of a user's store reported. */
import type { History } from '../../../harness/core/history/history.ts'
import type { Terms } from '../../../harness/core/raft/terms.ts'
import type { FaultView } from '../../fault-view.ts'
import { seconds } from '../../format.ts'
import { clipped } from '../../visible.ts'
import { card, note } from '../blocks.ts'
import type { BandColour } from '../lanes.ts'
import { html, type Markup } from '../markup.ts'
import { wholeRun } from './whole-run.ts'

/** A longer run shows only its leaders. */
const MOST_BARS = 3_000

export function termSection(
  { spans, untilNs }: Terms,
  history: History,
  faults: readonly FaultView[] = [],
  colour: BandColour = () => 0,
): Markup {
  const led = spans.filter(({ role, answers }) => role === 'leader' && answers > 1)
  const bars = (spans.length > MOST_BARS ? led : spans).map((span) => ({ ...span, paused: false }))
  const nodes = [...Map.groupBy(bars, ({ node }) => node)].map(([node, own]) => ({ node, spans: own }))
  nodes.sort((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }))
  const leaders = [...new Set(led.map(({ node, term }) => `${term} (${node})`))].join(', ')
  return card('terms', 'The terms that the nodes reported', [
    html`<figure>${wholeRun(nodes, history, faults, colour)}</figure>`,
    note('Colours are terms. A thick bar is a leader, a dashed one a candidate, and a thin one any other role.'),
    led.length > 0 && html`<p>These terms were led, in order of time: ${clipped(leaders, 1_500)}.</p>`,
    untilNs !== undefined &&
      note(`A fault put synced data at risk at ${seconds(untilNs)}, so later terms are not judged.`),
  ])
}
