import { spawnSync } from 'node:child_process'
import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { temporaryFolder } from './ordeal-command.ts'
import { ROOT } from './source-files.ts'

const TESTS = `import { describe, it } from 'vitest'
import { excused, needs, tools } from ${JSON.stringify(join(ROOT, 'test/support/prerequisites.ts'))}
it('runs', needs(undefined, tools('sh')), () => {})
describe('a block', needs(undefined, tools('sh', 'no-such-tool')), () => it('needs a tool', () => {}))
it('needs an image', ({ skip }) => skip(excused('the image is missing\\nBuild it.')))
`

function runTests(ORDEAL_CONTAINERS) {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, 'a.test.js'), TESTS)
  symlinkSync(join(ROOT, 'node_modules'), join(cwd, 'node_modules'))
  const reporter = join(ROOT, 'test/support/plain-line-reporter.ts')
  const args = [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', '--no-cache', '--reporter', reporter]
  return spawnSync(process.execPath, args, { cwd, env: { ...process.env, ORDEAL_CONTAINERS }, encoding: 'utf8' })
}

it('a test run passes without a prerequisite, and its last lines say what was skipped and why', () => {
  expect(runTests('')).toMatchObject({
    status: 0,
    stdout: `
1 test was skipped, because no-such-tool is not installed
  - a.test.js: a block > needs a tool

1 test was skipped, because the image is missing
  Build it.
  - a.test.js: needs an image

1 passed, 0 failed, 2 skipped
`,
  })
})

it('a missing prerequisite fails a test run under ORDEAL_CONTAINERS=required', () => {
  expect(runTests('required')).toMatchObject({ status: 1, stdout: '\n0 passed, 1 failed\n' })
})
