/** Shows the test of a service: a chart of its inputs and results against the faults, and a table of its steps. */
import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { TriedStep } from '../../harness/core/results/service.ts'
import { STEP_TITLES, type StepName } from '../../harness/core/service.ts'
import { backlogOf } from '../backlog.ts'
import type { FaultView } from '../fault-view.ts'
import { capitalized, count } from '../format.ts'
import type { RunLog } from '../log-window.ts'
import { conditionRows, untriedRows } from '../service-conditions.ts'
import { aloneOption, causesText, fixedSteps, furtherAdvice, lossWord, stepOutcome } from '../service-steps.ts'
import { clipped, visibleLine } from '../visible.ts'
import { px } from './axis.ts'
import { card, note, scrollable, tag } from './blocks.ts'
import { countChart } from './count-chart.ts'
import { inputStories } from './input-story.ts'
import type { BandColour } from './lanes.ts'
import { type Content, html } from './markup.ts'
import { stretchedFigure } from './outages.ts'
import { onScale, squeezedTime } from './squeezed-time.ts'
import { boxEntry, legend, rect, svgText } from './svg.ts'
import { type Column, table } from './table.ts'

export function serviceFigure(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
): Content {
  const backlog = backlogOf(history, 1)
  const { accepted: most = 0, waiting = 0 } = backlog.at(-1) ?? {}
  if (most === 0) return undefined
  const bounds = faults.flatMap(({ startNs = 0, endNs = 0 }) => [startNs, endNs])
  const scale = squeezedTime([...bounds, ...fixedSteps(record).map(({ beganNs = 0 }) => beganNs)], record.durationNs)
  const { shown, squeezed } = scale
  const durationNs = shown(record.durationNs)
  const percent = (placeNs: number) => `${px((100 * placeNs) / durationNs)}%`
  const lost = new Set<unknown>(
    record.app?.steps.flatMap((step) => step.lost.filter((id) => !step.halfDone?.includes(id))),
  )
  const marksNs = backlog.flatMap(({ input, timeNs }) => (lost.has(input) ? shown(timeNs) : []))
  const curves = {
    backlog: backlog.map((step) => [shown(step.timeNs), step.accepted] as const),
    ok: backlog.map((step) => [shown(step.timeNs), step.accepted - step.waiting] as const),
  }
  const label = `Inputs and results over time: ${count(most - waiting)} of ${count(most)} inputs had a result.`
  const plot = [
    squeezed.map(({ start, end }) =>
      rect('gap', { x: percent(start), y: 0, width: percent(end - start), height: '88%' }),
    ),
    countChart({ label, durationNs, most, curves, marksNs }, onScale(faults, scale), colour),
    fixedSteps(record).map(
      ({ beganNs, lost, mistake }, i) =>
        beganNs !== undefined &&
        svgText(mistake || lost.length > 0 ? 'damaging' : 'faint', { x: percent(shown(beganNs)), y: 14 }, i + 1),
    ),
  ]
  const key = legend([
    html`<span>Inputs so far:</span>`,
    [boxEntry('ok', 'a result was read'), boxEntry('backlog', 'none was read yet')],
    lost.size > 0 && boxEntry('found', `accepted here, and ${lossWord(record)}`),
    squeezed.length > 0 && boxEntry('gap', 'a long time, drawn shorter'),
    fixedSteps(record).length > 0 && html`<span>Numbers are steps.</span>`,
  ])
  return stretchedFigure(record, colour, plot, key, scale)
}

export function serviceLogs(log: RunLog | undefined): Content {
  return log?.tails?.map(({ node, lines }) => {
    const text = lines.map((line) => clipped(visibleLine(line.replaceAll('\t', '  ')), 400)).join('\n')
    return card(`log-${node}`, `The last lines of ${node}`, [
      note(html`The whole log is in <a href="nodes/${node}/server.log">nodes/${node}/server.log</a>.`),
      text === '' ? note('No line was found.') : scrollable(`Log of ${node}`, html`<pre>${text}</pre>`),
    ])
  })
}

export function serviceSteps(record: RunRecord, anomaly: string | undefined): Content {
  const steps = fixedSteps(record)
  const small = (content: Content) => content && html`<div class="soft small">${content}</div>`
  const columns: readonly Column<TriedStep>[] = [
    {
      head: 'Step',
      cell: (step) => [
        `${steps.indexOf(step) + 1}. ${capitalized(STEP_TITLES[step.name as StepName])}`,
        small(html`<code>${aloneOption(step)}</code>`),
      ],
    },
    {
      head: 'Outcome',
      cell: (step) => [tag(stepOutcome(step, record).tone, stepOutcome(step, record).text), small(step.why)],
    },
    { head: 'Cause', cell: (step) => [causesText(step), furtherAdvice(step, record, anomaly).map(small)] },
  ]
  const shown = steps.some(({ mistake, lost }) => mistake || lost.length > 0) ? columns : columns.slice(0, -1)
  return [
    inputStories(record),
    steps.length > 0 && [
      scrollable('Table of the steps', table(shown, steps), 'flowing'),
      note('The option below a step runs it alone.'),
    ],
    [...conditionRows(record), ...untriedRows(record)].map(({ text }) => note(text)),
  ]
}
