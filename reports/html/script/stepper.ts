/**
 * Shows the sequence of an attempt as a picture that plays, with one frame for each step. The steps are radio buttons, so the
 * mouse and the arrow keys move through them even without the script. In print, all frames follow each other.
 */
import type { History } from '../../../harness/core/history/history.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import { capitalized } from '../../format.ts'
import { withNodeNames } from '../../script-roles.ts'
import { clipped, LONGEST_SENTENCE } from '../../visible.ts'
import { bulletList, details, note } from '../blocks.ts'
import { startPlayer } from '../browser/player.ts'
import { type Content, constantMarkup, html, type Markup, ownLines } from '../markup.ts'
import type { FrameRequest } from './frame-requests.ts'
import { framesOf, type StepFrame } from './frames.ts'
import { historySteps } from './history-steps.ts'
import { logsKey, logsPicture } from './logs-picture.ts'
import { linesKey, messageText, nodesPicture, signOf } from './nodes-picture.ts'
import { MOST_FRAMES } from './stepper-style.ts'

const FACT_SYMBOL = { proved: '✓', refuted: '✗', unknown: '?' } as const
const OUTCOMES = [
  ['ok', 'answered'],
  ['fail', 'refused'],
  ['info', 'outcome unknown'],
] as const

export const STEPPER_SCRIPT = constantMarkup(`'use strict';
(() => {
${startPlayer}
for (const player of document.querySelectorAll('.stepper')) ${startPlayer.name}(document, window, player)
})()
`)

const BUTTONS = ['Play', 'Back', 'Next'].map(
  (name) => html`<button type="button" data-control="${name}" hidden="">${name}</button>`,
)

export type StepperPlace = {
  /** An id that is unique among the step-by-step widgets of one page. */
  readonly id: string
  readonly label: string
  /** The URL of the report that holds the evidence for these steps. It is empty if the steps are shown in that same report. */
  readonly page: string
  readonly history: History | undefined
  /** What the nodes logged during each step. */
  readonly logs?: readonly Content[]
}

/** Returns nothing if the attempt has neither steps of its own nor a history in which something happened. */
export function stepper(record: ScriptRecord, place: StepperPlace): Content {
  const { history } = place
  const sequence = record.sequence ?? { indexes: [], steps: history ? historySteps(record, history) : [] }
  if (sequence.steps.length === 0) return undefined
  const all = framesOf(record, sequence.steps, history)
  // If there are too many steps, those that lead up to the violation are kept.
  const skipped = Math.max(0, all.findIndex(({ violation }) => violation !== undefined) + 1 - MOST_FRAMES)
  const frames = all.slice(skipped, skipped + MOST_FRAMES)
  const first = openingFrame(frames)
  const steps = frames.map((frame, i) => {
    const input = html`<input type="radio" name="${place.id}" aria-label="Step ${i + 1}"${i === first && html` checked=""`}>`
    return html`<label class="step ${toneOf(frame)}" title="${clipped(frame.step.sentence, 300)}">${input}<b>${i + 1}</b></label>`
  })
  const figures = frames.map((frame, i) => {
    const stage = [nodesPicture(frame), logsPicture(record, sequence.indexes, frame, frames), answers(frame)]
    return html`<figure class="${toneOf(frame)}">${caption(record, frames, i)}${stage}</figure>`
  })
  const cited = frames.map((frame, i) => evidence(record, frame, i + 1, place.page, place.logs?.[skipped + i]))
  const hasStar = frames.some(({ requests }) => requests.some(({ isSubject }) => isSubject))
  const storedKey = sequence.indexes.length > 0 ? logsKey(frames) : hasStar && html`<span>★ the write under test</span>`
  const isUnplaced = record.verdict === 'invalid' && frames.every(({ violation }) => violation === undefined)
  const parts = ownLines(
    html`<div class="controls">${BUTTONS}<div class="step-numbers">${steps}</div><span class="unseen" role="status" data-control="status"></span></div>`,
    html`<div class="frames">${ownLines(...figures)}</div>`,
    html`<p class="key">${linesKey(frames)}${outcomesKey(frames)}${storedKey}</p>`,
    isUnplaced && note('What made this attempt invalid belongs to none of these steps.'),
    frames.length < all.length &&
      note(
        `Only ${frames.length} of ${all.length} steps are drawn: ${skipped > 0 ? 'the last before the violation' : 'the first'}.`,
      ),
    details('The evidence for this step', html`<div class="cited">${cited}</div>`, 'sources'),
  )
  return html`<div class="stepper" id="${place.id}" role="group" aria-label="${place.label}">${parts}</div>`
}

/** The page opens on the violation, or else on a failed assertion or step, the first rollback, the first crash, or the second step. */
function openingFrame(frames: readonly StepFrame[]): number | undefined {
  return [
    frames.findIndex(showsViolation),
    frames.findIndex(({ violation }) => violation !== undefined),
    frames.findIndex(({ step }) => step.status !== 'proved'),
    frames.findIndex(({ nodes }) => nodes.some(({ overwritten }) => overwritten.length > 0)),
    frames.findIndex(({ nodes }) => nodes.some(({ state }) => state === 'crashed')),
    Math.min(1, frames.length - 1),
  ].find((i) => i >= 0)
}

function toneOf({ violation, step }: StepFrame): string {
  if (violation !== undefined) return 'violated'
  return step.status === 'proved' ? 'proved' : 'unproved'
}

/** If a step's checks did not all pass, the step may not have happened, so its description is labelled "Expected". */
function caption(record: ScriptRecord, frames: readonly StepFrame[], index: number): Markup {
  const { step, facts, violation } = frames[index] as StepFrame
  const number = html`<small class="count">Step ${index + 1} of ${frames.length}${remarkOf(frames, index)}</small> `
  // A log entry's (term, index) must not break across lines.
  const sentence = clipped(step.sentence, LONGEST_SENTENCE)
    .split(/(\(\d+, \d+\))/)
    .map((part, i) => (i % 2 === 1 ? html`<span class="plain">${part}</span>` : part))
  if (step.status === 'proved' && violation === undefined) return html`<figcaption>${number}${sentence}</figcaption>`
  if (step.failure !== undefined)
    return html`<figcaption>${number}<strong>${clipped(step.failure, LONGEST_SENTENCE)}</strong> <small>${sentence}</small></figcaption>`
  const found = violation ?? facts.find(({ status }) => status === step.status)?.sentence ?? step.doubt ?? ''
  const lead = violation === undefined && step.status === 'unknown' ? 'Not proved' : 'Found'
  const finding = html`<strong>${lead}: ${named(record, found).replace(/\.$/, '')}.</strong>`
  return html`<figcaption>${number}${finding} <small>${step.status !== 'proved' && 'Expected: '}${sentence}</small></figcaption>`
}

function remarkOf(frames: readonly StepFrame[], index: number): string {
  const { step, violation } = frames[index] as StepFrame
  if (step.failure !== undefined) return ' · ✗ An assertion failed here'
  if (violation === undefined) return ''
  return frames.findIndex(showsViolation) === index ? ' · ✗ The violation shows here' : ' · ✗ Violated'
}

/** A failed assertion states the user's own wish, and violates no guarantee. */
function showsViolation({ step, violation }: StepFrame): boolean {
  return violation !== undefined && step.failure === undefined
}

function named(record: ScriptRecord, sentence: string): string {
  return withNodeNames(record, clipped(sentence, LONGEST_SENTENCE))
}

function answers({ requests }: StepFrame): Markup {
  const line = (request: FrameRequest) => {
    const { sentence, outcome, isSubject, isEarlier, isWitness } = request
    const classes = [outcome && `is-${outcome}`, isEarlier && 'is-earlier', isWitness && 'is-witness']
    const text = `${isSubject ? '★ ' : ''}${isEarlier ? `Earlier, ${clipped(sentence, 240)}` : capitalized(clipped(sentence, 240))}.`
    const sign = html`<i aria-hidden="true">${signOf(request)}</i>`
    return html`<li class="${classes.filter(Boolean).join(' ')}">${sign}<span>${text}</span></li>`
  }
  return html`<div class="answers">${requests.length > 0 && html`<b>The client</b><ul>${requests.map(line)}</ul>`}</div>`
}

function outcomesKey(frames: readonly StepFrame[]): Content {
  return OUTCOMES.map(
    ([outcome, meaning]) =>
      frames.some(({ requests }) => requests.some((request) => request.outcome === outcome)) &&
      html`<span class="is-${outcome}"><i aria-hidden="true">${signOf({ outcome })}</i>${meaning}</span>`,
  )
}

/** Links a step of the report to the checks, messages and client responses that support it. A step with none points to the history. */
function evidence(record: ScriptRecord, frame: StepFrame, number: number, page: string, logged: Content): Markup {
  const items = [
    ...frame.facts.map(
      ({ status, name, sentence }) =>
        html`${FACT_SYMBOL[status]} <a href="${page}#fact-${name}">${named(record, sentence)}</a>`,
    ),
    ...frame.step.answers.map(
      ({ op }) => html`<a href="${page}#op-${op}">the client’s request and its answer (operation ${op})</a>`,
    ),
  ]
  const ofScript =
    record.sequence === undefined && frame.step.failure === undefined
      ? html`<a href="${page}#files">history.jsonl, with the measurement that confirmed the fault</a>`
      : html`<a href="${page}#script">what the script did, and when</a>`
  const messages = frame.messages.map((message) => `Message ${message.n} of the trace, ${messageText(message)}`)
  const links = bulletList([...(items.length > 0 ? items : [ofScript]), ...messages])
  return html`<div class="evidence"><b>Evidence for step ${number}</b>${links}${logged}</div>`
}
