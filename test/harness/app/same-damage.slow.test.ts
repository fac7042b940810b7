import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, it } from 'vitest'
import { toyDatabase, underApp, underCluster } from '../../support/toy-broker/entries.ts'

const folder = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
afterAll(() => rmSync(folder, { recursive: true }))
const newFolder = () => mkdtempSync(join(folder, 'out-'))

/** The two entries have their own checkers, which name the same damage differently. */
const DAMAGE = {
  'lost-input': 'lost',
  'lost-message': 'lost',
  'duplicate-effect': 'duplicated',
  'duplicate-message': 'duplicated',
}

function damageIn({ verdict, results, reasons }) {
  const names = results.flatMap(({ anomalies }) => anomalies.map(({ name }) => DAMAGE[name] ?? name))
  return verdict === 'unknown' ? reasons : [...new Set(names)]
}

describe.concurrent.for([
  ['--app', underApp],
  ["during('service-steps')", underCluster],
])('under %s', { timeout: 120_000 }, ([, tested]) => {
  it.for([
    ['right', 'disconnect+kill-before-output+kill-before-commit+shutdown+kill-brokers', []],
    ['early-ack', 'kill-before-output', ['lost']],
    ['timed-commits', 'kill-before-output', ['lost']],
    ['starts-at-latest', 'shutdown', ['lost']],
    ['dead-letter', 'disconnect', []],
    ['ignores-errors', 'disconnect', ['lost'], { hasDatabase: true }],
    ['right', 'kill-before-commit', ['duplicated'], { duplicates: 'forbidden' }],
  ])('the service %s meets %s with the damage %j', async ([style, steps, damage, more = {}], { expect }) => {
    const { hasDatabase, ...options } = more
    const out = newFolder()
    const database = hasDatabase ? await toyDatabase(out) : undefined
    expect(damageIn(await tested(style, { steps, out, database, ...options }))).toEqual(damage)
  })
})

it.concurrent.for([
  ['says that it could not', (toy) => toy.wait('200ms'), 1],
  ['has no such warning if it could', undefined, 0],
])("during('service-steps') %s keep a partition empty", async ([, before, count], { expect }) => {
  const { verdict, notChecked = [] } = await underCluster('right', { steps: 'shutdown', out: newFolder(), before })
  expect(verdict).toBe('valid')
  expect(notChecked.filter((sentence) => sentence.includes('latest offset'))).toHaveLength(count)
})
