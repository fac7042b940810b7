import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'

const STALE = '--set reads=serializable --nodes 3 --time 4s --rate 100 --seed 1'.split(' ')
const FLOOD = `type: 'flood', sentence: '{nodes} {was} flooded', planLasting: undefined,
  plan: (...given) => ({ ...partition.plan(...given), type: 'flood' })`

/** Runs a renamed raft-kv with these further fields in a process of its own, so that this one never loads the plugin. */
async function runMine(fields, args) {
  const cwd = temporaryFolder()
  const write = (file, name, from, own) =>
    writeFileSync(
      join(cwd, file),
      `import { ${name} } from ${JSON.stringify(join(ROOT, from))}\nexport default { ...${name}, ${own} }`,
    )
  write('mine.mjs', 'raftKv', 'systems/raft-kv/system.ts', `name: 'mine', ${fields}`)
  write('flood.mjs', 'partition', 'nemesis/families/partition.ts', FLOOD)
  const ended = await ordeal(['run', '--system', './mine.mjs', ...args], { cwd })
  expect(ended.stderr).not.toContain('error')
  return { ...ended, folder: join(cwd, 'runs/latest') }
}

async function newPage(folder) {
  writeFileSync(join(folder, 'report.html'), '')
  await ordealHere(['report', folder])
  return readFileSync(join(folder, 'report.html'), 'utf8')
}

describe('a stored run whose plugins are not loaded', () => {
  it('keeps the sentences of its system and its fault family, and names only the chosen settings', async () => {
    const { folder } = await runMine('', [...STALE, '--nemesis', './flood.mjs:one'])
    const checked = (await ordealHere(['check', folder])).stdout.replace(/\s+/g, ' ')
    for (const text of [await newPage(folder), checked]) {
      expect(text).toContain('mine does not promise “linearizability”')
      expect(text).toContain('was flooded')
    }
    expect(checked).not.toContain('· bug=none')
  })

  it('stays unknown if its system declared that reads may be old', async () => {
    const fields = `raft: undefined, readsMayBeOld: () => true, step: (state, event, context) =>
      raftKv.step(state, event, { ...context, settings: { ...context.settings, reads: 'serializable' } })`
    const live = await runMine(fields, [...STALE.slice(2), '--workload', 'set', '--nemesis', 'partition:follower'])
    expect([live.exitCode, (await ordealHere(['check', live.folder])).exitCode]).toEqual([5, 5])
  })
})

it('the record of an earlier release gets the sentences of the shipped system', async () => {
  const out = temporaryFolder()
  await ordealHere(['run', ...STALE, '--nemesis', 'partition:follower', '--out', out])
  const folder = join(out, 'latest')
  const { declared, ...old } = JSON.parse(readFileSync(join(folder, 'record.json'), 'utf8'))
  expect(declared.promises).not.toEqual([])
  writeFileSync(join(folder, 'record.json'), JSON.stringify(old))
  expect(await newPage(folder)).toContain('raft-kv does not promise “linearizability”')
})
