/** Parses the Markdown of the docs as far as the tests in test/house need it: links, headings and code. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './source-files.ts'

export type Page = { readonly path: string; readonly text: string }

/** A fenced or indented block of code. `language` is empty if the block names none. */
export type CodeBlock = { readonly language: string; readonly code: string }

/** Returns the Markdown pages at the top of the project and in docs/, and the READMEs of the two checker packages. */
export function pages(): readonly Page[] {
  const inDocs = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`)
  return [
    'README.md',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'checkers/isolation-ts/README.md',
    'checkers/porcupine-ts/README.md',
    ...inDocs.sort(),
  ].map((path) => ({
    path,
    text: readFileSync(join(ROOT, path), 'utf8'),
  }))
}

const FENCED = /^```(\w*)\n(.*?)^```$/gms

export function codeBlocks({ text }: Page): readonly CodeBlock[] {
  const fenced = [...text.matchAll(FENCED)].map(([, language = '', code = '']) => ({ language, code }))
  const indented = [...text.replace(FENCED, '').matchAll(/(?<=\n\n)(?: {4}.*\n|\n(?= {4}))+/g)]
  return [...fenced, ...indented.map(([code]) => ({ language: '', code: code.replace(/^ {4}/gm, '') }))]
}

/** Returns the text of a page without its code blocks. */
export function prose({ text }: Page): string {
  return text.replace(FENCED, '').replace(/(?<=\n\n)(?: {4}.*\n|\n(?= {4}))+/g, '')
}

/** Returns the code spans of a page: the texts between backticks within one line. */
export function inlineCode(page: Page): readonly string[] {
  return [...prose(page).matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code)
}

/** Returns the targets of the page's links, which have the form `[text](target)`. */
export function links(page: Page): readonly string[] {
  return [...prose(page).matchAll(/\]\(([^)\s]+)\)/g)].map(([, target = '']) => target)
}

/** Returns the anchors of the page's headings, as common Markdown renderers derive them. */
export function anchors(page: Page): readonly string[] {
  return [...prose(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
}
