/** The blocks that pages are built from, apart from tables (table.ts) and drawings (svg.ts). */
import type { Totals } from '../../harness/core/results/totals.ts'
import type { CheckResult } from '../../harness/core/verdict.ts'
import { capitalized } from '../format.ts'
import { VERDICT_SYMBOL } from '../run-sentences.ts'
import { amountText, DAMAGES, type Damages, remarkOn, shownDamages } from '../total-sentences.ts'
import { attribute, type Content, html, type Markup, ownLines } from './markup.ts'

/** Builds a section of a page. Links reach it by `id`, and screen readers announce it by its title. */
export function card(id: string, title: string, body: Content): Markup {
  return cardFrame({ id, labelledBy: `${id}-title` }, html`<h2 id="${id}-title">${title}</h2>${body}`)
}

type CardFrame = { readonly id?: string; readonly class?: string; readonly labelledBy?: string }

/** Builds the box of a card around content that brings its own heading. */
export function cardFrame({ id, class: extra, labelledBy }: CardFrame, content: Content): Markup {
  const attributes = [attribute('id', id), attribute('aria-labelledby', labelledBy)]
  return html`<section class="card${extra !== undefined && ` ${extra}`}"${attributes}>${content}</section>`
}

/** Builds the first card of a page, in the colour of the verdict. Each part of `body` goes on its own line. */
export function verdictCard(
  verdict: CheckResult['verdict'],
  headline: string,
  subtitle: Content,
  body: readonly Content[],
): Markup {
  const symbol = html`<div class="symbol" aria-hidden="true">${VERDICT_SYMBOL[verdict]}</div>`
  const head = html`<div class="verdict">${symbol}<div><h1 id="verdict">${headline}</h1><p>${subtitle}</p></div></div>`
  return cardFrame({ class: `banner ${verdict}`, labelledBy: 'verdict' }, ownLines(head, ...body))
}

/** Wraps content that may be wider than the page. The wrapper takes the focus, so the keyboard can scroll it. */
export function scrollable(label: string, content: Content, extraClass?: string): Markup {
  const classes = extraClass === undefined ? 'scroll' : `scroll ${extraClass}`
  return html`<div class="${classes}" tabindex="0" role="region" aria-label="${label}">${content}</div>`
}

export function details(summary: Content, body: Content, extraClass?: string, isOpen = false): Markup {
  const attributes = [attribute('class', extraClass), isOpen && html` open=""`]
  return html`<details${attributes}><summary>${summary}</summary>${body}</details>`
}

export function tag(tone: string, content: Content): Markup {
  return html`<span class="tag ${tone}">${content}</span>`
}

export function verdictTag(verdict: CheckResult['verdict']): Markup {
  return tag(verdict, `${VERDICT_SYMBOL[verdict]} ${verdict.replace('-', ' ')}`)
}

/** Builds a paragraph in small grey print. */
export function note(content: Content): Markup {
  return html`<p class="soft small">${content}</p>`
}

export function bulletList(items: readonly Content[], classes?: string): Markup {
  return html`<ul${attribute('class', classes)}>${items.map((item) => html`<li>${item}</li>`)}</ul>`
}

export function definition(term: Content, description: Content): Markup {
  return html`<dt>${term}</dt><dd>${description}</dd>`
}

export function factList(facts: readonly (readonly [term: Content, description: Content])[]): Markup {
  return html`<dl class="facts">${facts.map(([term, description]) => definition(term, description))}</dl>`
}

/** Builds one of the large figures below a verdict. */
export function keyFigure(name: string, value: Content, remark?: string): Markup {
  return html`<div>${definition(name, [value, remark !== undefined && html`<small>${remark}</small>`])}</div>`
}

export function totalFigures(all: Totals, possible: Damages = DAMAGES): Content {
  const damages = shownDamages(all, possible)
  if (damages.length === 0) return undefined
  const damage = damages.map(({ name, label }) => {
    const { count = 0, isExact, isAllowed } = all[name] ?? {}
    const tone = count === 0 && !isExact ? 'soft' : count > 0 && !isAllowed ? 'damaged' : 'plain'
    return keyFigure(
      capitalized(label),
      html`<span class="${tone}">${amountText(all[name])}</span>`,
      remarkOn(all, name),
    )
  })
  const acknowledged = keyFigure(capitalized(`${all.noun}s ${all.verb}`), amountText(all.acknowledged))
  return html`<dl class="figures totals">${acknowledged}${damage}</dl>`
}
