import { expect, it } from 'vitest'
import { suitePage } from '../../reports/suite/page.ts'
import { suiteSummary } from '../../reports/suite/summary.ts'

const RESULT = { format: 1, name: 's', file: 's.yaml', status: 'failed', cells: [], problems: [], notes: [] }

function failing(failure) {
  const runs = [{ seed: 1, verdict: 'invalid', status: 'failed', seconds: 1, failure }]
  return { ...RESULT, cells: [{ name: 'c', line: 1, drawsSeeds: false, status: 'failed', runs, notRun: [] }] }
}

it.each([
  [undefined, 'shard-1-of-2-x/kv/2027Z-1'],
  [{ index: 1, total: 2 }, 'kv/2027Z-1'],
])('the page of the shard %j gives the path of an unjudged run from its own folder', (shard, path) => {
  const notes = ["c, seed 1: not judged. To judge it: ordeal check 'my shards/shard-1-of-2-x/kv/2027Z-1'"]
  expect(suitePage({ ...RESULT, shard, notes }, { command: 'npx ordeal' })).toContain(
    `<code data-folder="./${path}">npx ordeal check ${path}</code>`,
  )
})

it('a failure of an earlier release, which has no rows, shows its cause and its own command', () => {
  const result = failing({ kind: 'lost-write', cause: 'It was lost.', witness: '', repeat: 'ordeal run --seed 1' })
  expect(suitePage(result)).toMatch(/<dt>Cause<\/dt><dd>It was lost\.<.*>ordeal run --seed 1<\/code>/s)
  expect(suiteSummary(result)).toMatch(/\*\*Cause:\*\* It was lost\..* {4}ordeal run --seed 1/s)
})

it('the headline, the rows and the command of a failure stay text', () => {
  const text = '<img src=x>'
  const rows = [{ label: text, text }]
  const result = failing({ kind: 'k', cause: '', headline: text, rows, witness: '', repeat: '', suiteCommand: text })
  expect(suitePage(result)).not.toContain('<img')
  expect(suiteSummary(result).replace(`    ${text}`, '')).not.toMatch(/[^\\]<img/)
})
