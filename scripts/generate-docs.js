/**
 * `npm run docs` writes the pages of docs/generated/ and removes obsolete ones. It also writes the generated types and JSON Schemas.
 * Like harness/cli/ordeal.js, it loads the sources directly, so it needs no build.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)))
const FOLDER = join(ROOT, 'docs', 'generated')

await import('../harness/from-source.js')
const { OPTION_FILES } = await import('./docs/option-files.ts')
const { referencePages } = await import('./docs/reference-pages.ts')
const { PLAN_SCHEMA_FILE, planSchemaText } = await import('./docs/plan-schema.ts')
const { generatedSources } = await import('./docs/plan-sources.ts')

for (const [path, text] of Object.entries(OPTION_FILES)) writeFileSync(join(ROOT, path), text)
for (const [path, text] of generatedSources()) writeFileSync(join(ROOT, path), text)
mkdirSync(FOLDER, { recursive: true })
const pages = referencePages()
for (const name of readdirSync(FOLDER)) if (!pages.has(name)) rmSync(join(FOLDER, name))
for (const [name, text] of pages) writeFileSync(join(FOLDER, name), text)
writeFileSync(join(ROOT, PLAN_SCHEMA_FILE), planSchemaText())
console.log(`Wrote ${pages.size} pages in docs/generated, the JSON Schemas and the generated sources.`)
