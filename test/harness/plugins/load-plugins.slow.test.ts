import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { PluginError } from '../../../harness/core/errors.ts'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { defineSystem } from '../../../harness/plugins/define-system.ts'
import type { SystemDefinition } from '../../../harness/plugins/system-definition.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const NEVER_SURE_PASSED = /checked +never-sure .*passed/

/** Creates a temporary folder with these files, and returns its path. */
function folderWith(files: { readonly [name: string]: string }): string {
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

const DEFINITION = { name: 'mykv', image: 'mykv:1', port: 7100, client: commandClient(['true']) }

/**
 * The source of a plugin with a workload that reads one key, and a checker whose verdict comes from an imported file.
 */
const WORKLOAD = `
import { generators } from 'ordeal'
import * as v from 'valibot'
import { VERDICT } from './lib/verdict.ts'
const read: { f: string; value: null; key: string } = { f: 'read', value: null, key: 'k' }
const reads = (context: { random: never }) =>
  generators.limit(20, generators.clients(generators.source({ random: context.random, state: 0, draw: (state: number) => ({ request: read, state }) })))
const workload = {
  name: 'only-reads', summary: 'reads one key', schema: { read: { invoke: v.null(), ok: v.any(), keyed: true } },
  generator: reads, finalGenerator: reads, checkers: ['never-sure'],
}
const checker = {
  name: 'never-sure', summary: 'says what its file says', applies: () => true,
  check: (history: { length: number }) => ({ checker: 'never-sure', verdict: VERDICT, anomalies: [], reason: 'as its file says', stats: { ops: history.length } }),
}
export default [workload, checker]
`

describe('a plugin', () => {
  it.each([
    ['export default 7', 'PLUGIN_SHAPE', 'no system, workload, checker, model, fault family or scenario'],
    ['export const system = 1', 'PLUGIN_NO_DEFAULT', 'no default export'],
    ['export default {', 'PLUGIN_NOT_LOADED', 'could not be loaded'],
    ["export default { generator() {}, name: 'mine' }", 'PLUGIN_SHAPE', "workload: the field 'summary' is missing"],
  ])('with a malformed export is refused before anything starts: %#', async (text, code, message) => {
    const folder = folderWith({ 'mine.ts': text })
    const { exitCode, stderr } = await ordealHere(['run', '--system', join(folder, 'mine.ts'), '--out', folder])
    expect([exitCode, stderr]).toEqual([4, expect.stringContaining(code)])
    expect(stderr).toContain(message)
  })

  it.each([
    [{ port: '7100' }, 'port: '],
    [{ prot: 7100 }, "prot: there is no such field; did you mean 'port'?"],
    [{ client: 'client.py' }, "client: httpClient({ read, write }), commandClient(['python3'"],
    [{ name: 'My KV' }, 'name: small letters'],
  ])('whose system definition has the invalid field %j is refused', (part, message) => {
    const define = () => defineSystem({ ...DEFINITION, ...part } as unknown as SystemDefinition)
    expect(define).toThrow(PluginError)
    expect(define).toThrow(message)
  })

  it.each([
    [{ start: () => ({ env: {} }) }, 'env: '],
    [{ start: () => ({ command: 'server --x' }) }, 'command: '],
    [{ start: () => ({ data: '/data' }) }, 'data: '],
    [
      {
        start: () => {
          throw new Error('no peers')
        },
      },
      'mykv: start() threw: no peers',
    ],
  ])('whose start() throws or returns a wrong shape is reported as a plugin error: %#', (part, message) => {
    const system = defineSystem({ ...DEFINITION, ...part } as unknown as SystemDefinition)
    const node = { name: 'n1', address: '198.18.0.2' }
    const start = () => system.container({ run: 'r', nodes: [node], settings: {} }, node)
    expect(start).toThrow(PluginError)
    expect(start).toThrow(message)
  })

  it('whose client() returns no valid client gets an error that names the missing method', () => {
    const system = defineSystem({ ...DEFINITION, client: () => ({}) } as unknown as SystemDefinition)
    expect(() => system.open({ name: 'n1', address: '198.18.0.2' }, {})).toThrow(
      "client(): the field 'invoke' is missing",
    )
  })

  it('whose workload names an unknown checker is refused before anything starts', async () => {
    const text = WORKLOAD.replace("checkers: ['never-sure']", "checkers: ['linearizabilty']")
    const folder = folderWith({ 'mine.ts': text, 'lib/verdict.ts': "export const VERDICT = 'valid'" })
    const args = ['run', '--system', 'raft-kv', '--workload', join(folder, 'mine.ts'), '--time', '1s', '--out', folder]
    const { exitCode, stderr } = await ordeal(args)
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining("Did you mean 'linearizability'?")])
  })

  it('whose system has the name of a built-in system is refused', async () => {
    const text = `import { commandClient, defineSystem } from 'ordeal'
      export default defineSystem({ name: 'etcd', image: 'mine:1', port: 7100, client: commandClient(['true']) })`
    const { exitCode, stderr } = await ordeal(['run', '--system', join(folderWith({ 'mine.ts': text }), 'mine.ts')])
    expect([exitCode, stderr]).toEqual([4, expect.stringContaining("another system named 'etcd'")])
  })

  it('that does not exist is reported with its path', async () => {
    const { exitCode, stderr } = await ordealHere(['run', '--workload', './nowhere.ts'])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('nowhere.ts')])
  })

  it('that is listed in ordeal.config.ts can be used by its name', async () => {
    const config = `import { defineConfig } from 'ordeal'\nexport default defineConfig({ plugins: ['./mine.ts'] })`
    const files = {
      'mine.ts': WORKLOAD,
      'lib/verdict.ts': "export const VERDICT = 'valid'",
      'ordeal.config.ts': config,
    }
    const cwd = folderWith(files)
    const { exitCode, stderr } = await ordeal(['run', '--workload', 'only-reads', '--nemesis', 'none'], {
      cwd,
    })
    expect(exitCode, stderr).toBe(0)
    expect((await ordeal(['list', 'workloads'], { cwd })).stdout).toContain('only-reads')
    // A different spelling of the path must count as the same plugin.
    const spelt = await ordeal(['run', '--workload', 'mine.ts', '--nemesis', 'none'], { cwd })
    expect(spelt.exitCode, spelt.stderr).toBe(0)
    const stale = folderWith({ 'ordeal.config.ts': "export default { plugins: ['./gone.ts'] }" })
    expect((await ordeal(['run'], { cwd: stale })).stderr).toContain('ordeal.config.ts names ./gone.ts')
    const wrong = folderWith({ 'ordeal.config.ts': 'export default { plugin: [] }' })
    const refused = await ordeal(['run'], { cwd: wrong })
    expect([refused.exitCode, refused.stderr]).toEqual([4, expect.stringContaining('CONFIG_SHAPE')])
  })

  it('that is an npm package is not stored with the run, and a repeat finds it again by its name', async () => {
    const cwd = folderWith({
      'node_modules/mine/package.json': '{ "name": "mine", "type": "module", "main": "index.js" }',
      // The types are stripped, because Node does not run TypeScript inside node_modules.
      'node_modules/mine/index.js': stripTypeScriptTypes(WORKLOAD).replace('verdict.ts', 'verdict.js'),
      'node_modules/mine/lib/verdict.js': "export const VERDICT = 'valid'",
    })
    const args = ['--plugin', 'mine', '--workload', 'only-reads', '--nemesis', 'none', '--time', '1s', '--seed', '1']
    expect((await ordeal(['run', ...args], { cwd })).exitCode).toBe(0)
    expect(existsSync(join(cwd, 'runs/latest/plugins.json'))).toBe(false)
    const again = await ordeal(['run', 'runs/latest'], { cwd })
    expect([again.exitCode, again.stdout], again.stderr).toEqual([0, expect.stringMatching(NEVER_SURE_PASSED)])
  })

  it('with a workload and a checker is stored with the run, and the stored copy is used after the original changes', async () => {
    const verdict = (word: string) => ({ 'lib/verdict.ts': `export const VERDICT: string = '${word}'` })
    const folder = folderWith({ 'mine.ts': WORKLOAD, ...verdict('valid') })
    const state = temporaryFolder()
    const here = (args: readonly string[], home = state) => ordeal(args, { cwd: folder, env: { XDG_STATE_HOME: home } })
    const ran = await here(['run', '--workload', './mine.ts', '--nemesis', 'none', '--time', '1s', '--seed', '1'])
    expect([ran.exitCode, ran.stdout], ran.stderr).toEqual([0, expect.stringMatching(NEVER_SURE_PASSED)])

    writeFileSync(join(folder, 'mine.ts'), 'throw new Error("the changed file was executed")')
    const checked = await here(['check', 'runs/latest'])
    expect([checked.exitCode, checked.stdout], checked.stderr).toEqual([0, expect.stringMatching(NEVER_SURE_PASSED)])
    const again = await here(['run', 'runs/latest'])
    expect([again.exitCode, again.stdout], again.stderr).toEqual([0, expect.stringMatching(NEVER_SURE_PASSED)])

    // The stored code is no longer trusted on a machine with another key, or after somebody has changed it.
    const elsewhere = await here(['run', 'runs/latest'], temporaryFolder())
    expect([elsewhere.exitCode, elsewhere.stderr]).toEqual([2, expect.stringContaining('--trust-plugins')])
    writeFileSync(join(folder, 'runs/latest/plugins/lib/verdict.ts'), "export const VERDICT = 'invalid'")
    const changed = await here(['check', 'runs/latest'])
    expect([changed.exitCode, changed.stdout]).toEqual([0, expect.stringMatching(NEVER_SURE_PASSED)])
    expect(changed.stderr).toContain('--trust-plugins')
    const atLevel = ['check', 'runs/latest', '--isolation', 'serializable']
    expect(await here(atLevel)).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringContaining('add --trust-plugins'),
    })
    expect((await here([...atLevel, '--trust-plugins'])).stderr).toContain('has no transactions')
    const trusted = await here(['check', 'runs/latest', '--trust-plugins'])
    expect([trusted.exitCode, trusted.stdout]).toEqual([1, expect.stringContaining('never-sure')])
    expect((await here(['report', 'runs/latest'])).exitCode).toBe(0)
  })
})

describe('a file that is given to the wrong command', () => {
  const PLAN = "import { plan } from 'ordeal'\nconst mine = plan(function* (t) { yield* t.kill('one') })\n"

  it.each([
    ['run --nemesis', 'a.ts', 'export default { *script() {} }', 'is a scenario', 'ordeal guarantees'],
    ['guarantees', 'a.yaml', '- { kill: one }', 'is a YAML or JSON file', 'ordeal run --nemesis'],
    ['guarantees', 'a.ts', `${PLAN}export default mine`, 'is a plan of faults', 'ordeal run --nemesis'],
    ['guarantees', 'a.ts', `${PLAN}export { mine }`, 'is a plan of faults', 'ordeal run --nemesis'],
  ])('is refused with the command that takes it: %s %s (%#)', async (command, name, text, what, right) => {
    const folder = folderWith({ [name]: text })
    const file = join(folder, name)
    const { stderr } = await ordeal([...command.split(' '), file, '--system', 'raft-kv', '--out', folder])
    expect(stderr).toContain(`${file} ${what}`)
    expect(stderr).toContain(`${right} ${file}`)
  })
})
