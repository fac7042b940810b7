/** The stored results: one file for each suite, with one line of JSON for the newest result of each case. */
import { existsSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { ROOT } from './ordeal.ts'
import { readJsonLines } from './records.ts'

export const PUBLISHED_RESULTS = join(ROOT, 'docs', 'measured', 'results')
/** ACCEPTANCE_RESULTS names another folder, so that a trial on a busy machine does not replace the published figures. */
export const RESULTS = resolve(process.env.ACCEPTANCE_RESULTS || PUBLISHED_RESULTS)

export function readSuite(folder, suite) {
  const path = join(folder, `${suite}.jsonl`)
  return existsSync(path) ? readJsonLines(path) : []
}

/** Returns the results of all suites in the folder, by the name of the suite. */
export function readResults(folder) {
  const suites = readdirSync(folder)
    .filter((name) => name.endsWith('.jsonl'))
    .map((name) => basename(name, '.jsonl'))
  return Object.fromEntries(suites.map((suite) => [suite, readSuite(folder, suite)]))
}

/** Stores the result in place of the case's earlier one. The file is replaced atomically, so an interrupt loses nothing. */
export function storeResult(folder, suite, result) {
  const byCase = new Map([...readSuite(folder, suite), result].map((each) => [each.case, each]))
  const path = join(folder, `${suite}.jsonl`)
  writeFileSync(`${path}.new`, [...byCase.values()].map((each) => `${JSON.stringify(each)}\n`).join(''))
  renameSync(`${path}.new`, path)
}
