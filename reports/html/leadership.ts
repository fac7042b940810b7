/** Builds the section "Who led" for the workload `leadership`, with one lane for each node below the faults. */

import type { History } from '../../harness/core/history/history.ts'
import type { Period } from '../../harness/core/outages/outage.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { periodsOf, tenuresOf } from '../../harness/core/tenures.ts'
import type { FaultView } from '../fault-view.ts'
import { count, seconds } from '../format.ts'
import { leadershipRows } from '../leadership-sentences.ts'
import { clipped } from '../visible.ts'
import { px } from './axis.ts'
import { card, factList } from './blocks.ts'
import { framed, frameOf, phasesOf } from './chart-frame.ts'
import type { BandColour } from './lanes.ts'
import { type Content, html, type Markup, NEWLINE } from './markup.ts'
import { rect, svgText, withTooltip } from './svg.ts'

const LANE = 24
const CHARACTER = 8
const MOST_BARS = 1_000

export function leadershipSection(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
): Content {
  const rows = leadershipRows(record)
  if (rows.length === 0) return undefined
  const allowed = record.results.flatMap((result) => result.allowed ?? [])
  const facts = [...rows, ...allowed.map(({ sentence }) => ({ label: 'allowed', text: clipped(sentence, 400) }))]
  const list = factList(facts.map(({ label, text }) => [label, text]))
  return card('leadership', 'Who led', [NEWLINE, list, picture(record, history, faults, colour)])
}

function picture(
  { durationNs, ownFamilies }: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
): Markup {
  const tenures = tenuresOf(history, ownFamilies)
  const { overlaps, gaps } = periodsOf(tenures, durationNs)
  const lanes = [...history.columns.nodes.toSorted(), 'two leaders', 'no leader']
  const frame = frameOf(faults, durationNs, lanes.length * LANE)
  const top = (lane: string) => frame.top + lanes.indexOf(lane) * LANE
  const bar = (lane: string, kind: string, { fromNs, toNs }: Period, token = '') => {
    const x = frame.x(fromNs)
    const width = Math.max(1, frame.x(toNs) - x - 1)
    const label =
      token !== '' &&
      token.length * CHARACTER + 6 < width &&
      svgText('value-new-text', { x: px(x + 4), y: top(lane) + 16 }, token)
    return withTooltip(
      `${lane}${token && `, token ${token}`}: ${seconds(fromNs)} to ${seconds(toNs)}`,
      rect(kind, { x: px(x), y: top(lane) + 3, width: px(width), height: 18 }),
      label,
    )
  }
  const plot = [
    lanes.map((lane) => html`<text x="2" y="${top(lane) + 16}">${clipped(lane, 16)}</text>`),
    tenures
      .slice(0, MOST_BARS)
      .map(({ node, token, first, last }) =>
        bar(node, 'ok', { fromNs: first.completedNs, toNs: last.completedNs }, String(token)),
      ),
    overlaps.slice(0, MOST_BARS).map((period) => bar('two leaders', 'found', period)),
    // The short gap between the last answers and the end of the run is not a time without a leader, so it is not drawn.
    gaps
      .filter(({ fromNs }) => frame.x(durationNs) - frame.x(fromNs) > 1)
      .slice(0, MOST_BARS)
      .map((period) => bar('no leader', 'fail', period)),
  ]
  const chart = framed(frame, faults, phasesOf(history), colour, 'Leaders over time: one lane for each node', plot)
  const limit = tenures.length > MOST_BARS && ` Only the first ${count(MOST_BARS)} are drawn.`
  return html`<figure class="after">${chart}
<figcaption>A bar shows when a node answered that it led, and with which token: the number that the election gave it.${limit}</figcaption></figure>`
}
