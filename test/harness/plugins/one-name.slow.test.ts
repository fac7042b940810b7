import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { run, SYSTEMS } from '../../../harness/index.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { guarantee, scenario, scenarios } from '../../../harness/vitest.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { ROOT } from '../../support/source-files.ts'

const out = mkdtempSync(join(tmpdir(), 'ordeal-one-name-'))
afterAll(() => rmSync(out, { recursive: true, force: true }))

/** Writes a plugin whose system `store` always reads in this way, and which gives up a guarantee of its own with pre-vote=off. */
async function store(label, reads) {
  const file = join(out, `${label}.mjs`)
  writeFileSync(
    file,
    `import { raftKv } from ${JSON.stringify(join(ROOT, 'systems/raft-kv/system.ts'))}
    export default {
      ...raftKv,
      name: 'store',
      step: (state, event, context) =>
        raftKv.step(state, event, { ...context, settings: { ...context.settings, reads: '${reads}' } }),
      promises: [{ guarantee: '${label}', settings: ['pre-vote=off'], faults: [], promised: 'not promised', citation: 'none' }],
    }`,
  )
  return { label, file, object: (await import(file)).default }
}

const sound = await store('speed', raftKv.options.reads.default)
const [stale, alsoStale] = [await store('freshness', 'serializable'), await store('recency', 'serializable')]
const OPTIONS = { nodes: 3, time: '1s', rate: 300, nemesis: 'none', settings: { 'pre-vote': 'off' }, out }
const TWICE = { code: 'PLUGIN_TWICE' }

const givenUpIn = (page) => /store does not promise “(\w+)”/.exec(readFileSync(page, 'utf8'))?.[1]

describe('systems of one name', () => {
  it.each(['object', 'file'])(
    'run side by side, each given by its %s, and get their own verdicts and pages',
    async (way) => {
      const runs = await Promise.all(
        [stale, sound, alsoStale].map((each) => run({ ...OPTIONS, seed: 1, system: each[way] })),
      )
      expect(runs.map(({ record, directory }) => [record.verdict, givenUpIn(join(directory, 'report.html'))])).toEqual([
        ['invalid', 'freshness'],
        ['valid', undefined],
        ['invalid', 'recency'],
      ])
    },
  )

  it('are refused where the name cannot say which is meant', async () => {
    await expect(run({ ...OPTIONS, plugin: [sound.file, stale.file] })).rejects.toMatchObject(TWICE)
    await expect(run({ ...OPTIONS, system: sound.object, plugin: [stale.file] })).rejects.toMatchObject(TWICE)
    await expect(run({ ...OPTIONS, system: 'store' })).rejects.toMatchObject(TWICE)
    await expect(run({ ...OPTIONS, system: { ...raftKv } })).rejects.toMatchObject(TWICE)
  })

  it('are told apart by the `exclude` of a suite', () => {
    const { cells } = expandSuite({
      matrix: { system: [sound.object, stale.object] },
      exclude: [{ system: sound.object }],
    })
    expect(cells.map(({ name, options }) => [name, options.system])).toEqual([['store', stale.object]])
  })
})

describe('systems of one name as vitest tests', () => {
  const directed = join(out, 'idle.mjs')
  writeFileSync(
    directed,
    `export default {
      name: 'idle', summary: 'only the workload runs', functions: [], load: { workload: 'register', rate: 300 },
      forms: [{ name: 'small', nodes: 3, by: 'clients', summary: 'three nodes' }],
      *script({ t }) { yield* t.wait('1s') },
    }`,
  )
  for (const [{ label, file, object }, verdict] of [
    [sound, 'valid'],
    [stale, 'invalid'],
  ]) {
    const own = { out: join(out, label), expect: verdict }
    scenario(`a run is ${verdict}`, { ...OPTIONS, ...own, system: object })
    scenarios(`a cell is ${verdict}`, {
      ...OPTIONS,
      ...own,
      system: object,
      include: [{}, { scenario: directed }],
    })
    guarantee(`an attempt is ${verdict}`, {
      ...own,
      system: file,
      scenario: directed,
      settings: OPTIONS.settings,
      repeat: 2,
    })
  }
  scenarios('a campaign is valid', { system: sound.object, campaign: true, out })

  it('leave pages with their own sentences', () => {
    const pages = globSync(join(out, stale.label, '*/*/report.html'))
    expect(new Set(pages.map(givenUpIn))).toEqual(new Set(['freshness']))
  })
})

it('plugins that load at the same time keep their own folders and files, and each loads once', async () => {
  const files = ['a', 'b'].map((name) => {
    mkdirSync(join(out, name))
    writeFileSync(join(out, name, 'port.mjs'), 'export const port = 7100')
    writeFileSync(
      join(out, name, 'server.mjs'),
      `import { defineSystem, WORKLOADS } from ${JSON.stringify(join(ROOT, 'harness/index.ts'))}
      import { port } from './port.mjs'
      const client = (_, folder) => ({ folder, invoke() {}, close() {} })
      export default [defineSystem({ name: 'server', image: 'none', port, client }), { ...WORKLOADS[0], name: 'of-${name}' }]`,
    )
    return join(out, name, 'server.mjs')
  })
  const preparers = await Promise.all([...files, files[0]].map((system) => loadRunPreparer({ system })))
  expect(
    preparers.map(({ system, code }) => [system.open({ address: '127.0.0.1' }, {}).folder, code[0].files.length]),
  ).toEqual(['a', 'b', 'a'].map((name) => [join(out, name), 3]))
})

it('a system that one run has registered can be named by the next', async () => {
  await run({ ...OPTIONS, seed: 1, system: { ...stale.object, name: 'unique' } })
  expect((await run({ ...OPTIONS, seed: 1, system: 'unique' })).record.verdict).toBe('invalid')
})

it('each attached cluster keeps its own system, and registers none', async () => {
  // A plan contacts no server and starts no client.
  const plan = (workload) => loadRunPreparer({ servers: '127.0.0.1:1', client: 'true', workload })
  const preparers = [await plan('register'), await plan('set')]
  expect(preparers.map((each) => each.prepareOffline(1).system.functions.includes('add'))).toEqual([false, true])
  expect(SYSTEMS.map(({ name }) => name)).not.toContain('attached')
})
