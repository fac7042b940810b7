/** The top of the page: what was brought about, and what became of it. */

import type { ScenarioOutcome } from '../../../harness/core/fact.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import { chosenSettings } from '../../chosen-settings.ts'
import { settingSentences } from '../../diagnosis/setting-sentences.ts'
import { counted } from '../../format.ts'
import { VERDICT_SYMBOL } from '../../run-sentences.ts'
import { clipped } from '../../visible.ts'
import { html, type Markup } from '../markup.ts'
import { watchTable } from '../watch-table.ts'

const WORD: Readonly<Record<ScenarioOutcome, string>> = {
  held: 'The guarantee held',
  violated: 'The guarantee is violated',
  'not reached': 'Not reached',
  undecided: 'Undecided',
}

const MEANING: Readonly<Record<ScenarioOutcome, string>> = {
  held: 'The situation was reached, and the guarantee held: every fact below is proved.',
  violated: 'The situation was reached, and the guarantee does not hold.',
  'not reached': 'It is not certain that the situation was reached, so this says nothing about the guarantee.',
  undecided: 'The situation was reached, but the evidence does not show whether the guarantee held.',
}

/** The first ones are nearest to the cause. */
const REFUTED_SHOWN = 4

export function scriptBanner(record: ScriptRecord): Markup {
  const { plan, outcome, verdict, summary, upstream, stopped, timings, facts } = record
  const { T, i } = record.story.numbers
  const steps = record.story.moments.flatMap(({ sentence }) => sentence ?? [])
  // A sequence needs its end, also where the guarantee held.
  const shown = steps.length > 0 && outcome === 'held' ? 'proved' : 'refuted'
  const found = facts.filter(({ kind, status }) => kind === 'held' && status === shown).slice(0, REFUTED_SHOWN)
  const why = settingSentences(plan).join(' ')
  const proved = facts.filter(({ status }) => status === 'proved').length
  const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`
  return html`<section class="card banner ${verdict}" aria-labelledby="verdict">
<div class="verdict"><div class="symbol" aria-hidden="true">${VERDICT_SYMBOL[verdict]}</div><div><h1 id="verdict">${WORD[outcome]}</h1><p>${scriptTitle(record)}${chosenSettings(plan).map((setting) => html` <span class="tag setting">${clipped(setting, 60)}</span>`)}</p></div></div>
<dl class="cause"><dt>Promised</dt><dd>${clipped(summary.charAt(0).toUpperCase() + summary.slice(1), 300)}.</dd>
${steps.length > 0 && html`<dt>Sequence</dt><dd><ol class="sequence">${steps.map((step) => html`<li>${clipped(step, 300)}</li>`)}</ol></dd>`}${found.length > 0 && html`<dt>Found</dt><dd>${found.map(({ sentence }) => html`<p>${clipped(sentence, 300)}</p>`)}</dd>`}${verdict === 'invalid' && why !== '' && html`<dt>Why</dt><dd>${why}</dd>`}${steps.length === 0 && T !== undefined && i !== undefined && html`<dt>The entry</dt><dd>(${T}, ${i}): the entry of term ${T} at index ${i}</dd>`}</dl>
<p class="lead">${MEANING[outcome]}${verdict === 'invalid' && outcome !== 'violated' && ' What clients saw breaks a guarantee all the same.'}</p>
${stopped !== undefined && html`<p class="lead">The script stopped early: ${clipped(stopped, 800)}</p>`}
${upstream !== undefined && html`<p class="lead">About ${upstream}.</p>`}
${watchTable(record.results.flatMap(({ anomalies }) => anomalies)[0])}<dl class="figures">
<div><dt>Facts proved</dt><dd>${proved} of ${facts.length}</dd></div>
<div><dt>Attempt</dt><dd>${plan.attempt}</dd></div>
${
  plan.seed === undefined
    ? html`<div><dt>Start of the cluster</dt><dd>${seconds(timings.startMs)}</dd></div>
<div><dt>Script</dt><dd>${seconds(timings.scriptMs)}</dd></div>
<div><dt>Evidence</dt><dd>${seconds(timings.evidenceMs)}</dd></div>`
    : html`<div><dt>Seed</dt><dd>${plan.seed}</dd></div>
<div><dt>Simulated time</dt><dd>${seconds(timings.scriptMs)}</dd></div>`
}
</dl>
<div class="replay"><span class="soft small" id="replay-label">Run it again</span><code aria-labelledby="replay-label" role="group">${shortReplay(record)}</code></div>
</section>`
}

/** The replay command without the settings that have their default. */
function shortReplay({ replay, plan }: ScriptRecord): string {
  const chosen = chosenSettings(plan)
  return replay.replaceAll(/ --set ([\w-]+=\S+)/g, (option, setting) => (chosen.includes(setting) ? option : ''))
}

export function scriptTitle({ plan }: ScriptRecord): string {
  const version = plan.version ?? plan.image
  return `${plan.scenario}:${plan.form} · ${plan.system}${version === undefined ? '' : ` ${version}`} · ${counted(plan.nodes, 'node')}`
}
