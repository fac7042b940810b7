/**
 * Builds HTML with a tagged template that escapes every interpolated value unless it is already `Markup`. No view can
 * forget to escape, and a value from the system under test never becomes an element, an attribute or a link. Templates
 * must quote their attributes, because text and attributes are escaped in the same way.
 */
import { visible } from '../visible.ts'

/** HTML that is safe to insert unescaped. Only the functions of this file may create it. */
export class Markup {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

export type Content = Markup | string | number | undefined | false | readonly Content[]

export const NOTHING = new Markup('')

export function html(parts: TemplateStringsArray, ...contents: readonly Content[]): Markup {
  let text = parts[0] as string
  contents.forEach((content, i) => {
    text += rendered(content) + (parts[i + 1] as string)
  })
  return new Markup(text)
}

/**
 * Marks text as markup without escaping it. Use this only for the program's own text, such as a style sheet, and never
 * for raw data from a run.
 */
export function constantMarkup(text: string): Markup {
  return new Markup(text)
}

function rendered(content: Content): string {
  if (content === undefined || content === false) return ''
  if (content instanceof Markup) return content.text
  if (typeof content === 'number') return String(content)
  if (typeof content === 'string') return escaped(content)
  return content.map(rendered).join('')
}

function escaped(text: string): string {
  return visible(text)
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll("'", '&#39;')
}

export const NEWLINE = new Markup('\n')

/** Joins the parts with nothing between them. */
export function joined(...parts: readonly Content[]): Markup {
  return new Markup(rendered(parts))
}

/** Joins the parts with line breaks, which keep the source of a page readable. */
export function lines(...parts: readonly Content[]): Markup {
  return new Markup(parts.map(rendered).join('\n'))
}

/** Puts each part on a line of its own, with a line break before the first part and after the last. */
export function ownLines(...parts: readonly Content[]): Markup {
  return lines('', ...parts, '')
}

/** Writes an attribute with its leading space, or nothing if the value is undefined. */
export function attribute(
  name: 'aria-labelledby' | 'class' | 'id' | 'rx' | 'text-anchor' | 'title',
  value: string | number | undefined,
): Content {
  return value !== undefined && html` ${name}="${value}"`
}
