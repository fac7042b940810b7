/** Runs a suite as CI does, and reads its pages as the user would who has downloaded them. */
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

const SUITE = `system: raft-kv
rate: 20
seeds: [1]
include:
  - { name: payments-failover, nemesis: ./failover.mjs }
  - { name: plain-data, maxOutage: 100ms, nemesis: [{ at: 1s, kill: leader, for: 2s }] }
`
const PLAN = `import assert from 'node:assert'
import { plan } from 'ordeal'

export default plan(function* (t) {
  yield* t.kill('leader', { at: '1s', for: '1s' })
  assert(1 + 1 === 3, 'the sum is wrong')
})
`

it("a run of a suite has its cell's name and the commit, its failed assertion, and commands that work elsewhere", async () => {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, 'suite.yaml'), SUITE)
  writeFileSync(join(cwd, 'failover.mjs'), PLAN)
  const commit = '0123456789abcdef0123456789abcdef01234567'
  const { exitCode, stderr } = await ordeal(['suite', 'suite.yaml', '--out', 'out'], {
    cwd,
    env: { GITHUB_SHA: commit },
  })
  expect(exitCode, stderr).toBe(1)
  const read = (pattern) => globSync(`out/${pattern}`, { cwd }).map((path) => readFileSync(join(cwd, path), 'utf8'))
  const pageOf = (name) =>
    read('**/report.html').find((page) => page.includes(`invalid · ${name} · commit 01234567 · `))
  const [firstScreen] = pageOf('payments-failover').split('More about this run')
  expect(firstScreen).toContain('assert(1 + 1 === 3')
  expect(pageOf('payments-failover')).toMatch(/>ordeal run \S+ --trust-plugins<\/code>/)
  expect(pageOf('plain-data')).not.toContain('--trust-plugins')
  expect(read('index.html')[0].match(/>ordeal run \S+ --trust-plugins<\/code>/g)).toHaveLength(1)
  for (const junit of [read('*.xml')[0], ...read('**/junit.xml')])
    expect(junit).toContain(`<property name="commit" value="${commit}"/>`)
})

it("an attempt of a scenario has its cell's name and the commit", async () => {
  const cwd = temporaryFolder()
  const cell = { name: 'survives', system: 'raft-kv', scenario: 'leader-crash-after-commit:small', seeds: [1] }
  writeFileSync(join(cwd, 'suite.json'), JSON.stringify({ include: [cell] }))
  await ordeal(['suite', 'suite.json', '--out', 'out'], { cwd, env: { GITHUB_SHA: '0123456789abcdef' } })
  const read = (pattern) => readFileSync(join(cwd, globSync(`out/**/${pattern}`, { cwd })[0]), 'utf8')
  await ordeal(['report', globSync('out/**/*-try1', { cwd })[0]], { cwd })
  expect(read('report.html')).toContain('held · survives · commit 01234567 · ')
  expect(read('guarantees*.html')).toContain(' · commit 01234567</title>')
  expect(read('*-try1/junit.xml')).toContain('<property name="commit" value="0123456789abcdef"/>')
})
