/**
 * Embeds a value as JSON in a script element that browsers do not execute. Every `<` is written as a JSON escape, so
 * nothing in the value can close the element or open a comment in it (HTML Living Standard 4.12.1.3).
 */
import { constantMarkup, html, type Markup } from './markup.ts'

export function dataBlock(id: string, value: unknown): Markup {
  const json = JSON.stringify(value)
    .replaceAll('<', '\\u003c')
    .replaceAll('\u2028', '\\u2028')
    .replaceAll('\u2029', '\\u2029')
  return html`<script type="application/json" id="${id}">${constantMarkup(json)}</script>`
}
