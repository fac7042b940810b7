import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { FaultFamily } from '../../../harness/contracts/nemesis.ts'
import { PluginError } from '../../../harness/core/errors.ts'
import { Random } from '../../../harness/core/random.ts'
import { FaultFiles } from '../../../harness/plugins/load-nemeses.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { unpacked } from '../../support/unpacked.ts'

/** This is the source of a correct fault family, which kills nodes as the built-in `kill` does. */
const SOUND = `
const family = {
  type: 'mine',
  summary: 'kills',
  needs: ['process'],
  targets: ['one', 'leader'],
  plan: (random, target) => ({ type: 'mine', target, parameters: {} }),
  apply: ({ hit }) => [{ port: 'process', do: 'kill', nodes: hit }],
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'dead' }],
  heal: ({ hit }) => [{ port: 'process', do: 'start', nodes: hit }],
}
`

function written(code: string, name = 'mine.mjs'): string {
  const file = join(temporaryFolder(), name)
  writeFileSync(file, code)
  return file
}
const loaded = async (code: string): Promise<readonly FaultFamily[]> => {
  const file = written(code)
  const files = new FaultFiles()
  await files.load([file])
  return files.families
}

describe('a nemesis from a user’s file', () => {
  it('can export one fault family or several', async () => {
    expect((await loaded(`${SOUND} export default family`)).map(({ type }) => type)).toEqual(['mine'])
    const two = await loaded(`${SOUND} export default [family, { ...family, type: 'yours', minNodes: 3 }]`)
    expect(two.map(({ type }) => type)).toEqual(['mine', 'yours'])
  })

  it.each(['export default', 'module.exports =', 'const script = `\nexport A=1`\nmodule.exports ='])(
    'loads from TypeScript with %j in a CommonJS project',
    async (exporting) => {
      const file = written(`import type {} from 'ordeal'\n${SOUND}\n${exporting} family`, 'mine.ts')
      writeFileSync(join(dirname(file), 'package.json'), '{ "type": "commonjs" }')
      const { exitCode, stderr } = await ordeal(['run', '--system', 'raft-kv', '--nemesis', file, '--dry-run'])
      expect(exitCode, stderr).toBe(0)
    },
  )

  it('can import a TypeScript file after it has loaded, in a CommonJS project', async () => {
    const later = "setTimeout(async () => console.error((await import('./later.ts')).word))"
    const file = written(`${SOUND}\n${later}\nexport default family`, 'mine.ts')
    writeFileSync(join(dirname(file), 'later.ts'), "export const word: string = 'loaded later'")
    writeFileSync(join(dirname(file), 'package.json'), '{ "type": "commonjs" }')
    const { stderr } = await ordeal(['run', '--system', 'raft-kv', '--nemesis', file, '--time', '5s'])
    expect(stderr).toMatch(/^loaded later$/m)
  })

  it('is refused with the remedy if it is a JavaScript module in a CommonJS project', async () => {
    const file = written("import 'ordeal'", 'mine.js')
    writeFileSync(join(dirname(file), 'package.json'), '{ "type": "commonjs" }')
    const { stderr } = await ordeal(['run', '--nemesis', file, '--dry-run'])
    expect(stderr).toContain('npm pkg set type=module')
  })

  it.each([
    ['export const mine = 1', 'NEMESIS_NO_DEFAULT', 'no default export'],
    ['export default {', 'NEMESIS_NOT_LOADED', 'could not be loaded'],
    ['export default 7', 'NEMESIS_SHAPE', 'Object'],
    [`${SOUND} delete family.verify; export default family`, 'NEMESIS_SHAPE', "the field 'verify' is missing"],
    [`${SOUND} export default { ...family, type: 'Mine' }`, 'NEMESIS_SHAPE', 'type: small letters'],
    [`${SOUND} export default [family, { ...family, targets: ['boss'] }]`, 'NEMESIS_SHAPE', 'family 2: targets.0: '],
    [`${SOUND} export default { ...family, needs: [] }`, 'NEMESIS_SHAPE', 'needs: '],
    [
      `${SOUND} export default { ...family, needs: ['proces'] }`,
      'NEMESIS_SHAPE',
      "needs.0: unknown fault mechanism 'proces' (did you mean 'process'?); there are process, links,",
    ],
    [`${SOUND} export default [family, family]`, 'NEMESIS_TWICE', "'mine'"],
    [`${SOUND} export default { ...family, type: 'kill' }`, 'NEMESIS_TWICE', "'kill'"],
  ])('%j is refused with %s', async (code, error, args) => {
    const failing = loaded(code)
    await expect(failing).rejects.toThrow(PluginError)
    await expect(failing).rejects.toMatchObject({ code: error, message: expect.stringContaining(args) })
  })

  it('is refused if the file is missing or is not a script', async () => {
    await expect(new FaultFiles().load(['./nowhere.ts'])).rejects.toMatchObject({ code: 'NEMESIS_FILE_MISSING' })
    await expect(new FaultFiles().load(['./README'])).rejects.toMatchObject({ code: 'NEMESIS_FILE' })
  })

  it.each([
    ["needs: ['proces']", 'needs'],
    ["heal: () => [{ port: 'proces', do: 'start', nodes: [] }]", 'heal()'],
  ])('with %s is refused before anything is started', async (field, where) => {
    const out = join(temporaryFolder(), 'runs')
    const file = written(`${SOUND} export default { ...family, ${field} }`)
    const { exitCode, stderr } = await ordealHere(['run', '--system', 'etcd', '--nemesis', file, '--out', out])
    expect([exitCode, stderr]).toEqual([
      4,
      expect.stringContaining("unknown fault mechanism 'proces' (did you mean 'process'?)"),
    ])
    expect(stderr).toContain(where)
    expect(existsSync(out)).toBe(false)
  })

  it.each([
    ['plan: () => ({})', 'plan', 'NEMESIS_SHAPE'],
    ["plan: () => { throw new Error('boo') }", 'plan', 'NEMESIS_THREW'],
    ['apply: () => undefined', 'apply', 'NEMESIS_SHAPE'],
    ["apply: () => [{ nodes: ['n1'] }]", 'apply', 'NEMESIS_SHAPE'],
    ["apply: () => [{ port: 'prozess', do: 'kill', nodes: [] }]", 'apply', 'NEMESIS_SHAPE'],
    ["verify: () => [{ port: 'prozess' }]", 'verify', 'NEMESIS_SHAPE'],
    ['verify: () => []', 'verify', 'NEMESIS_SHAPE'],
    ['heal: () => [7]', 'heal', 'NEMESIS_SHAPE'],
  ])('with %s throws an error that names the broken method when that method is called', async (field, name, code) => {
    const [family] = await loaded(`${SOUND} export default { ...family, ${field} }`)
    const fault = { type: 'mine', target: 'one', parameters: {} } as const
    const applied = { id: 0, fault, hit: ['n1'], nodes: ['n1'] }
    const ask = () =>
      name === 'plan'
        ? family?.plan(Random.stream(1, 'x'), 'one')
        : family?.[name as 'apply' | 'verify' | 'heal'](applied)
    expect(ask).toThrow(expect.objectContaining({ code, message: expect.stringContaining(`mine: ${name}()`) }))
  })

  it('runs from a TypeScript file, and runs again from the stored scenario', async () => {
    const code = `import type { FaultFamily } from 'ordeal'\n${SOUND.replace('const family', 'const family: FaultFamily')} export default family`
    const file = written(code, 'mine.mts')
    const out = temporaryFolder()
    const args = [
      'run',
      '--nemesis',
      `${file}:leader,pause`,
      '--time',
      '10s',
      '--rate',
      '50',
      '--seed',
      '1',
      '--out',
      out,
    ]
    const first = await ordeal(args)
    expect([first.exitCode, first.stderr]).toEqual([0, expect.any(String)])
    expect(first.stdout).toMatch(/mine +(once|twice|\d)/)
    const again = await ordeal(['run', join(out, 'latest'), '--out', out])
    expect([again.exitCode, again.stdout]).toEqual([0, expect.stringMatching(/mine +(once|twice|\d)/)])
  })

  it('is stored with its run and in the bundle, so the run can be repeated after the original file is deleted', async () => {
    const code = `${SOUND} export default family`
    const file = written(code)
    const out = temporaryFolder()
    const args = ['--set', 'reads=serializable', '--nemesis', `${file},partition`, '--time', '3s', '--seed', '1']
    const first = await ordeal(['run', ...args, '--rate', '200', '--confirm', '1', '--out', out])
    expect([first.exitCode, first.stdout]).toEqual([1, expect.stringContaining('the same history byte for byte')])
    rmSync(file)

    const entries = await unpacked(`${realpathSync(join(out, 'latest'))}.tar.gz`)
    const elsewhere = temporaryFolder()
    for (const [name, content] of entries) {
      mkdirSync(dirname(join(elsewhere, name)), { recursive: true })
      writeFileSync(join(elsewhere, name), content)
    }
    const [name = ''] = readdirSync(elsewhere)
    const folder = join(elsewhere, name)
    expect(readFileSync(join(folder, 'nemeses', 'mine.mjs'), 'utf8')).toBe(code)
    const sha256 = createHash('sha256').update(code).digest('hex')
    expect(JSON.parse(readFileSync(join(folder, 'nemeses.json'), 'utf8'))).toEqual([
      { from: file, file: 'nemeses/mine.mjs', sha256 },
    ])
    expect(readFileSync(join(folder, 'README.txt'), 'utf8')).toContain(`${file}, kept in nemeses/`)
    const again = await ordeal(['run', folder, '--out', out])
    expect([again.exitCode, again.stderr]).toEqual([1, expect.any(String)])
    const history = (at: string) => readFileSync(join(at, 'history.jsonl'), 'utf8')
    expect(history(realpathSync(join(out, 'latest')))).toBe(history(folder))

    writeFileSync(join(folder, 'nemeses', 'mine.mjs'), `${code} // another`)
    const untrusted = await ordeal(['run', folder, '--out', out])
    expect([untrusted.exitCode, untrusted.stderr]).toEqual([2, expect.stringContaining('--trust-plugins')])
    const changed = await ordeal(['run', folder, '--out', out, '--trust-plugins'])
    expect([changed.exitCode, changed.stderr]).toEqual([2, expect.stringContaining('is not what it was')])
  })
})
