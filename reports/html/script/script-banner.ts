/** Builds the top of an attempt's page, which shows the situation that the script forced and the outcome. */

import { CHECKERS_FACT, concludeFacts, type ScenarioOutcome } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { areOnlyAssertions } from '../../../harness/core/results/assertion.ts'
import { kindsOf } from '../../../harness/core/results/expectation.ts'
import { isStallName, type ScriptRecord, whyNotReached } from '../../../harness/core/results/script-record.ts'
import { chosenSettings } from '../../declared.ts'
import { safeSettingsStep } from '../../diagnosis/next-step.ts'
import { provedCauses } from '../../diagnosis/raft-diagnosis.ts'
import { blamedRows, settingSentences } from '../../diagnosis/setting-sentences.ts'
import { leadFinding } from '../../doubt-sentences.ts'
import { capitalized, counted } from '../../format.ts'
import { firstGuess, observationsOf, systemName } from '../../guarantee-cases.ts'
import { evidenceText } from '../../guarantee-limits.ts'
import type { PlanSource } from '../../plan-sources.ts'
import { withNodeNames } from '../../script-roles.ts'
import { stageTimes } from '../../timings.ts'
import { clipped, LONGEST_SENTENCE } from '../../visible.ts'
import { definition, keyFigure, tag, totalFigures, verdictCard } from '../blocks.ts'
import { confirmationList } from '../confirmation.ts'
import { crashBlocks } from '../crashes.ts'
import { anomalyQuote, findingBlocks } from '../doubts.ts'
import { type Content, html, type Markup, NEWLINE, ownLines } from '../markup.ts'
import { failedLines } from '../plan-source.ts'
import { safetySummary } from '../settings.ts'
import { watchTable } from '../watch-table.ts'
import { stepper } from './stepper.ts'

const HEADLINE: Readonly<Record<ScenarioOutcome, string>> = {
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

/** Only this many facts are shown at the top of the page. The first facts are the closest to the cause. */
const REFUTED_SHOWN = 4

/** Returns the banner's title and explanation. A violation that a checker found overrides the scenario's own passing assertions. */
export function attemptHeadline(record: ScriptRecord): readonly [headline: string, meaning: string] {
  const { outcome, verdict, facts } = record
  const anomalies = record.results.flatMap((result) => result.anomalies)
  if (areOnlyAssertions(anomalies.map(({ name }) => name)))
    return [clipped(anomalies[0]?.headline ?? '', 300), 'The scenario stopped there. The checkers found no violation.']
  const finding = leadFinding(record)
  if (finding !== undefined)
    return [
      clipped(finding.sentence, 300),
      outcome === 'held' ? 'The facts of the scenario are proved.' : MEANING[outcome],
    ]
  const observed = observationsOf(record).map(({ headline }) => headline)
  if (observed.length > 0) return [observed.join('. '), '']
  const isByCheckers = facts.some(({ name }) => name === CHECKERS_FACT)
  if (verdict === 'invalid' && (concludeFacts(facts) !== 'violated' || isByCheckers)) {
    const ofFacts =
      outcome !== 'not reached' && concludeFacts(facts) === 'held'
        ? 'The facts of the scenario are proved, but they do not cover this violation.'
        : ''
    const ofSituation =
      outcome === 'not reached'
        ? 'It is not certain that the situation was reached, but the violation counts anyway.'
        : ''
    return ['A checker found a violation', ofFacts + ofSituation]
  }
  if (outcome === 'held' && verdict === 'unknown')
    return [HEADLINE.undecided, 'The facts of the scenario are proved, but a checker could not decide.']
  if (outcome === 'held' && isByCheckers)
    return ['The checkers found no violation', 'The script ran to its end, and what clients saw is valid.']
  return [HEADLINE[outcome], MEANING[outcome]]
}

export const UNACKNOWLEDGED_WRITE = html`<p class="lesson"><b>A write that seems to have failed may still be committed.</b> \
A later leader may overwrite it, or commit it. So after an error, a client must treat the outcome as unknown. \
It can read to find out, or retry with an id by which a duplicate is dropped.</p>`

/** `logs` has what the nodes logged during each step. */
export function scriptBanner(
  record: ScriptRecord,
  history: History,
  logs: readonly Content[],
  sources: readonly PlanSource[],
): Markup {
  const { plan, verdict, upstream, stopped, warnings } = record
  const settings = chosenSettings({ ...plan, ...plan.load }, record.declared).map((setting) => [
    ' ',
    tag('setting', clipped(setting, 60)),
  ])
  const subtitle = [scriptTitle(record), settings]
  const [headline, meaning] = attemptHeadline(record)
  const [missed, lead] = [whyNotReached(record), leadSentence(record)]
  const command = html`<code aria-labelledby="replay-label" role="group">${shortReplay(record)}</code>`
  return verdictCard(verdict, withGuarantee(headline, record), subtitle, [
    [
      lead !== undefined && html`<p class="lead">${clipped(lead, LONGEST_SENTENCE)}.</p>`,
      [failedLines(record, sources), anomalyQuote(record), findingBlocks(record), crashBlocks(record), causes(record)],
    ],
    missed !== undefined &&
      html`<p class="lead">${stopped === undefined ? 'Not proved:' : 'The attempt stopped early:'} ${clipped(missed, 800)}</p>`,
    stepper(record, { id: 'steps', label: 'Steps of the attempt', page: '', history, logs }),
    [record.totals && totalFigures(record.totals), safetySummary(record), explanation(record)],
    meaning !== '' && html`<p class="lead">${meaning}</p>`,
    warnings !== undefined && html`<p class="lead">Warning: ${clipped(warnings.join(' '), 800)}</p>`,
    upstream !== undefined && html`<p class="lead">About ${upstream}.</p>`,
    // Omit the note that a failed write may still commit if a cause is suggested, since it would seem to excuse the bug.
    record.violations === undefined &&
      record.facts.every(({ guess }) => guess === undefined) &&
      isUnacknowledged(record, history) &&
      UNACKNOWLEDGED_WRITE,
    [watchTable(record.results.flatMap(({ anomalies }) => anomalies)[0]), confirmationList(record), figures(record)],
    html`<div class="replay"><span class="soft small" id="replay-label">Run it again</span>${command}</div>`,
  ])
}

/** The guarantee's source in the Raft paper is left to the row `Promised`. */
function withGuarantee(headline: string, { summary }: ScriptRecord): string {
  const isOfGuarantee = headline === HEADLINE.held || headline === HEADLINE.violated
  return isOfGuarantee ? `${headline}: ${clipped(summary.replace(/ \([^()]*\)$/, ''), 160)}` : headline
}

/** Returns the sentence of a stall, if nothing worse was found. */
function leadingStall({ stall, violations }: ScriptRecord): string | undefined {
  return isStallName(String(violations)) && stall?.status === 'found' ? stall.sentence : undefined
}

function leadSentence(record: ScriptRecord): string | undefined {
  return record.damage?.sentence ?? leadingStall(record)
}

function causes(record: ScriptRecord): Content {
  const entries = provedCauses(record).map(({ name, mistake, rule }) =>
    definition('Cause', html`<p><b>${mistake}</b> (${name})<br>Raft paper: ${rule}</p>`),
  )
  return entries.length > 0 && html`<dl class="cause">${entries}</dl>`
}

function explanation(record: ScriptRecord): Markup {
  const { plan, verdict, summary, facts, results } = record
  const { T, i } = record.story.numbers
  const stall = leadingStall(record)
  const steps = record.sequence === undefined ? record.story.moments.flatMap(({ sentence }) => sentence ?? []) : []
  // A sequence of steps needs a conclusion. If the guarantee held, the proved facts are that conclusion.
  const shown = steps.length > 0 && verdict === 'valid' ? 'proved' : 'refuted'
  const ofFacts = facts.filter(
    ({ kind, status, name }) => kind === 'held' && status === shown && name !== CHECKERS_FACT,
  )
  const ofTerms = results.find(({ checker }) => checker === 'terms')?.anomalies ?? []
  const found = (ofFacts.length > 0 ? [...ofFacts, ...ofTerms] : results.flatMap(({ anomalies }) => anomalies))
    .filter(({ sentence }) => sentence !== leadSentence(record))
    .slice(0, REFUTED_SHOWN)
    .map(({ sentence }) => html`<p>${withNodeNames(record, clipped(sentence, LONGEST_SENTENCE))}</p>`)
  const why = settingSentences(plan, undefined, record.declared).join(' ')
  // No setting is blamed for an assertion, whose meaning only the user knows.
  const isViolated = verdict === 'invalid' && !areOnlyAssertions(kindsOf(record))
  const next = safeSettingsStep(blamedRows(plan, undefined, record.declared))
  const sequence = html`<ol class="sequence">${steps.map((step) => html`<li>${clipped(step, 300)}</li>`)}</ol>`
  const namesEntry = steps.length === 0 && record.sequence === undefined && T !== undefined && i !== undefined
  const [guess, evidence] = [firstGuess(record), evidenceText(record)]
  const entries = [
    // A stall breaks no guarantee, and may have kept the script from testing one.
    stall === undefined && definition('Promised', `${capitalized(clipped(summary, 300))}.`),
    NEWLINE,
    steps.length > 0 && definition('Sequence', sequence),
    found.length > 0 && definition('Found', found),
    isViolated && why !== '' && definition('Why', why),
    isViolated && next !== undefined && definition('Next', next),
    guess !== undefined && definition('Hint', guess),
    evidence !== undefined && definition('Evidence', capitalized(evidence)),
    namesEntry && definition('The entry', `(${T}, ${i}): the entry of term ${T} at index ${i}`),
  ]
  return html`<dl class="cause">${entries}</dl>`
}

function isUnacknowledged({ story }: ScriptRecord, history: History): boolean {
  const index = story.operations['write']
  if (index === undefined || index >= history.length) return false
  const pair = history.columns.pair[index] ?? -1
  return pair < 0 || history.op(pair).type === 'info'
}

function figures({ plan, timings, facts }: ScriptRecord): Markup {
  const proved = facts.filter(({ status }) => status === 'proved').length
  const time = (name: string, ms: number) => keyFigure(name, `${(ms / 1000).toFixed(1)} s`)
  const all = [keyFigure('Facts proved', `${proved} of ${facts.length}`), keyFigure('Attempt', plan.attempt)]
  if (plan.load !== undefined) all.push(keyFigure('Workload', plan.load.workload))
  if (plan.seed !== undefined) all.push(keyFigure('Seed', plan.seed), time('Simulated time', timings.scriptMs))
  else all.push(...stageTimes(timings).map(([name, spent]) => keyFigure(name, spent)))
  return html`<dl class="figures">${ownLines(...all)}</dl>`
}

/** Returns the replay command without the settings that are at their defaults. */
function shortReplay({ replay, plan, declared }: ScriptRecord): string {
  if (plan.configuration !== undefined) return replay
  const chosen = chosenSettings({ ...plan, ...plan.load }, declared)
  return replay.replaceAll(/ --set ([\w-]+=\S+)/g, (option, setting) => (chosen.includes(setting) ? option : ''))
}

export function scriptTitle({ plan }: ScriptRecord): string {
  const version = plan.version ?? plan.image
  return `${plan.scenario}:${plan.form} · ${systemName(plan)}${version === undefined ? '' : ` ${version}`} · ${counted(plan.nodes, 'node')}`
}
