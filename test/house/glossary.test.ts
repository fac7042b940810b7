import { expect, it } from 'vitest'
import { pages } from '../support/markdown.ts'

/** Returns the terms in the first column of a page's tables. A row that names several terms counts each of them. */
const termsOf = (text: string) =>
  [...text.matchAll(/^\| (?!term \|)(.+?) \|/gm)].flatMap(([, cell = '']) => cell.split(', '))

it('the glossary for users has at most 40 terms', () => {
  const terms = termsOf(pages().find(({ path }) => path === 'docs/reference/glossary.md')?.text ?? '')
  expect(terms).toEqual(expect.arrayContaining(['plan', 'scenario']))
  expect(terms.length).toBeLessThanOrEqual(40)
})
