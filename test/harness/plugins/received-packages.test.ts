import { execFileSync } from 'node:child_process'
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { ordealCommand } from '../../../harness/execute/pasteable.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

function projectWith(files) {
  const project = realpathSync(temporaryFolder())
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true })
    writeFileSync(join(project, name), text)
  }
  return project
}

it('stored code imports the package of the project, and not one that came with its folder', () => {
  const project = projectWith({
    'node_modules/driver/index.js': 'module.exports = "own"',
    'received/node_modules/driver/index.js': 'module.exports = "received"',
    'received/run/plugins/mine.mjs': 'export { default } from "./part.mjs"',
    'received/run/plugins/part.mjs': 'export { default } from "driver"',
  })
  const script = `import { importPlugin } from '${new URL('../../../harness/plugins/import-plugin.ts', import.meta.url)}'
    console.log((await importPlugin('./mine.mjs', '${project}/received/run/plugins/mine.mjs')).exported)`
  const args = ['--conditions=ordeal-source', '--input-type=module', '--eval', script]
  expect(execFileSync(process.execPath, args, { cwd: project, encoding: 'utf8' })).toBe('own\n')
})

it('no command that is printed inside the folder of a run begins with npx', () => {
  const project = projectWith({ 'node_modules/.bin/ordeal': '', 'run/record.json': '', 'run/history.jsonl': '' })
  expect(ordealCommand({}, project)).toBe('npx ordeal')
  expect(ordealCommand({}, join(project, 'run/nodes'))).toMatch(/^node /)
})
