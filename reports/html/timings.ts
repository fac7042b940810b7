/** Shows where the wall time of a run, or of an attempt of a directed scenario, went. */
import type { RunRecord } from '../../harness/core/results/record.ts'
import { stageTimes, totalTime } from '../timings.ts'
import { card, keyFigure, note } from './blocks.ts'
import { type Content, html, type Markup, ownLines } from './markup.ts'

export function stageFigures(timings: Parameters<typeof stageTimes>[0]): readonly Markup[] {
  return stageTimes(timings).map(([name, time]) => keyFigure(name, time))
}

export function wallTime({ timings }: RunRecord): Content {
  if (timings === undefined) return undefined
  const figures = html`<dl class="figures">${ownLines(...stageFigures(timings))}</dl>`
  const total = note(`The run took ${totalTime(timings)}, not counting the writing of its reports.`)
  return card('wall-time', 'Where the time went', ownLines(total, figures))
}
