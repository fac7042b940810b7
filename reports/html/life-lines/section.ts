/**
 * Shows what happened to the messages of an anomaly, as a picture with a legend and as a list for readers who cannot
 * see the picture.
 */

import type { History } from '../../../harness/core/history/history.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import type { Anomaly } from '../../../harness/core/verdict.ts'
import type { FaultView } from '../../fault-view.ts'
import { counted, listed, seconds } from '../../format.ts'
import type { LifeLine, LifeLines, LifeStep, LifeStepKind } from '../../life-lines/life-line.ts'
import { lifeLines } from '../../life-lines/life-lines.ts'
import { details, note, scrollable } from '../blocks.ts'
import type { BandColour, Scaled } from '../lanes.ts'
import { type Content, html, lines, type Markup, NOTHING } from '../markup.ts'
import { stepList } from '../step-list.ts'
import { GAP_ENTRY, legend } from '../svg.ts'
import { lifeFrame } from './frame.ts'
import { lifePicture, SHAPES } from './picture.ts'

/**
 * Returns empty markup unless the anomaly is about messages or log records. `place` names the position on the page for
 * screen readers, such as 'witness 1'.
 */
export function lifeSection(
  record: RunRecord,
  history: History,
  anomaly: Anomaly,
  place: string,
  faults: readonly FaultView[],
  colour: BandColour,
): Markup {
  const found = lifeLines(record, history, anomaly)
  if (found === undefined) return NOTHING
  const frame = lifeFrame(found, faults, record.leaders ?? [])
  const subjects = listed(found.lines.map(({ subject }) => subject))
  const steps = found.lines.flatMap((line) =>
    line.steps.map(({ fromNs, description }) => ({ timeNs: fromNs, description: `${line.subject}: ${description}` })),
  )
  const name = `Life of ${subjects}`
  const label = `${name}, from ${seconds(frame.fromNs)} to ${seconds(frame.toNs)}. The list below says the same.`
  const picture = scrollable(`${name}, ${place}`, lifePicture(frame, colour, label))
  return lines(
    html`<figure class="life-figure">${lines(picture, key(found, frame))}</figure>`,
    stepList(steps, frame.faults),
    details('the same in words', found.lines.map(list), 'life-steps'),
  )
}

function list({ subject, place, steps, left }: LifeLine): Markup {
  const heading = html`<p class="life-subject">${subject}${place !== undefined && html` <span class="soft">${place}</span>`}</p>`
  const items = steps.map(
    ({ fromNs, description }) => html`<li><span class="plain soft">${seconds(fromNs)}</span> ${description}</li>`,
  )
  return html`${heading}<ol>${items}</ol>${left !== undefined && note(left)}`
}

const LEGEND_TEXT: Readonly<Record<LifeStepKind, string>> = {
  sent: 'sent, until answered',
  bound: 'queue bound',
  delivery: 'delivered',
  poll: 'poll that passed its offset',
  beside: 'another message, next to it',
  end: 'consumer ended',
  empty: 'queue empty, without it',
  state: 'read of one replica',
}

function key({ lines: drawn, more }: LifeLines, { scale }: Scaled): Markup {
  const steps = drawn.flatMap((line) => line.steps)
  const kinds = (Object.keys(LEGEND_TEXT) as LifeStepKind[]).flatMap(
    (kind) => steps.filter((step) => step.kind === kind).sort(wellFirst)[0] ?? [],
  )
  return legend([
    kinds.map((step) => html`<span>${sample(step)}${LEGEND_TEXT[step.kind]}</span>`),
    steps.some(({ tone }) => tone === 'bad') && html`<span class="life-bad-words">red: breaks the guarantee</span>`,
    scale.pieces.some(({ folded }) => folded) && GAP_ENTRY,
    more > 0 && html`<span>${counted(more, 'more message')} of this anomaly not drawn</span>`,
  ])
}

function wellFirst(a: LifeStep, b: LifeStep): number {
  return Number(b.tone === 'good') - Number(a.tone === 'good')
}

function sample({ kind, tone }: LifeStep): Content {
  const shape =
    kind === 'sent'
      ? html`<rect class="life-${tone}" x="-9" y="-5" width="18" height="10" rx="2"/>`
      : kind === 'poll'
        ? SHAPES.delivery(tone)
        : SHAPES[kind](tone)
  return html`<svg viewBox="-11 -8 22 16" aria-hidden="true">${shape}</svg>`
}
