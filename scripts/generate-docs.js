/**
 * `npm run docs` writes the pages of docs/generated/ and removes obsolete ones. Like harness/cli/ordeal.js, it loads
 * the sources directly, so it needs no build.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const FOLDER = join(dirname(dirname(fileURLToPath(import.meta.url))), 'docs', 'generated')

await import('../harness/from-source.js')
const { referencePages } = await import('./docs/reference-pages.ts')

mkdirSync(FOLDER, { recursive: true })
const pages = referencePages()
for (const name of readdirSync(FOLDER)) if (!pages.has(name)) rmSync(join(FOLDER, name))
for (const [name, text] of pages) writeFileSync(join(FOLDER, name), text)
console.log(`${pages.size} pages in docs/generated`)
