/**
 * Shows the sequence of an attempt as numbered steps with one picture each. The steps are radio buttons, so the mouse and
 * the arrow keys move through them without a script. In print every picture stands beside its step.
 */
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { NodeLogView, RecordedStep, Sequence } from '../../../harness/core/sequence.ts'
import { capitalized } from '../../format.ts'
import { clipped, LONGEST_SENTENCE } from '../../visible.ts'
import { bulletList } from '../blocks.ts'
import { type Content, html, type Markup, ownLines } from '../markup.ts'
import { entrySample, logKey, logTable, type ShownLog } from '../raft/logs.ts'
import { nodesKey, nodesPicture } from './nodes-picture.ts'
import { membersOf, roleOf, withNodeNames } from './roles.ts'
import { MOST_STEPS } from './stepper-style.ts'

const FACT_SYMBOL = { proved: '✓', refuted: '✗', unknown: '?' } as const

export type StepperPlace = {
  /** An id that is unique among the step-by-step widgets of one page. */
  readonly id: string
  readonly label: string
  /** The URL of the report that holds the evidence for these steps. It is empty if the steps are shown in that same report. */
  readonly page: string
  /** What the nodes logged during each step. */
  readonly logs?: readonly Content[]
}

export function stepper(record: ScriptRecord, sequence: Sequence, place: StepperPlace): Markup {
  const steps = sequence.steps.slice(0, MOST_STEPS)
  const failed = steps.findIndex(({ status }) => status !== 'proved')
  const crash = steps.findIndex(({ logs }) => logs.some(({ state }) => state === 'crashed'))
  const rollback = steps.findIndex(({ logs }) => logs.some(({ overwritten }) => overwritten.length > 0))
  // Preselect the first step that failed, or else the first with a rollback, the first with a crash, or the second step.
  const first = [failed, rollback, crash, Math.min(1, steps.length - 1)].find((i) => i >= 0)
  const parts = steps.map((step, i) => {
    const input = html`<input type="radio" name="${place.id}"${i === first && html` checked=""`}>`
    const label = html`<label class="step ${step.status}">${input}<b>${i + 1}</b><span>${stepText(record, step)}</span></label>`
    const picture = showsLogs(sequence) ? logsPicture(record, sequence, step, i + 1) : nodesPicture(record, step, i + 1)
    return html`${label}<figure>${picture}</figure>${evidence(record, step, i + 1, place)}`
  })
  return html`<div class="stepper-frame"><div class="stepper" role="group" aria-label="${place.label}">${ownLines(...parts)}</div></div>`
}

function showsLogs({ indexes }: Sequence): boolean {
  return indexes.length > 0
}

function logsPicture(record: ScriptRecord, { indexes }: Sequence, step: RecordedStep, number: number): Markup {
  const logs = membersOf(record).flatMap((node) => step.logs.find((log) => log.node === node) ?? [])
  return logTable({ title: `The logs after step ${number}`, indexes, logs: logs.map((log) => shownLog(record, log)) })
}

/** Builds the legends for the kinds of picture that the steps use: Raft logs, a ring of nodes, or both. */
export function stepperKey(sequences: readonly Sequence[]): Content {
  return [sequences.some(showsLogs) && logsKey(), !sequences.every(showsLogs) && nodesKey()]
}

function logsKey(): Markup {
  return logKey([
    entrySample('committed', 'committed'),
    entrySample('', 'stored, but not known to be committed at this node'),
    entrySample('overwritten', 'overwritten'),
    html`<span>In “write 2”, 2 is the value. “Other” entries do not concern the case.</span>`,
    html`<b class="how-to-step">Choose a step to see the logs after it.</b>`,
  ])
}

function factsOf({ facts }: ScriptRecord, step: RecordedStep): readonly Fact[] {
  return facts.filter(({ name }) => step.facts.includes(name))
}

/** If a step's checks did not all pass, the step may not have happened, so its description is labelled "Expected". */
function stepText(record: ScriptRecord, step: RecordedStep): Content {
  // A log entry's (term, index) must not break across lines.
  const sentence = clipped(step.sentence, LONGEST_SENTENCE)
    .split(/(\(\d+, \d+\))/)
    .map((part, i) => (i % 2 === 1 ? html`<span class="plain">${part}</span>` : part))
  const [open] = factsOf(record, step).filter(({ status }) => status === step.status)
  const answers = step.answers.map(
    (answer) => html`<small class="answer">${capitalized(clipped(answer.sentence, 240))}.</small>`,
  )
  if (step.status === 'proved') return [sentence, answers]
  const found = `${step.status === 'refuted' ? 'Found' : 'Not proved'}: ${open === undefined ? clipped(step.doubt ?? '', 300) : factText(record, open)}.`
  return [html`<strong>${found}</strong> <small>Expected: ${sentence}</small>`, answers]
}

function factText(record: ScriptRecord, { sentence }: Fact): string {
  return withNodeNames(record, clipped(sentence, LONGEST_SENTENCE))
}

function shownLog(record: ScriptRecord, { node, state, commit, entries, overwritten }: NodeLogView): ShownLog {
  const { T, i } = record.story.numbers
  const role = roleOf(record, node)
  return {
    name: node,
    notes: role === undefined ? [] : [role],
    ...(state && { state }),
    commit,
    applied: 0,
    snapshotIndex: 0,
    givenUp: overwritten,
    ...(entries && {
      entries: entries.map((entry) => ({
        ...entry,
        subject: entry.term === T && entry.index === i,
        differs: false,
        contradicts: false,
      })),
    }),
  }
}

/** Links a step of the report to the checks and client responses that support it. A step with neither points to the history. */
function evidence(record: ScriptRecord, step: RecordedStep, number: number, { page, logs }: StepperPlace): Markup {
  const items = [
    ...factsOf(record, step).map(
      (fact) => html`${FACT_SYMBOL[fact.status]} <a href="${page}#fact-${fact.name}">${factText(record, fact)}</a>`,
    ),
    ...step.answers.map(
      ({ op }) => html`<a href="${page}#op-${op}">the client’s request and its answer (operation ${op})</a>`,
    ),
  ]
  const ofScript = html`<a href="${page}#script">what the script did, and when</a>`
  const links = bulletList(items.length > 0 ? items : [ofScript])
  return html`<div class="evidence"><b>Evidence for step ${number}</b>${links}${logs?.[number - 1]}</div>`
}
