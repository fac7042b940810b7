import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { because } from '../../../harness/core/doubts/doubt.ts'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { findingsOfRun } from '../../../harness/core/results/finding.ts'
import { undecided } from '../../../harness/core/verdict.ts'
import { searchBranch } from '../../../harness/suite/bisect-subject.ts'
import { searchText } from '../../../harness/suite/bisect-text.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { validRun } from '../../support/sample-run.ts'

const CERTAINTY = { confidence: 0.5, rate: 1, maxAttempts: 2 }
const HEALTHY = validRun().record

const failing = (code) => ({ ...HEALTHY, verdict: 'unknown', results: [undecided('servers', because(code, code))] })
const crashed = (name) => ({
  ...HEALTHY,
  crashes: { found: [{ name, error: 'badmatch', frames: [], counts: { n1: 1 }, first: { node: 'n1', lines: [] } }] },
})

/** Each record is the result of one version. `stored` is the run that is bisected, if there is one. */
async function bisected(records, stored) {
  const runnerOf = (record) => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'scenario.json'), JSON.stringify(record.scenario))
    writeFileSync(join(folder, 'record.json'), JSON.stringify(record))
    const { verdict } = record
    const found = findingsOfRun(record).map(({ name }) => name)
    const ran = { verdict, kinds: [], folder, ...(verdict !== 'valid' && { found, failure: { cause: '' } }) }
    return { firstSeed: 1, finding: stored && findingsOfRun(stored)[0], run: async () => ran }
  }
  const runners = new Map(records.map((record, i) => [`1.0.${i}`, runnerOf(record)]))
  return searchBranch({ name: 'run', runners }, '1.0', [...runners.keys()], { certainty: CERTAINTY, out: '.' }, {})
}
const states = ({ versions }) => versions.map(({ state }) => state)

describe('a bisection', () => {
  it('follows the exit of a stored run, and takes no other finding for it', async () => {
    const exited = failing('unexpected-exit')
    const search = await bisected([exited, failing('degraded'), HEALTHY], exited)
    expect(states(search)).toEqual(['fails', 'undecided', 'passes'])
    expect(searchText(search, CERTAINTY)).toMatch(/1\.0\.0 +fails +1 failed/)
  })

  it('follows one crash through runs that are all valid', async () => {
    const [mine, other] = [crashed('crash-a-000001'), crashed('crash-b-000002')]
    const search = await bisected([other, mine], mine)
    expect([states(search), search.failures['1.0.1'].cause]).toEqual([['passes', 'fails'], 'n1, once: badmatch.'])
  })

  it.each([
    [undefined, 'undecided'],
    ['unexpected-exit', 'undecided'],
    ['lost-write', 'passes'],
  ])('for %s says of a version that died at one start: %s', async (anomaly, state) => {
    const death = new EnvironmentError('NODE_DIED', 'n1 ended with exit code 2', { facts: { node: 'n1' } })
    const run = async (seed) => (seed === 1 ? Promise.reject(death) : { verdict: 'valid', kinds: [] })
    const runners = new Map([['1.0.0', { firstSeed: 1, run }]])
    const options = { certainty: CERTAINTY, out: '.', anomaly }
    const search = await searchBranch({ name: 'run', runners }, '1.0', ['1.0.0'], options, {})
    expect(states(search)).toEqual([state])
    expect(searchText(search, CERTAINTY).includes('n1 ended with exit code 2')).toBe(state === 'undecided')
  })

  it('of options counts any finding that fails a run', async () => {
    expect(states(await bisected([failing('not-recovered'), crashed('crash-a-000001')]))).toEqual(['fails', 'passes'])
  })
})
