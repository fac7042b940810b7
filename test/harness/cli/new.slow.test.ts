import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { type Ended, ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { type Snippet, typeErrors } from '../../support/snippets.ts'
import { ROOT } from '../../support/source-files.ts'
import { installFromHere, installVitestFromHere, typeLine } from '../../support/typed-lines.ts'

const KINDS = ['system', 'workload', 'checker', 'model', 'nemesis', 'scenario']

/** Runs `ordeal new` in this folder. The command loads no plugin, so it needs no process of its own. */
async function newIn(folder: string, ...args: readonly string[]): Promise<Ended> {
  const before = process.cwd()
  process.chdir(folder)
  try {
    return await ordealHere(['new', ...args])
  } finally {
    process.chdir(before)
  }
}

/** Runs vitest on the generated test in this folder, after lowering the rate of its runs and shortening those of 10 s. */
function testsIn(folder: string) {
  const test = join(folder, 'mine.test.ts')
  const code = readFileSync(test, 'utf8').replace("time: '10s'", "time: '3s'")
  writeFileSync(test, code.replace('time: ', 'rate: 200, time: '))
  installVitestFromHere(folder)
  const args = [join(ROOT, 'node_modules/vitest/vitest.mjs'), 'run', '--root', folder, '--reporter=verbose']
  const env = { ...process.env, NODE_OPTIONS: '--conditions=ordeal-source' }
  return spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8', env })
}

describe('ordeal new', () => {
  it('writes files that type-check, and whose commands for the simulator run unchanged', async () => {
    const folder = temporaryFolder()
    installFromHere(folder)
    const written: Snippet[] = []
    for (const kind of KINDS) {
      const name = `my-${kind}`
      const made = await newIn(folder, kind, name)
      const more = kind === 'system' ? `${name}.server.mjs\n` : ''
      expect([made.exitCode, made.stdout], made.stderr).toEqual([0, `${name}.ts\n${name}.test.ts\n${more}`])
      const [, next] = /Next, try it:\n {2}(ordeal .*)/.exec(made.stderr) ?? []
      expect(next).toContain(`./${name}.ts`)
      for (const file of [`${name}.ts`, `${name}.test.ts`])
        written.push({ page: '', file, code: readFileSync(join(folder, file), 'utf8') })
    }
    expect(typeErrors(written)).toBe('')
    for (const { code } of written) {
      const [line] = /npx ordeal (run|guarantees) .*--system raft-kv.*/.exec(code) ?? []
      if (line !== undefined)
        expect(typeLine(line.replace('--time 10s', '--time 2s --rate 200'), folder)).toMatch(/VALID|guarantee held/)
    }
  }, 180_000)

  it.each([
    ['system', 'mine keeps its promises'],
    ['workload', 'passes the workload mine'],
    ['checker', 'agrees with the invalid sample of added-twice'],
    ['model', 'answers as mine does'],
    ['nemesis', 'is in force after it was applied'],
    ['plan', 'mine catches a leader that acknowledges too early'],
    ['scenario', 'a write survives its leader'],
  ])('generates a %s with a test that passes', async (kind, test) => {
    const folder = temporaryFolder()
    installFromHere(folder)
    await newIn(folder, kind, 'mine')
    const { status, stdout, stderr } = testsIn(folder)
    expect(status, stdout + stderr).toBe(0)
    expect(stdout).toContain(test)
  })

  it('generates a plan in TypeScript that type-checks, with a test that passes', async () => {
    const folder = temporaryFolder()
    installFromHere(folder)
    const { stdout: files, stderr: advice } = await newIn(folder, 'plan', 'mine.ts')
    expect([files, advice]).toEqual(['mine.ts\nmine.test.ts\n', expect.stringContaining('--nemesis ./mine.ts')])
    expect(typeErrors([{ page: '', file: 'mine.ts', code: readFileSync(join(folder, 'mine.ts'), 'utf8') }])).toBe('')
    const { status, stdout, stderr } = testsIn(folder)
    expect(status, stdout + stderr).toBe(0)
  })

  it.each([
    ['the config', "export default { plugins: ['./mine.ts'] }", ''],
    ['its option plugin', undefined, "plugin: ['./mine.ts'],"],
  ])('lets a vitest scenario use a plugin’s system that is loaded through %s', (_, config, option) => {
    const folder = temporaryFolder()
    installFromHere(folder)
    if (config !== undefined) writeFileSync(join(folder, 'ordeal.config.ts'), config)
    const system = "{ ...SYSTEMS.find(({ name }) => name === 'raft-kv'), name: 'mine' }"
    writeFileSync(join(folder, 'mine.ts'), `import { SYSTEMS } from 'ordeal'\nexport default ${system}`)
    const test = `scenario('works', { ${option} system: 'mine', nemesis: 'none', time: '10s' })`
    writeFileSync(join(folder, 'mine.test.ts'), `import { scenario } from 'ordeal/vitest'\n${test}`)
    const { status, stdout, stderr } = testsIn(folder)
    expect(status, stdout + stderr).toBe(0)
  })

  it('generates a scenario whose test, with the defect ack-on-leader-write, fails and names the refuted fact', async () => {
    const folder = temporaryFolder()
    installFromHere(folder)
    await newIn(folder, 'scenario', 'mine')
    const file = join(folder, 'mine.test.ts')
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replace("'raft-kv'", "'raft-kv', settings: { bug: 'ack-on-leader-write' }"),
    )
    const { status, stdout, stderr } = testsIn(folder)
    expect(status).toBe(1)
    expect(stdout + stderr).toContain('✗ refuted history-is-valid')
  })

  it('generates a model that a run checks its history against, so that a wrong model makes the run invalid', async () => {
    const folder = temporaryFolder()
    await newIn(folder, 'model', 'my-model')
    const file = join(folder, 'my-model.ts')
    // The wrong model forgets every element that is a multiple of ten, but raft-kv keeps them.
    const wrong = readFileSync(file, 'utf8').replace(
      "if (f === 'append')",
      "if (f === 'append' && Number(asked) % 10 === 0) return state\n    $&",
    )
    writeFileSync(file, wrong)
    const args = [
      'run',
      '--workload',
      file,
      '--nemesis',
      'none',
      '--time',
      '2s',
      '--rate',
      '200',
      '--seed',
      '3',
      '--expect',
      'invalid:nonlinearizable',
    ]
    const { exitCode, stdout, stderr } = await ordeal(args, { cwd: folder })
    expect(exitCode, stdout + stderr).toBe(0)
    expect(stdout).toContain('the model my-model')
  })

  it('generates a plan whose first line leads an editor to the schema of the installed package', async () => {
    const folder = temporaryFolder()
    installFromHere(folder)
    mkdirSync(join(folder, 'faults'))
    const { stdout } = await newIn(join(folder, 'faults'), 'plan', 'my-plan')
    expect(stdout).toBe('my-plan.yaml\nmy-plan.test.ts\n')
    const text = readFileSync(join(folder, 'faults/my-plan.yaml'), 'utf8')
    const [, path = ''] = /^# yaml-language-server: \$schema=(\S+)\n/.exec(text) ?? []
    expect(path).toMatch(/^\.\.\/node_modules\/ordeal\//)
    expect(JSON.parse(readFileSync(join(folder, 'faults', path), 'utf8'))).toHaveProperty('$schema')
    expect(text).toContain('--nemesis ./my-plan.yaml')
  })

  it('generates a checker that detects a duplicate element', async () => {
    const folder = temporaryFolder()
    await newIn(folder, 'checker', 'my-checker')
    const file = join(folder, 'my-checker.ts')
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replace(
        'as [revision: number, elements: number[]]',
        'as any; elements.push(elements[0])',
      ),
    )
    const args = ['run', '--workload', file, '--nemesis', 'none', '--time', '2s', '--expect', 'invalid:added-twice']
    const { exitCode, stderr } = await ordeal([...args, '--rate', '200'], { cwd: folder })
    expect(exitCode, stderr).toBe(0)
    writeFileSync(join(folder, 'alone.jsonl'), readFileSync(join(folder, 'runs/latest/history.jsonl')))
    const alone = await ordeal(['check', 'alone.jsonl', '--plugin', file, '--checker', 'my-checker'], { cwd: folder })
    expect(alone.exitCode, alone.stdout).toBe(1)
  })

  it.each([
    [['sistem', 'x'], "Did you mean 'system'?"],
    [['system', 'My KV'], 'small letters'],
  ])('rejects the arguments %j with a usage error', async (args, why) => {
    const { exitCode, stderr } = await newIn(temporaryFolder(), ...args)
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(why)])
  })

  it('does not overwrite an existing file', async () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'mine.test.ts'), 'precious')
    expect((await ordeal(['new', 'nemesis', 'mine'], { cwd: folder })).exitCode).toBe(2)
    expect(readFileSync(join(folder, 'mine.test.ts'), 'utf8')).toBe('precious')
  })
})
