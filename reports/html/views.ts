/**
 * Divides a page into views, with a navigation that stays at the top of the window. The page's script shows one view at
 * a time (browser/navigation.ts). Without the script, and in print, the views follow each other.
 */
import { type Content, html, joined, lines, type Markup } from './markup.ts'

export type PageTab = { readonly id: string; readonly title: string; readonly sections: readonly Content[] }

/** Returns the parts of the page for `htmlDocument`. A view without content is left out. */
export function inViews(views: readonly PageTab[]): { readonly navigation: Markup; readonly main: Markup } {
  const shown = views
    .map(({ id, title, sections }) => ({ id, title, body: joined(...sections) }))
    .filter(({ body }) => body.text !== '')
  const links = shown.map(({ id, title }) => html`<a href="#${id}">${title}</a>`)
  // The first tab has the verdict as its heading. Each other tab needs its own heading for screen readers, since it is shown alone.
  const heading = (title: string, i: number) => i > 0 && html`<h1 class="view-title">${title}</h1>`
  return {
    navigation: html`<nav class="views" aria-label="Views">${links}</nav>`,
    main: lines(
      ...shown.map(({ id, title, body }, i) => html`<div class="view" id="${id}">${heading(title, i)}${body}</div>`),
    ),
  }
}
