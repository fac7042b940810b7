/**
 * Checks that the tables in docs/measured match the stored results, and that every stored result belongs to an existing
 * acceptance case. No case is run.
 */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { SUITES } from './suites.ts'
import { ROOT } from './support/ordeal.ts'
import { PUBLISHED_RESULTS, readResults } from './support/results.ts'
import { derivedPages, MORE, README } from './tables/pages.ts'

const RESULTS = Object.entries(readResults(PUBLISHED_RESULTS)).flatMap(([suite, results]) =>
  results.map((result) => ({ ...result, suite })),
)
const PAGE = readFileSync(README, 'utf8') + readFileSync(MORE, 'utf8')

const git = (...args) => spawnSync('git', args, { cwd: ROOT, encoding: 'utf8', maxBuffer: 1 << 26 }).stdout ?? ''
const repeatedIn = (names) => names.filter((name, at) => names.indexOf(name) !== at)

describe('the stored results', () => {
  it('each belong to an existing case of their suite', () => {
    expect(RESULTS.length).toBeGreaterThan(100)
    const orphans = RESULTS.filter((result) => SUITES[result.suite]?.[result.case] === undefined)
    expect(orphans.map((result) => result.case)).toEqual([])
  })

  it('contain at most one result for each case', () => {
    expect(repeatedIn(RESULTS.map((result) => result.case))).toEqual([])
  })

  it('each name their release of ordeal', () => {
    expect(RESULTS.filter(({ ordeal }) => !/^\d+\.\d+\.\d+/.test(ordeal))).toEqual([])
  })

  it('name commits that exist in the git history, unless the clone is shallow', () => {
    const commits = RESULTS.map(({ commit }) => commit)
    expect(commits.filter((commit) => !/^[0-9a-f]{7,40}$/.test(commit))).toEqual([])
    if (git('rev-parse', '--is-shallow-repository').trim() !== 'false') return
    const history = `\n${git('rev-list', 'HEAD')}`
    expect(commits.filter((commit) => !history.includes(`\n${commit}`))).toEqual([])
  })
})

describe('docs/measured', () => {
  // After a change to a table's code, `npx vitest run test/acceptance/measurements.test.ts -u` rewrites the pages.
  it('has exactly the tables that the stored results produce', async () => {
    for (const [path, text] of Object.entries(derivedPages())) await expect(text).toMatchFileSnapshot(path)
  })

  it('shows every case that missed its target, as a figure or as a limit', () => {
    const hidden = RESULTS.filter((result) => !result.met && !PAGE.includes(`\`${result.case}\``))
    expect(hidden.map((result) => result.case)).toEqual([])
  })
})

it('no two acceptance cases or suites have the same name', () => {
  expect(repeatedIn([...Object.keys(SUITES), ...Object.values(SUITES).flatMap(Object.keys)])).toEqual([])
})
