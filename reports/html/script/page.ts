/**
 * The page of one play of a directed scenario: what was proved, the members' logs side by side, what they said to one
 * another, what clients saw. Static, as the page of a run; a function of the record and the history.
 */

import type { Fact, FactKind, FactStatus, Proof } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { CheckResult } from '../../../harness/core/verdict.ts'
import { value } from '../../format.ts'
import { VERDICT_SYMBOL } from '../../run-sentences.ts'
import { clipped } from '../../visible.ts'
import { htmlDocument } from '../document.ts'
import { type Content, constantMarkup, html, type Markup } from '../markup.ts'
import { RAFT_STYLE } from '../raft/raft-style.ts'
import { STYLE } from '../style.ts'
import { scriptLogs, scriptMessages } from './diagrams.ts'
import { membersOf } from './roles.ts'
import { scriptBanner, scriptTitle } from './script-banner.ts'

const FILES: readonly (readonly [string, string])[] = [
  ['record.json', 'everything on this page, and more'],
  ['history.jsonl', 'every op, one JSON object a line'],
  ['play.json', 'how the attempt went, with its notes'],
  ['script.json', 'what was run'],
]

const FACT_WORD: Readonly<Record<FactStatus, string>> = {
  proved: '✓ proved',
  refuted: '✗ refuted',
  unknown: '? unknown',
}
const FACT_TONE: Readonly<Record<FactStatus, string>> = { proved: 'valid', refuted: 'invalid', unknown: 'unknown' }
const PROOFS_SHOWN = 12
const OUTCOME_WORD = { ok: 'ok', fail: 'failed', info: 'unknown' } as const
const OPERATIONS_SHOWN = 150

const SCRIPT_STYLE = constantMarkup(`
.fact-group + .fact-group { margin-top: 22px; }
.sequence { margin: 0; padding-left: 22px; }
.proofs { padding-left: 18px; margin-top: 4px; font-size: 13px; }
`)

export function scriptReport(record: ScriptRecord, history: History): string {
  return htmlDocument({
    title: `${VERDICT_SYMBOL[record.verdict]} ${record.outcome} · ${scriptTitle(record)}`,
    brand: ['directed scenario', `${record.plan.scenario} · ${record.startedAt}`],
    styles: [STYLE, RAFT_STYLE, SCRIPT_STYLE],
    main: html`${scriptBanner(record)}
${factSection(record)}
${scriptLogs(record)}
${scriptMessages(record)}
${operationSection(record, history)}
${checks(record)}
${files(record)}`,
    footer:
      'Times are seconds since the script\u2019s start. The page is made from the play\u2019s record and history alone; making it again never changes a verdict.',
  })
}

function checks({ results, versions }: ScriptRecord): Markup {
  return html`<section class="card" id="checks" aria-labelledby="checks-title"><h2 id="checks-title">Checks of what clients saw</h2>
<div class="scroll" tabindex="0" role="region" aria-label="Checks"><table><thead><tr><th scope="col">Checker</th><th scope="col">Verdict</th><th scope="col">Found</th></tr></thead><tbody>${results.map(checkRow)}</tbody></table></div>
<h3 class="lead">Versions</h3><dl class="facts">${Object.entries(versions).map(([name, version]) => html`<dt>${name}</dt><dd>${clipped(version, 200)}</dd>`)}</dl>
</section>`
}

function checkRow({ checker, verdict, reason, anomalies }: CheckResult): Markup {
  return html`<tr><th scope="row">${checker}</th><td><span class="tag ${verdict}">${VERDICT_SYMBOL[verdict]} ${verdict}</span></td><td>${anomalies.map(({ name, sentence }) => html`<p><b>${name}</b>: ${clipped(sentence, 600)}</p>`)}${anomalies.length === 0 && (reason === undefined ? 'nothing' : clipped(reason, 600))}</td></tr>`
}

function files(record: ScriptRecord): Markup {
  const nodes = membersOf(record)
  const isSimulated = record.plan.seed !== undefined
  const linked = (folder: string) =>
    nodes.map((node, i) => [i > 0 && ', ', html`<a href="${folder}/${node}/">${node}</a>`])
  return html`<section class="card" id="files" aria-labelledby="files-title"><h2 id="files-title">Files of this play</h2>
<dl class="facts">${FILES.map(([name, what]) => html`<dt><a href="${name}">${name}</a></dt><dd>${what}</dd>`)}<dt>${isSimulated ? "The members' logs" : "Copies of the members' logs"}</dt><dd>${linked('evidence')}</dd>${!isSimulated && html`<dt>What their servers wrote</dt><dd>${linked('nodes')}</dd>`}</dl>
</section>`
}

/** The facts with what proves them. */
function factSection({ facts, messages }: ScriptRecord): Markup {
  const shown = new Set(messages.map(({ n }) => n))
  const of = (kind: FactKind) => facts.filter((fact) => fact.kind === kind)
  return html`<section class="card" id="facts" aria-labelledby="facts-title"><h2 id="facts-title">What was proved</h2>
${facts.length === 0 && html`<p class="soft">The script did not come to its end, so nothing was judged.</p>`}
${group('The situation', of('reached'), shown)}${group('The guarantee', of('held'), shown)}
</section>`
}

function group(title: string, facts: readonly Fact[], shown: ReadonlySet<number>): Content {
  if (facts.length === 0) return undefined
  return html`<div class="scroll stacked fact-group" tabindex="0" role="region" aria-label="${title}"><table><caption>${title}</caption><thead><tr><th scope="col">Fact</th><th scope="col">Status</th><th scope="col">Found</th></tr></thead><tbody>${facts.map((fact) => factRow(fact, shown))}</tbody></table></div>`
}

function factRow({ name, status, sentence, proofs }: Fact, shown: ReadonlySet<number>): Markup {
  const rest = proofs.length - PROOFS_SHOWN
  return html`<tr><th scope="row">${name}</th><td><span class="tag ${FACT_TONE[status]}">${FACT_WORD[status]}</span></td><td>${clipped(sentence, 600)}${proofs.length > 0 && html`<details><summary>${proofs.length === 1 ? 'where' : `${proofs.length} places`}</summary><ul class="proofs">${proofs.slice(0, PROOFS_SHOWN).map((proof) => html`<li>${place(proof, shown)} ${clipped(proof.shows, 300)}</li>`)}${rest > 0 && html`<li>and ${rest} more in record.json</li>`}</ul></details>`}</td></tr>`
}

/** A message or an operation leads to where the page shows it, if it does. */
function place(proof: Proof, shown: ReadonlySet<number>): Content {
  if ('op' in proof) return html`<a class="mono" href="#op-${proof.op}">op ${proof.op}</a>:`
  if ('trace' in proof) {
    const label = `message ${proof.trace}`
    return shown.has(proof.trace)
      ? html`<a class="mono" href="#message-${proof.trace}">${label}</a>:`
      : html`<span class="mono">${label}</span>:`
  }
  return html`<span class="mono">${proof.node} ${proof.file}:${proof.offset}</span>:`
}

/** What clients did and saw, and what they must not conclude. */
function operationSection(record: ScriptRecord, history: History): Markup {
  const names = new Map(Object.entries(record.story.operations).map(([name, index]) => [index, name]))
  const all = [...history.operations()]
  const rows = all.slice(0, OPERATIONS_SHOWN).flatMap(({ invocation, completion }) => {
    const begun = history.op(invocation)
    const ended = completion === undefined ? undefined : history.op(completion)
    return isClientOp(begun)
      ? [operationRow(begun, ended !== undefined && isClientOp(ended) ? ended : undefined, names.get(invocation))]
      : []
  })
  return html`<section class="card" id="operations" aria-labelledby="operations-title"><h2 id="operations-title">What clients saw</h2>
${isUnacknowledged(record, history) && html`<p class="lead">The write was not acknowledged, and that is no definite failure: a later leader may commit it, or overwrite it. A client that records it as failed, or that writes it again as if it were, is wrong. It is recorded as <b>unknown</b> here.</p>`}
<div class="scroll" tabindex="0" role="region" aria-label="Operations"><table><thead><tr><th scope="col">Op</th><th scope="col">Called</th><th scope="col">Node</th><th scope="col">Function</th><th scope="col">Value</th><th scope="col">Outcome</th><th scope="col" class="number">From</th><th scope="col" class="number">To</th></tr></thead><tbody>${rows}</tbody></table></div>
${all.length > OPERATIONS_SHOWN && html`<p class="soft small">And ${all.length - OPERATIONS_SHOWN} more in history.jsonl.</p>`}
</section>`
}

function operationRow(begun: ClientOp, ended: ClientOp | undefined, name: string | undefined): Markup {
  const type = ended?.type === 'ok' || ended?.type === 'fail' ? ended.type : 'info'
  const seen: Content = type === 'ok' ? value(ended?.value ?? null, 80) : undefined
  const time = (op: ClientOp | undefined) => (op === undefined ? '' : `${(op.time / 1e9).toFixed(3)} s`)
  const anchors = [begun.index, ...(ended === undefined ? [] : [ended.index])]
  return html`<tr><th scope="row">${anchors.map((index) => html`<span id="op-${index}"></span>`)}${begun.index}</th><td>${name ?? ''}</td><td>${begun.node ?? ''}</td><td>${begun.f}${begun.key !== undefined && ` ${begun.key}`}</td><td>${value(begun.value, 60)}</td><td>${OUTCOME_WORD[type]}${seen !== undefined && html` <span class="mono">${seen}</span>`}${ended?.error !== undefined && html`<div class="soft small">${clipped(`${ended.error.code}: ${ended.error.message}`, 200)}</div>`}</td><td class="number">${time(begun)}</td><td class="number">${time(ended)}</td></tr>`
}

function isUnacknowledged({ story }: ScriptRecord, history: History): boolean {
  const index = story.operations['write']
  if (index === undefined || index >= history.length) return false
  const pair = history.columns.pair[index] ?? -1
  return pair < 0 || history.op(pair).type !== 'ok'
}
