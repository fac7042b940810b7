import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { OPTION_FILES } from '../../scripts/docs/option-files.ts'
import { PLAN_SCHEMA_FILE, planSchemaText } from '../../scripts/docs/plan-schema.ts'
import { generatedSources } from '../../scripts/docs/plan-sources.ts'
import { referencePages } from '../../scripts/docs/reference-pages.ts'
import { ROOT } from '../support/source-files.ts'

const FOLDER = join(ROOT, 'docs/generated')
const STALE = 'docs/generated is stale: run `npm run docs` and commit what it writes'

it.each(Object.entries(OPTION_FILES))(
  '%s equals what `npm run docs` writes from the table of options',
  (path, text) => {
    expect(readFileSync(join(ROOT, path), 'utf8')).toBe(text)
  },
)

describe('docs/generated', () => {
  const expected = referencePages()

  it('contains exactly the pages that `npm run docs` generates', () => {
    expect(readdirSync(FOLDER).sort(), STALE).toEqual([...expected.keys()].sort())
  })

  it.each([...expected])('%s equals the page that is generated from the current source', (name, text) => {
    expect(readFileSync(join(FOLDER, name), 'utf8'), STALE).toBe(text)
  })

  it.each([...expected])('%s has as many cells in every table row as in the table’s header', (_name, text) => {
    const tables = text.match(/(?:^\|.*\n)+/gm) ?? []
    const cells = (row: string) => row.split(/(?<!\\)\|/).length
    const broken = tables.flatMap((table) => {
      const [head = '', ...rows] = table.trimEnd().split('\n')
      return rows.filter((row) => cells(row) !== cells(head))
    })
    expect(broken).toEqual([])
  })
})

describe('what is generated from the declarations of families and verbs', () => {
  it.each([...generatedSources(), [PLAN_SCHEMA_FILE, planSchemaText()]])('is current in %s', (path, text) => {
    expect(readFileSync(join(ROOT, path), 'utf8'), 'Run `npm run docs`, and commit what it writes.').toBe(text)
  })
})
