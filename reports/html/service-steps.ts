/** Shows the test of a service: a chart of its inputs and results against the faults, and a table of its steps. */
import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { TriedStep } from '../../harness/core/results/service.ts'
import { STEP_TITLES, type StepName } from '../../harness/core/service.ts'
import { backlogOf } from '../backlog.ts'
import type { FaultView } from '../fault-view.ts'
import { capitalized, count } from '../format.ts'
import type { RunLog } from '../log-window.ts'
import { conditionRows } from '../service-conditions.ts'
import { adviceOn, aloneOption, fixedSteps, stepOutcome } from '../service-steps.ts'
import { clipped, visibleLine } from '../visible.ts'
import { px, ticks } from './axis.ts'
import { card, note, scrollable, tag } from './blocks.ts'
import type { BandColour } from './lanes.ts'
import { type Content, html } from './markup.ts'
import { stretchedFigure } from './outages.ts'
import { boxEntry, legend, path, svgText } from './svg.ts'
import { type Column, table } from './table.ts'

/** The chart is 100 units high. The numbers of the steps lie above TOP, and the marks of lost inputs below BASE. */
const [WIDTH, TOP, BASE] = [1000, 14, 88]

export function serviceFigure(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
): Content {
  const backlog = backlogOf(history, 1)
  const { accepted: most = 0, waiting = 0 } = backlog.at(-1) ?? {}
  if (most === 0) return undefined
  const x = (timeNs: number) => Math.round((WIDTH * timeNs) / record.durationNs)
  const y = (inputs: number) => px(BASE - ((BASE - TOP) * inputs) / most)
  const columns = [...new Map(backlog.map((step) => [x(step.timeNs), step]))]
  const area = (isHandled: boolean) =>
    `M0 ${BASE}${columns.map(([at, step]) => `H${at}V${y(step.accepted - (isHandled ? step.waiting : 0))}`).join('')}H${WIDTH}V${BASE}Z`
  const lost = new Set<unknown>(record.app?.steps.flatMap((step) => step.lost))
  const marks = new Set(
    backlog.flatMap(({ input, timeNs }) => (lost.has(input) ? `M${x(timeNs)} ${BASE + 3}h5V100h-5Z` : [])),
  )
  const layers = [
    faults.map(
      ({ summary, startNs, endNs = 0 }) =>
        startNs !== undefined &&
        path(`band-${colour(summary.type)}`, `M${x(startNs)} 0H${x(endNs) + 1}V${BASE}H${x(startNs)}Z`),
    ),
    [path('backlog', area(false)), path('ok', area(true)), path('found', [...marks].join(''))],
  ]
  const label = `Inputs and results over time: ${count(most - waiting)} of ${count(most)} inputs had a result.`
  const plot = [
    html`<svg viewBox="0 0 ${WIDTH} 100" preserveAspectRatio="none" role="img" aria-label="${label}">${layers}</svg>`,
    ticks(0, most, Math.min(3, most)).at.map((inputs) =>
      svgText('faint', { anchor: 'end', x: -6, y: `${Number(y(inputs)) + 3}%` }, count(inputs)),
    ),
    fixedSteps(record).map(
      ({ beganNs, lost, mistake }, i) =>
        beganNs !== undefined &&
        svgText(
          mistake || lost.length > 0 ? 'damaging' : 'faint',
          { x: `${px((100 * x(beganNs)) / WIDTH)}%`, y: 14 },
          i + 1,
        ),
    ),
  ]
  const key = legend([
    html`<span>Inputs so far:</span>`,
    [boxEntry('ok', 'a result was read'), boxEntry('backlog', 'none was read yet')],
    lost.size > 0 && boxEntry('found', 'accepted here, and lost'),
    fixedSteps(record).length > 0 && html`<span>Numbers are steps.</span>`,
  ])
  return stretchedFigure(record, colour, plot, key)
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

export function serviceSteps(record: RunRecord): Content {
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
    { head: 'Mistake and fix', cell: (step) => [adviceOn(step, record)?.cause, small(adviceOn(step, record)?.fix)] },
  ]
  const shown = steps.some(({ mistake }) => mistake) ? columns : columns.slice(0, -1)
  return [
    steps.length > 0 && [
      scrollable('Table of the steps', table(shown, steps), 'flowing'),
      note('The option below a step runs it alone.'),
    ],
    conditionRows(record).map(({ text }) => note(text)),
  ]
}
