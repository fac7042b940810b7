/**
 * The top of the page. Of a broken run: what broke, why, and the picture. Of any other: the verdict in words, or why there is
 * none. Then the guarantees, the broken ones first, the figures of the run, and the command that runs it again.
 */
import type { History } from '../../harness/core/history/history.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { CheckResult, Verdict } from '../../harness/core/verdict.ts'
import { chosenSettings } from '../chosen-settings.ts'
import { confirmationRows } from '../confirmation-sentences.ts'
import { diagnosisOf } from '../diagnosis/diagnosis.ts'
import { type FaultView, faultTotals } from '../fault-view.ts'
import { count, counted, seconds } from '../format.ts'
import { guaranteeWords } from '../guarantee-sentences.ts'
import { levelSentences } from '../isolation-sentences.ts'
import { againCommand, expectationWords, reasonsOf, runFacts, stoppedWords, VERDICT_SYMBOL } from '../run-sentences.ts'
import { hints } from '../text/hints.ts'
import { clipped } from '../visible.ts'
import { cause } from './cause.ts'
import type { BandColour } from './lanes.ts'
import type { Content, Markup } from './markup.ts'
import { html } from './markup.ts'

const MOST_REASONS = 30

const HEADLINE: Readonly<Record<Verdict, readonly [word: string, meaning: string]>> = {
  valid: ['Valid', 'no violation was found'],
  invalid: ['Invalid', 'a guarantee is broken'],
  unknown: ['Unknown', 'nothing can be concluded'],
}

export function banner(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
  sections: readonly { id: string; title: string }[],
  folder: string | undefined,
): Markup {
  const diagnosis = diagnosisOf(record, history)
  const [word, what] = HEADLINE[record.verdict]
  return html`<section class="card banner ${record.verdict}" aria-labelledby="verdict">
<div class="verdict"><div class="symbol" aria-hidden="true">${VERDICT_SYMBOL[record.verdict]}</div><div><h1 id="verdict">${diagnosis?.headline ?? `${word}: ${what}`}</h1><p>${runFacts(record).join(' · ')}${chosenSettings(record.scenario).map((words) => html` <span class="tag setting">${clipped(words, 60)}</span>`)}</p></div></div>
${diagnosis === undefined ? html`<p class="lead">${meaning(record)}</p>` : cause(record, history, diagnosis, colour)}
${reasons(record)}
${guarantees(record)}
${confirmed(record)}
${expectation(record)}${stopped(record)}
${figures(record, faults)}
<div class="replay"><div><span class="soft small" id="replay-label">Run it again</span><button type="button" class="live" data-copy="replay">Copy</button></div><code id="replay" aria-labelledby="replay-label" role="group">${againCommand(record, folder)}</code></div>
<nav class="contents" aria-label="Sections"><ul>${sections.map(({ id, title }) => html`<li><a href="#${id}">${title}</a></li>`)}</ul></nav>
</section>`
}

function meaning(record: RunRecord): string {
  if (record.verdict === 'invalid') return 'The system broke a guarantee.'
  if (record.verdict === 'unknown') return 'This run shows no violation, but it does not show that the guarantees hold.'
  const judged = record.results.filter(({ verdict }) => verdict !== 'not-applicable').length
  const faults = clipped(faultTotals(record).join(', '), 200) || 'none'
  const found = `${counted(judged, 'check')} found no violation in this run; another run may find one.`
  return [found, `Faults: ${faults}.`, ...levelSentences(record)].join(' ')
}

/** What else speaks for a verdict of invalid. */
function confirmed(record: RunRecord): Content {
  const rows = confirmationRows(record)
  if (rows.length === 0) return undefined
  return html`<ul class="reasons">${rows.map(([label, text]) => html`<li><b>${label}</b>: ${clipped(text, 400)}</li>`)}</ul>`
}

/** The broken ones are named at once; what each means, and those that held, are one click away. */
function guarantees({ results, verdict }: RunRecord): Content {
  if (results.length === 0) return undefined
  const broken = results.filter(({ verdict }) => verdict === 'invalid')
  const others = results.filter(({ verdict }) => verdict !== 'invalid')
  const held = others.filter(({ verdict }) => verdict === 'valid').length
  const rest = [
    ...(held === 0 ? [] : [`${counted(held, 'guarantee')} held`]),
    ...(others.length === held ? [] : [`${others.length - held} not judged`]),
  ]
  return html`<details class="guarantees"${verdict === 'valid' && html` open=""`}><summary>${broken.map(({ checker }) => html`<span class="tag invalid">${VERDICT_SYMBOL.invalid} ${checker}</span> `)}${rest.length > 0 && html`<span class="tag ${held > 0 ? 'valid' : 'unknown'}">${held > 0 && `${VERDICT_SYMBOL.valid} `}${rest.join(', ')}</span>`}</summary>
<div class="scroll stacked" tabindex="0" role="region" aria-label="Guarantees"><table><thead><tr><th scope="col">Guarantee</th><th scope="col">Verdict</th><th scope="col">What it means</th></tr></thead><tbody>${[...broken, ...others].map(guarantee)}</tbody></table></div></details>`
}

function guarantee(result: CheckResult): Markup {
  return html`<tr><th scope="row">${result.checker}</th><td><span class="tag ${result.verdict}">${VERDICT_SYMBOL[result.verdict]} ${result.verdict.replace('-', ' ')}</span></td><td>${clipped(guaranteeWords(result), 600)}</td></tr>`
}

function expectation(record: RunRecord): Content {
  const words = expectationWords(record)
  if (words === undefined || record.expectationMet === undefined) return undefined
  return record.expectationMet
    ? html`<p class="lead"><b>As expected</b>: the run was asked to end with <code>${words}</code>, and did.</p>`
    : html`<p class="lead"><b>Not as expected</b>: the run was asked to end with <code>${words}</code>.</p>`
}

function reasons(record: RunRecord): Content {
  const more =
    record.verdict === 'unknown' ? [...record.leftOut.map((what) => `Left out: ${what}`), ...hints(record)] : []
  const all = [...reasonsOf(record), ...more]
  if (all.length === 0) return undefined
  const rest = all.length - MOST_REASONS
  const title = record.verdict === 'unknown' ? 'Why there is no verdict' : 'Notes'
  return html`<h2 class="lead">${title}</h2><ul class="reasons">${all.slice(0, MOST_REASONS).map((reason) => html`<li>${clipped(reason, 600)}</li>`)}${rest > 0 && html`<li>And ${count(rest)} more in record.json.</li>`}</ul>`
}

function stopped(record: RunRecord): Content {
  return stoppedWords(record).map((words) => html`<p class="lead"><b>Stopped</b> ${clipped(words, 600)}</p>`)
}

function figures({ counts: { all }, durationNs, leaderChanges }: RunRecord, faults: readonly FaultView[]): Markup {
  const inForce = faults.filter(({ state }) => state === 'in force').length
  const planned = faults.length === inForce ? 'every one measured' : `of ${count(faults.length)} planned`
  return html`<dl class="figures">
<div><dt>Operations</dt><dd>${count(all.ok + all.fail + all.info)}<small>in ${seconds(durationNs, 1)}</small></dd></div>
<div><dt>Ok</dt><dd>${count(all.ok)}</dd></div>
<div><dt>Failed</dt><dd>${count(all.fail)}<small>definitely did not happen</small></dd></div>
<div><dt>Unknown</dt><dd>${count(all.info)}<small>may have happened</small></dd></div>
<div><dt>Faults in force</dt><dd>${count(inForce)}<small>${faults.length === 0 ? 'none planned' : planned}</small></dd></div>
${leaderChanges !== undefined && html`<div><dt>Leader changes</dt><dd>${count(leaderChanges)}</dd></div>`}
</dl>`
}
