/** Fault families can be loaded in the same ways as all other plugins. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { allFamilies } from '../../../harness/scenario/all-families.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

const family = (fields = '') => `import { FAULT_FAMILIES } from 'ordeal'
const pause = FAULT_FAMILIES.find(({ type }) => type === 'pause')
export default { ...pause, type: 'nap', plan: (...given) => ({ ...pause.plan(...given), type: 'nap' }), ${fields} }`
const RUN = ['run', '--time', '5s', '--rate', '50', '--seed', '1', '--nemesis']

describe('a fault family of a plugin', () => {
  it.each(['nap:leader', './nap.mjs'])(
    'is loaded from the config, can be named as %s, and is stored with the run',
    async (arg) => {
      const cwd = temporaryFolder()
      writeFileSync(join(cwd, 'nap.mjs'), family())
      writeFileSync(join(cwd, 'ordeal.config.ts'), "export default { plugins: ['./nap.mjs'] }")
      expect((await ordeal(['list', 'nemeses'], { cwd })).stdout).toMatch(/^ +nap /m)
      expect(await ordeal([...RUN, arg], { cwd })).toMatchObject({ exitCode: 0 })
      for (const file of ['nap.mjs', 'ordeal.config.ts']) rmSync(join(cwd, file))
      expect(await ordeal(['run', 'runs/latest'], { cwd })).toMatchObject({ exitCode: 0 })
      expect(readFileSync(join(cwd, 'runs/latest/history.jsonl'), 'utf8')).toContain('"f":"nap"')
    },
  )

  it.each([[['graceful-stop', '--plugin', './nap.mjs']], [['./nap.mjs']]])(
    'keeps the name graceful-stop, which ordeal took later, with %j',
    async (args) => {
      const cwd = temporaryFolder()
      writeFileSync(join(cwd, 'nap.mjs'), family().replaceAll("'nap'", "'graceful-stop'"))
      // The simulator cannot inject the built-in family, so only the user's can make this run valid.
      expect(await ordeal([...RUN, ...args], { cwd })).toMatchObject({ exitCode: 0 })
    },
  )

  it('can be loaded from a package', async () => {
    const cwd = temporaryFolder()
    mkdirSync(join(cwd, 'node_modules/naps'), { recursive: true })
    writeFileSync(join(cwd, 'node_modules/naps/package.json'), '{ "main": "nap.mjs" }')
    writeFileSync(join(cwd, 'node_modules/naps/nap.mjs'), family())
    expect(await ordeal([...RUN, 'nap', '--plugin', 'naps'], { cwd })).toMatchObject({ exitCode: 0 })
  })

  it.each([
    ["needs: ['proces']", 'nap.mjs: needs.0'],
    ["type: 'kill'", 'NEMESIS_TWICE'],
    ['heal: () => 7', 'nap.mjs, nap: heal()'],
  ])('is refused before the run with %s', async (fields, why) => {
    const cwd = temporaryFolder()
    writeFileSync(join(cwd, 'nap.mjs'), family(fields))
    const { exitCode, stderr } = await ordeal([...RUN, 'nap', '--plugin', './nap.mjs'], { cwd })
    expect([exitCode, stderr]).toEqual([4, expect.stringContaining(why)])
    expect(stderr).not.toContain('running')
  })
})

it('--nemesis all uses the usual faults for a system that declares no promises', () => {
  const types = allFamilies({ ...raftKv, promises: [] }, { settings: {}, nodes: 3 }).families.map(({ type }) => type)
  expect(types).toEqual(expect.arrayContaining(['kill', 'pause', 'partition']))
  expect(types).not.toContain('lying-disk')
})
