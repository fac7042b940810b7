/**
 * Wraps every page in one static file that loads nothing. The content security policy (W3C CSP Level 3) allows exactly
 * one style sheet and one script, each by its hash. Whatever a value from the system under test contains, it cannot
 * cause a request, load an image, add an inline style or handler, or run another script.
 */
import { createHash } from 'node:crypto'
import { type Content, html, type Markup, NOTHING } from './markup.ts'

export type PageParts = {
  readonly title: string
  /** The texts at the left and at the right of the page's header line. */
  readonly brand: readonly [what: string, which: string]
  /** The links that stay at the top of the window (views.ts). */
  readonly navigation?: Markup
  readonly styles: readonly Markup[]
  readonly main: Content
  readonly footer: string
  readonly script?: Markup
}

export function htmlDocument({ title, brand, navigation, styles, main, footer, script }: PageParts): string {
  const style = styles.map(({ text }) => text).join('')
  const page = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy(style, script)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">
<title>${title}</title>
<style>${styles}</style>
</head>
<body>
<div class="page">
<header class="brand"><span><b>ordeal</b> ${brand[0]}</span>${navigation}<span>${brand[1]}</span></header>
<main>
${main}
</main>
<footer>${footer}</footer>
</div>
${script === undefined ? NOTHING : html`<script>${script}</script>`}</body>
</html>
`
  return page.text
}

/** Gives a finished page a link to the page of its suite, in place of any earlier one. Merging shards changes where that page is. */
export function withSuiteLink(page: string, address: string): string {
  return withLink(page, html`<a rel="up" href="${address}">← Suite</a> · `.text)
}

/** Copies the suite's link from an earlier version of the page. That may be a stranger's file, so only a relative link is copied. */
export function withSuiteLinkOf(earlier: string, page: string): string {
  return withLink(page, /<a rel="up" href="\.\.\/[^"<>]*">← Suite<\/a> · /.exec(earlier)?.[0] ?? '')
}

function withLink(page: string, link: string): string {
  return page.replace(/(<header class="brand"><span>)(?:<a rel="up".*?<\/a> · )?/, (_, start) => start + link)
}

function policy(style: string, script: Markup | undefined): string {
  const scripts = script === undefined ? '' : `script-src '${hashOf(script.text)}'; `
  return `default-src 'none'; ${scripts}style-src '${hashOf(style)}'; base-uri 'none'; form-action 'none'`
}

function hashOf(text: string): string {
  return `sha256-${createHash('sha256').update(text).digest('base64')}`
}
