/** Shows the source of a plan or a scenario, with the times at which each line acted, and the assertions that failed. */
import { assertionsIn } from '../../harness/core/results/assertion.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { StepRecord, WaitRecord } from '../../harness/core/results/step-record.ts'
import type { FailedAssertion } from '../../harness/core/verdict.ts'
import { count, seconds } from '../format.ts'
import type { PlanSource } from '../plan-sources.ts'
import { clipped } from '../visible.ts'
import { scrollable } from './blocks.ts'
import { type Content, constantMarkup, html, type Markup } from './markup.ts'

type Timed = StepRecord | WaitRecord

/** A longer file shows only the lines near its steps. */
const WHOLE_MAX = 80
const AROUND = 2
const LINES_MAX = 400
const TIMES_MAX = 3

export const SOURCE_STYLE: Markup = constantMarkup(`
.plan-source { margin: 6px 0 14px; } .plan-source table { border-collapse: collapse; width: 100%; }
.plan-source td, .plan-source th { border: 0; padding: 1px 8px; vertical-align: baseline; font-size: 13px; }
.plan-source .when { white-space: nowrap; width: 1%; } .plan-source th { width: 1%; text-align: right; font-weight: 400; }
.plan-source code { font-size: 12.5px; white-space: pre-wrap; overflow-wrap: anywhere; background: none; padding: 0; border: 0; }
.plan-source .failed .when, .plan-source .message { color: var(--witness); font-weight: 600; }
.plan-source .message { white-space: pre-wrap; overflow-wrap: anywhere; } .plan-source .failed { background: var(--grid); }
@media screen and (max-width: 640px) { .plan-source .when { white-space: normal; min-width: 76px; padding-left: 0; } }
`)

export function sourceTables(
  { steps = [], waits = [], results }: Pick<RunRecord, 'steps' | 'waits' | 'results'>,
  sources: readonly PlanSource[],
): Content {
  return sources.map(({ file, lines }) => {
    const lineOf = ({ place }: Timed | FailedAssertion): number | undefined =>
      place?.file === file ? place.line : undefined
    const acted = Map.groupBy<number | undefined, Timed>([...steps, ...waits], lineOf)
    const failed = Map.groupBy(assertionsIn(results), lineOf)
    const marked = [...failed.keys(), ...acted.keys()]
      .flatMap((line) => line ?? [])
      .slice(0, LINES_MAX / (2 * AROUND + 1))
    const shown = lines
      .map((_, at) => at + 1)
      .filter((line) => lines.length <= WHOLE_MAX || marked.some((other) => Math.abs(other - line) <= AROUND))
    const rows = shown.map((line, at) => [
      line > (shown[at - 1] ?? 0) + 1 && html`<tr><td></td><td></td><td class="soft">…</td></tr>`,
      row(line, lines[line - 1] ?? '', acted.get(line), failed.get(line)),
    ])
    const name = clipped(file.replace(/^.*[/\\]/, ''), 60)
    const table = scrollable(
      `The source of ${name}, with the times of its steps`,
      html`<table><tbody>${rows}</tbody></table>`,
      'plan-source',
    )
    return html`<h3 class="after">${name}</h3>${table}`
  })
}

/** Shows the lines around the first failed assertion, for the first screen. */
export function failedLines({ results }: Pick<RunRecord, 'results'>, sources: readonly PlanSource[]): Content {
  const [{ place, timeNs } = { place: undefined, timeNs: 0 }] = assertionsIn(results)
  const lines = sources.find(({ file }) => file === place?.file)?.lines
  const line = place?.line
  if (line === undefined || lines === undefined) return undefined
  // The headline already has the message.
  const failure = { message: '', timeNs }
  const rows = lines.flatMap((text, at) =>
    Math.abs(at + 1 - line) > AROUND ? [] : row(at + 1, text, [], at + 1 === line ? [failure] : []),
  )
  return scrollable('The assertion that failed', html`<table><tbody>${rows}</tbody></table>`, 'plan-source')
}

function row(
  line: number,
  text: string,
  steps: readonly Timed[] = [],
  failures: readonly FailedAssertion[] = [],
): Markup {
  const [failure] = failures
  const times = [
    ...steps.slice(0, TIMES_MAX).map(timeText),
    ...(steps.length > TIMES_MAX ? [`and ${count(steps.length - TIMES_MAX)} more`] : []),
    ...(failure ? [`${seconds(failure.timeNs)} ✗ failed`] : []),
  ]
  const when = html`<td class="when">${times.map((time) => html`<div>${time}</div>`)}</td>`
  const parts = failure?.message ? failure.message.split('\n') : []
  const message = parts.map((part) => html`<div class="message">${clipped(part, 300)}</div>`)
  const code = html`<td><code>${clipped(text.replaceAll('\t', '  '), 300)}</code>${message}</td>`
  return html`<tr${failure && html` class="failed"`}>${when}<th scope="row" class="soft">${line}</th>${code}</tr>`
}

function timeText(step: Timed): string {
  const nodes = clipped(step.nodes.join(', '), 24)
  if ('timeNs' in step) return `${seconds(step.timeNs)} ${nodes}`.trimEnd()
  return `${seconds(step.beganNs)} ${step.did === 'heal' ? 'healed' : nodes}`.trimEnd()
}
