/** Draws the sent, acknowledged and handled messages of a test with `cluster()` against its faults. */
import { finalPhaseStart } from '../../checkers/stats.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { FaultView } from '../fault-view.ts'
import { count, counted } from '../format.ts'
import { type FirstTimes, messageFlows } from '../message-flow.ts'
import { clipped, visibleLine } from '../visible.ts'
import { note } from './blocks.ts'
import { countChart } from './count-chart.ts'
import type { BandColour } from './lanes.ts'
import { type Content, html } from './markup.ts'
import { stretchedFigure } from './outages.ts'
import { boxEntry, legend, lineEntry } from './svg.ts'

const MOST_TOPICS = 8

/** Returns a figure for each topic. The topic `first` leads, and then those that miss the most messages. */
export function messageFigures(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
  first: string | undefined,
): readonly Content[] {
  // A message is due only if it was sent before the final reads, which a test without `check()` never makes.
  const dueNs = history.columns.time[finalPhaseStart(history) ?? 0] ?? 0
  const flows = messageFlows(history).map((flow) => {
    const isMissing = (id: unknown) => !flow.handled.has(id) && (flow.sent.get(id) as number) < dueNs
    return { ...flow, marksNs: [...flow.acknowledged].flatMap(([id, timeNs]) => (isMissing(id) ? timeNs : [])) }
  })
  flows.sort((a, b) => Number(b.topic === first) - Number(a.topic === first) || b.marksNs.length - a.marksNs.length)
  const figures = flows.slice(0, MOST_TOPICS).map(({ topic, hasConsumer, sent, acknowledged, handled, marksNs }) => {
    const title = `Messages of ${clipped(visibleLine(topic), 60)}:`
    const arrived = hasConsumer ? 'handled' : 'found by a final read'
    const totals = [
      `${count(sent.size)} sent`,
      `${count(acknowledged.size)} acknowledged`,
      `${count(handled.size)} ${arrived}`,
    ] as const
    // A read does not tell when a message arrived, so its curve follows the sends.
    const drawn = hasConsumer ? handled : new Map([...sent].filter(([id]) => handled.has(id)))
    const curves = { 'ok reads': soFar(drawn), 'line acknowledged': soFar(acknowledged), 'line sent': soFar(sent) }
    const label = `${title} ${totals.join(', ')}.`
    const plot = countChart({ label, durationNs: record.durationNs, most: sent.size, curves, marksNs }, faults, colour)
    const key = legend([
      html`<span>${title}</span>`,
      [
        lineEntry('sent', totals[0]),
        lineEntry('acknowledged', totals[1]),
        boxEntry('ok reads', totals[2] + (hasConsumer ? '' : ', drawn at their sends')),
      ],
      marksNs.length > 0 && boxEntry('found', `${count(marksNs.length)} acknowledged here, but not ${arrived}`),
    ])
    return stretchedFigure(record, colour, plot, key)
  })
  const rest = flows.length - figures.length
  return rest === 0 ? figures : [...figures, note(`The charts leave out ${counted(rest, 'other topic')}.`)]
}

function soFar(times: FirstTimes): readonly (readonly [number, number])[] {
  return Array.from(times.values(), (timeNs, i) => [timeNs, i + 1])
}
