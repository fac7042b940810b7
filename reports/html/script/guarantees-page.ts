/**
 * Renders the page of `ordeal guarantees`: committed entries survive, and uncommitted ones are rolled back or committed
 * later. For each outcome it shows the systems side by side, each with the steps of one run and links to that run's evidence.
 */

import type { History } from '../../../harness/core/history/history.ts'
import { STALLED } from '../../../harness/core/results/script-record.ts'
import { mergeVerdicts } from '../../../harness/core/verdict.ts'
import { diagnosisParagraphs } from '../../diagnosis/raft-diagnosis.ts'
import { commitOf, foundIn, totalsOfForms } from '../../form-attempts.ts'
import { asSentence, capitalized, counted, dateText, listed } from '../../format.ts'
import {
  caseOf,
  findingOf,
  firstGuess,
  formName,
  formsUnder,
  HEADINGS,
  type Heading,
  type LeftOutForm,
  type ReportedForm,
  resultOf,
  systemName,
} from '../../guarantee-cases.ts'
import { EVIDENCE, evidenceOfForms, gradeOf, notTested, systemsOf } from '../../guarantee-limits.ts'
import { commitFacts, VERDICT_SYMBOL } from '../../run-sentences.ts'
import { withNodeNames } from '../../script-roles.ts'
import { clipped, LONGEST_SENTENCE } from '../../visible.ts'
import { bulletList, card, definition, details, note, scrollable, tag, totalFigures, verdictCard } from '../blocks.ts'
import { htmlDocument } from '../document.ts'
import { anomalyQuote, findingBlocks } from '../doubts.ts'
import { type Content, constantMarkup, html, type Markup, ownLines } from '../markup.ts'
import { RAFT_STYLE } from '../raft/raft-style.ts'
import { STYLE } from '../style.ts'
import { type Column, table } from '../table.ts'
import { UNACKNOWLEDGED_WRITE } from './script-banner.ts'
import { STEPPER_SCRIPT, stepper } from './stepper.ts'
import { STEPPER_STYLE } from './stepper-style.ts'

const PAGE_STYLE = constantMarkup(`
.page { max-width: 1280px; }
.card > h2 { font-size: 22px; } .card > h2 + p { max-width: 92ch; }
.case { margin-top: 26px; font-size: 18px; }
.systems { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 320px), 1fr)); gap: 0 28px; }
.system { display: grid; grid-row: span 3; grid-template-rows: subgrid; grid-template-columns: minmax(0, 1fr);\
 margin-top: 12px; padding-top: 10px; border-top: 2px solid var(--line); }
.system :is(h3, h4) { margin: 0 0 4px; font-size: 16px; }
.forms { list-style: none; padding: 0; font-size: 13px; } .forms > li { margin-top: 8px; }
.limits, .limits dd { font-size: 14px; } .limits p + p { margin-top: 4px; } .guess { display: block; margin-top: 4px; }
.matrix { margin-top: 16px; } .matrix tbody th[scope="row"] { font-weight: 400; }
@media screen and (max-width: 640px) {
  .matrix tr { display: flex; flex-wrap: wrap; } .matrix thead th:first-child { display: none; }
  .scroll.matrix tr > * { flex: 1 1 90px; max-width: none; padding: 4px 0; border-bottom: 0; }
  .scroll.matrix tbody th { flex-basis: 100%; } .matrix tbody { display: block; border-top: 1px solid var(--line); }
}
@media print { .systems, .system { display: block; } }
`)

export type GuaranteesPage = {
  readonly forms: readonly ReportedForm[]
  readonly leftOut?: readonly LeftOutForm[]
  readonly startedAt: string
  /** Returns the address of an attempt's page, relative to this page. */
  readonly pageOf: (folder: string) => string
  readonly historyOf: (folder: string) => History | undefined
}

export function guaranteesPage(page: GuaranteesPage): string {
  const { forms, startedAt } = page
  const headings = HEADINGS.filter((heading) => formsUnder(heading, forms).length > 0)
  const found = mergeVerdicts(forms.map((form) => resultOf(form).verdict))
  const isOpen = found !== 'invalid' && page.leftOut?.some(({ isInterrupted }) => isInterrupted)
  const verdict = isOpen ? 'unknown' : found
  const headline = isOpen ? 'The command was interrupted before all scenarios had run' : headlineOf(forms)
  const attempts = forms.reduce((sum, { results }) => sum + results.length, 0)
  const subtitle = `${counted(forms.length, 'form')} · ${counted(attempts, 'attempt')} in all`
  const totals = totalsOfForms(forms)
  const commit = commitFacts(commitOf(forms))
  return htmlDocument({
    title: [`${VERDICT_SYMBOL[verdict]} ${headline}`, ...commit].join(' · '),
    brand: ['guarantees', [...commit, dateText(startedAt)].join(' · ')],
    styles: [STYLE, RAFT_STYLE, STEPPER_STYLE, PAGE_STYLE],
    main: ownLines(
      verdictCard(verdict, headline, subtitle, [
        totals && totalFigures(totals),
        forms.length > 0 && matrix(headings, forms),
        limits(page),
      ]),
      ...headings.map((heading) => section(heading, page)),
    ),
    script: STEPPER_SCRIPT,
    footer:
      'Each sequence shows one attempt: the first that did not hold, if there is one. Its own page has all of its evidence.',
  })
}

function limits({ forms, leftOut = [] }: GuaranteesPage): Content {
  const entry = (term: string, texts: readonly string[]) =>
    texts.length === 0
      ? []
      : [
          definition(
            term,
            texts.map((text) => html`<p>${capitalized(text)}</p>`),
          ),
        ]
  const entries = [
    ...entry('Diagnosis', diagnosisParagraphs(forms)),
    ...entry('Evidence', evidenceOfForms(forms)),
    ...entry('Not tested', notTested(forms, leftOut)),
  ]
  return entries.length > 0 && html`<dl class="cause limits">${entries}</dl>`
}

/** Returns the page's title. It says 'Both guarantees held' only if every case of Raft's commit and rollback passed on every system. */
function headlineOf(forms: readonly ReportedForm[]): string {
  const on = (verdict: string) => systemsOf(forms.filter((form) => resultOf(form).verdict === verdict))
  const finding =
    String(foundIn(forms.filter((form) => resultOf(form).verdict === 'invalid')).kinds) === STALLED
      ? 'A stall'
      : 'A violation'
  if (on('invalid').length > 0) return `${finding} was found on ${listed(on('invalid'))}`
  if (on('unknown').length > 0) return `Not everything was proved on ${listed(on('unknown'))}`
  const isWhole = HEADINGS.slice(0, 2)
    .flatMap(({ cases }) => cases)
    .every(({ is }) => systemsOf(forms.filter((form) => caseOf(form) === is)).length === on('valid').length)
  return `${isWhole ? 'Both guarantees' : 'The chosen scenarios'} held on ${listed(on('valid'))}`
}

function matrix(headings: readonly Heading[], forms: readonly ReportedForm[]): Markup {
  const rows = headings.flatMap((heading) => heading.cases.map((each) => ({ ...each, heading })))
  const columns: readonly Column<(typeof rows)[number]>[] = [
    {
      head: 'Guarantee',
      isRowHeader: true,
      cell: ({ is, title }) => html`<a href="#${is ?? 'other'}-case">${title}</a>`,
    },
    ...systemsOf(forms).map(
      (system): Column<(typeof rows)[number]> => ({
        head: system,
        cell: ({ is }) => caseTag(forms.filter((form) => caseOf(form) === is && systemName(form.plan) === system)),
      }),
    ),
  ]
  return scrollable('Results', table(columns, rows, { groupOf: ({ heading }) => heading.title }), 'matrix fitted')
}

function caseTag([first, ...others]: readonly ReportedForm[]): Content {
  if (first === undefined) return html`<span class="soft small">not run</span>`
  const { verdict, text } = resultOf({ ...first, results: [first, ...others].flatMap(({ results }) => results) })
  return tag(verdict, `${VERDICT_SYMBOL[verdict]} ${text}`)
}

function section(heading: Heading, page: GuaranteesPage): Markup {
  const { id, title, about, cases } = heading
  const parts = cases.map(({ is, title: caseTitle }) => {
    const bySystem = Map.groupBy(
      page.forms.filter((form) => caseOf(form) === is),
      ({ plan }) => systemName(plan),
    )
    const missing = systemsOf(page.forms).filter((system) => !bySystem.has(system))
    const columns = [...bySystem.values()].map((forms) => column(forms, cases.length > 1, page))
    return html`<div id="${is ?? 'other'}-case">${[
      cases.length > 1 && html`<h3 class="case">${caseTitle}</h3>`,
      html`<div class="systems">${columns}</div>`,
      missing.length > 0 && is !== undefined && note(`This case was not run on ${listed(missing)}.`),
    ]}</div>`
  })
  return card(
    id,
    title,
    ownLines(about !== '' && html`<p>${about}</p>`, id === 'not-committed' && UNACKNOWLEDGED_WRITE, ...parts),
  )
}

/** Builds a system's column: the steps of its first failed scenario variant, or else its first, and a list of the others. */
function column(forms: readonly ReportedForm[], isInCase: boolean, page: GuaranteesPage): Content {
  const withVerdict = (verdict: string) => forms.find((form) => resultOf(form).verdict === verdict)
  const chosen = withVerdict('invalid') ?? withVerdict('unknown') ?? forms[0]
  if (chosen === undefined) return undefined
  const { plan } = chosen
  const name = [systemName(plan), plan.version ?? plan.image ?? []].flat().join(' ')
  const title = [clipped(name, 60), ' ', caseTag(forms)]
  const stepsOf = (form: ReportedForm) =>
    form.shown &&
    stepper(form.shown.record, {
      id: `steps-${page.forms.indexOf(form)}`,
      label: `Steps of ${formName(form.plan)} on ${name}`,
      page: page.pageOf(form.shown.folder),
      history: page.historyOf(form.shown.folder),
    })
  const others = forms
    .filter((form) => form !== chosen)
    .map((form) => {
      const steps = stepsOf(form)
      return [formLine(form, page), findingsOf(form), steps && details('Its steps', steps)]
    })
  return html`<div class="system">${ownLines(
    html`<div>${isInCase ? html`<h4>${title}</h4>` : html`<h3>${title}</h3>`}<p class="small">${formLine(chosen, page)}</p>${findingsOf(chosen)}</div>`,
    html`<div>${stepsOf(chosen)}</div>`,
    html`<div>${others.length > 0 && [html`<p class="after soft small">Other forms</p>`, bulletList(others, 'forms')]}</div>`,
  )}</div>`
}

function findingsOf({ shown }: ReportedForm): Content {
  return shown && [anomalyQuote(shown.record), findingBlocks(shown.record)]
}

function formLine(form: ReportedForm, { pageOf }: GuaranteesPage): Content {
  const { plan, shown } = form
  const { verdict, text } = resultOf(form)
  const finding = shown && findingOf(form)
  const guess = shown && firstGuess(shown.record)
  const grade = gradeOf(form)
  return [
    `${clipped(asSentence(form.summary), 300)} `,
    shown &&
      finding !== undefined &&
      html`<b>${capitalized(withNodeNames(shown.record, clipped(finding, LONGEST_SENTENCE)))}.</b> `,
    shown === undefined ? formName(plan) : html`<a href="${pageOf(shown.folder)}">${formName(plan)}</a>`,
    html` <span class="plain">${VERDICT_SYMBOL[verdict]} ${text}</span>`,
    grade && html` <span class="soft">· evidence: ${EVIDENCE[grade].name}</span>`,
    guess !== undefined && html`<span class="guess">${guess}</span>`,
  ]
}
