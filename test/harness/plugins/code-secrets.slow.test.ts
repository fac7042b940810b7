import { readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { filesOf } from '../../../harness/run/store/bundle.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'

/** Only `start` reveals that `word` is a password. The client serves nobody who lacks the right one. */
const STORE = `import { defineSystem } from 'ordeal'
import { word } from './login.ts'
const stored = new Map()
let served
export default defineSystem({
  name: 'store', local: true, nodes: { min: 1, max: 1 }, functions: ['read', 'write'],
  start: () => ({ command: ['sleep', '300'], environment: { DB_PASSWORD: word } }),
  ready: async ({ port }) => { if (word === ['made', 'up', 'late'].join('-')) served = port },
  client: ({ port }) => ({
    invoke: async ({ f, key, value }) => port === served
      ? { type: 'ok', value: f === 'read' ? (stored.get(key) ?? null) : stored.set(key, value) && value }
      : { type: 'fail', value, error: { code: 'LOGIN', message: 'login failed' } },
    close: async () => {},
  }),
})`

it(
  'a run keeps no secret in its copies of code, and a repeated run gets it back or asks for it',
  needs(LINUX),
  async () => {
    const cwd = temporaryFolder()
    const run = (args, env) => ordeal(args, { cwd, env })
    const having = (text) =>
      filesOf(join(cwd, 'runs')).filter((file) => readFileSync(join(cwd, 'runs', file), 'utf8').includes(text))
    writeFileSync(join(cwd, 'store.ts'), STORE)
    writeFileSync(join(cwd, 'login.ts'), "export const word: string = 'made-up-late'\n")
    await run(['run', '--system', './store.ts', '--nemesis', 'none', '--time', '300ms', '--rate', '50'])
    const folder = realpathSync(join(cwd, 'runs/latest'))
    expect(readFileSync(join(folder, 'plugins/login.ts'), 'utf8')).toContain("= '{secret:ORDEAL_SECRET_1}'")

    expect(await run(['run', folder])).toMatchObject({ exitCode: 0 })
    rmSync(join(cwd, 'login.ts'))
    expect(await run(['run', folder])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('ORDEAL_SECRET_1'),
    })
    expect(await run(['check', folder])).toMatchObject({ exitCode: 0 })
    expect(await run(['run', folder], { ORDEAL_SECRET_1: 'made-up-late' })).toMatchObject({ exitCode: 0 })
    expect(having('made-up-late')).toEqual([])
  },
)
