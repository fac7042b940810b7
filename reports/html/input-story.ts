/** Draws what happened to one input of a service as a sequence diagram: a lost one, or else a usual one with the points that were tried. */
import type { RunRecord } from '../../harness/core/results/record.ts'
import { BROKERS, type InputEvent, type LossCause, type TriedServicePoint } from '../../harness/core/results/service.ts'
import { requestOf } from '../../harness/core/service.ts'
import { counted } from '../format.ts'
import { ON_INSTANCE } from '../input-trail.ts'
import { fixedSteps, isHalfDone, lossCauses, lossWord, pointName, pointOutcome, worstStep } from '../service-steps.ts'
import { visibleLine } from '../visible.ts'
import { tag } from './blocks.ts'
import { attribute, type Content, html } from './markup.ts'

/** A row without `to` is a remark on the line of `from`, and one without `from` spans all lines. */
type StoryRow = { readonly from?: string; readonly to?: string; readonly label: Content; readonly isBad?: boolean }

const SERVICE = 'service'
const CLIENT = 'client'

export function inputStories(record: RunRecord): Content {
  const step = worstStep(record, 'lost-input') ?? worstStep(record, record.app?.halves?.[0]?.name)
  const causes = step === undefined ? [] : lossCauses(step).filter(({ trail }) => trail.length > 0)
  const cause = causes.find(({ mistake }) => mistake !== undefined) ?? causes[0]
  const points = fixedSteps(record).flatMap((each) => each.points ?? [])
  const during = step?.name === 'faults' ? '' : ` in the step ${step?.name}`
  const fate = isHalfDone(cause?.inputs[0], record)
    ? 'left half done'
    : lossWord(record).replace('missing', 'left without a result')
  const arrival = requestOf(record.scenario.from)
    ? { from: CLIENT, label: 'requested' }
    : { from: BROKERS, label: 'delivered' }
  return [
    cause &&
      diagram(`What ordeal's relays saw of input ${cause.inputs[0]}, which was ${fate}${during}.`, rowsOf(cause)),
    points.length > 0 &&
      diagram('The requests that one input causes. At each point, ordeal holds that request and kills the instance.', [
        { ...arrival, to: SERVICE },
        ...points.map((point, i) => pointRow(point, i + 1, record)),
      ]),
  ]
}

function pointRow(point: TriedServicePoint, number: number, record: RunRecord): StoryRow {
  const { text, tone } = pointOutcome(point, record)
  const label = [
    `Point ${number}: `,
    point.text === undefined ? pointName(point) : quoted(point.text),
    ' ',
    tag(tone, text),
  ]
  return { from: SERVICE, to: point.place, label, isBad: point.lost.length > 0 }
}

function rowsOf({ trail }: LossCause): readonly StoryRow[] {
  return trail.map((event) => ('leftOut' in event ? { label: counted(event.leftOut, 'more event') } : rowOf(event)))
}

function rowOf({ what, instance, place = BROKERS, text, withLater }: InputEvent): StoryRow {
  switch (what) {
    case 'delivered':
      return { from: BROKERS, to: instance, label: what }
    case 'requested':
      return { from: CLIENT, to: instance, label: what }
    case 'answered':
      return { from: instance, to: CLIENT, label: `${what} ${text}` }
    case 'passed':
    case 'held':
    case 'failed': {
      const request = text === undefined ? (place === BROKERS ? 'output' : 'request') : quoted(text)
      return { from: instance, to: place, label: [request, ` ${what}`], isBad: what !== 'passed' }
    }
    case 'acknowledged':
    case 'rejected':
    case 'requeued':
      return { from: instance, to: BROKERS, label: withLater ? `${what} with a later input` : what }
    default:
      return { from: instance, label: ON_INSTANCE[what], isBad: true }
  }
}

function quoted(text: string): Content {
  return html`<code>${visibleLine(text)}</code>`
}

/** The rows are HTML and not SVG, so that their labels wrap on a narrow screen. */
function diagram(caption: string, rows: readonly StoryRow[]): Content {
  const acting = rows.flatMap(({ from }) => from ?? [])
  const lines = [
    ...new Set([acting.includes(CLIENT) ? CLIENT : BROKERS, ...acting, ...rows.flatMap(({ to }) => to ?? [])]),
  ]
  const items = rows.map(({ from, to, label, isBad }) => {
    const [left = 0, right = 0] = [from, to ?? from].map((line) => lines.indexOf(line ?? '')).sort((a, b) => a - b)
    const shape = to === undefined ? 'remark' : lines[left] === to ? 'leftward' : 'rightward'
    // Each line lies between two columns of the grid.
    const outward = Number(to === undefined)
    const columns = from !== undefined && ` from-${2 * left + 2 - outward} to-${2 * right + 2 + outward}`
    const title = attribute('title', to === undefined ? from : `${from} to ${to}`)
    return html`<li><div class="${shape}${columns}${isBad && ' bad'}"${title}><span>${label}</span></div></li>`
  })
  const heads = lines.map((line) => html`<b>${visibleLine(line)}</b>`)
  const body = html`<div>${heads}</div><ol class="lines-${lines.length}">${items}</ol>`
  return html`<figure class="input-story"><figcaption>${caption}</figcaption>${body}</figure>`
}
