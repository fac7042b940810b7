/**
 * Follows the README and docs/reference/library.md with the packed tarballs, in an empty folder outside the project.
 * Dependencies are linked instead of installed, so the test needs no registry.
 */
import { execFileSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import TOOLCHAIN from '../../../scripts/toolchain/package.json' with { type: 'json' }
import { BROWSER, launchBrowser } from '../../support/chromium.ts'
import { SHIM } from '../../support/ordeal-command.ts'
import { needs } from '../../support/prerequisites.ts'
import { README, readmeSteps } from '../../support/readme.ts'
import { ROOT } from '../../support/source-files.ts'
import { typeLine } from '../../support/typed-lines.ts'

const MINUTE_MS = 60_000
const APP = mkdtempSync(join(tmpdir(), 'ordeal-packed-'))
const MODULES = join(APP, 'node_modules')

/** The guide's first two TypeScript blocks are the tests to run. */
const PAGE = readFileSync(join(ROOT, 'docs/reference/library.md'), 'utf8')
const EXAMPLES = [...PAGE.matchAll(/```ts\n([\s\S]*?)```/g)].map(([, code]) => code)
const [FIRST_TEST = '', ...LATER_TESTS] = EXAMPLES.filter((code) => code.includes('ordeal/vitest'))
const HISTORY_TEST = LATER_TESTS.find((code) => code.includes('toBeLinearizable')) ?? ''

function run(command: string, args: readonly string[], cwd: string, env = process.env): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8', env, stdio: ['ignore', 'pipe', 'pipe'] })
}

function unpack(options: readonly string[], name: string): void {
  const packed = run('npm', ['pack', '--pack-destination', APP, ...options], ROOT)
  const folder = join(MODULES, name)
  mkdirSync(folder, { recursive: true })
  run('tar', ['-xzf', join(APP, packed.trim().split('\n').at(-1) ?? ''), '-C', folder, '--strip-components=1'], APP)
}

function link(name: string): void {
  mkdirSync(dirname(join(MODULES, name)), { recursive: true })
  symlinkSync(join(ROOT, 'node_modules', name), join(MODULES, name))
}

/** Runs vitest on a file, and returns its output without colours and whether it passed. */
function runVitest(file: string, variables = {}): { readonly text: string; readonly passed: boolean } {
  const entry = join(MODULES, 'vitest/vitest.mjs')
  // DOCKER_HOST points at no engine, so that the tests that need containers are skipped.
  const env = { PATH: process.env['PATH'], HOME: APP, NO_COLOR: '1', DOCKER_HOST: 'tcp://127.0.0.1:9' }
  try {
    return {
      text: run(process.execPath, [entry, 'run', file, '--reporter=verbose', '--reporter=github-actions'], APP, {
        ...env,
        ...variables,
      }),
      passed: true,
    }
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string }
    return { text: stdout + stderr, passed: false }
  }
}

beforeAll(() => {
  unpack([], 'ordeal')
  mkdirSync(join(MODULES, '.bin'))
  symlinkSync('../ordeal/harness/cli/ordeal.js', join(MODULES, '.bin/ordeal'))
  unpack(['-w', 'checkers/isolation-ts'], 'isolation-ts')
  unpack(['-w', 'checkers/porcupine-ts'], 'porcupine-ts')
  const { dependencies } = JSON.parse(readFileSync(join(MODULES, 'ordeal/package.json'), 'utf8')) as {
    dependencies: { readonly [name: string]: string }
  }
  for (const name of Object.keys(dependencies)) if (name !== 'porcupine-ts' && name !== 'isolation-ts') link(name)
  for (const name of ['vitest', 'typescript']) link(name)
  writeFileSync(join(APP, 'package.json'), JSON.stringify({ name: 'app', private: true, type: 'module' }))
}, 5 * MINUTE_MS)

afterAll(() => rmSync(APP, { recursive: true, force: true }), 3 * MINUTE_MS)

describe('ordeal/vitest, installed from the packed tarball', () => {
  it(
    'runs the guide’s first example: the simulated test passes, and the container test is skipped with a reason',
    () => {
      writeFileSync(join(APP, 'first.test.ts'), FIRST_TEST)
      const { text, passed } = runVitest('first.test.ts')
      expect(text).toMatch(/1 passed \| 1 skipped/)
      expect(text).toContain('[no container engine answers')
      expect(passed).toBe(true)
      expect(readdirSync(join(APP, 'runs'))).not.toEqual([])
    },
    3 * MINUTE_MS,
  )

  it(
    'reports an invalid run in at most 16 lines, with the witness and the replay command',
    () => {
      const bug = "settings: { bug: 'leader-local-read', 'check-quorum': 'off' }, nemesis: 'partition:leader'"
      const code = `scenario('breaks', { ${bug}, nodes: 5, workload: 'set', rate: 200, time: '20s', seed: 3 })`
      writeFileSync(join(APP, 'broken.test.ts'), `import { scenario } from 'ordeal/vitest'\n${code}\n`)
      const { text, passed } = runVitest('broken.test.ts')
      expect(passed).toBe(false)
      expect(text).toMatch(/^::error file=.*broken.test.ts,.*line=2,.*::.*Broken: .*%0A.*process \d+/m)
      const message = /^ScenarioFailure: ([\s\S]*?replay {2}.*)/m.exec(text)?.[1]?.split('\n') ?? []
      expect(message.length).toBeGreaterThan(3)
      expect(message.length).toBeLessThanOrEqual(16)
      expect(message[0]).toMatch(/^✗ INVALID/)
      expect(message.at(-1)).toMatch(/^replay {2}npx ordeal run runs\/\S+$/)
    },
    3 * MINUTE_MS,
  )

  it(
    'runs only its shard of a matrix, and lists the valid names in the error for an unknown scenario',
    () => {
      const code = [
        "import { guarantee, scenarios } from 'ordeal/vitest'",
        "scenarios('m', { time: '2s', rate: 100, nemesis: 'none', seeds: [1, 2], matrix: { expect: ['valid', 'invalid'] } })",
        "guarantee('g', { scenario: 'leader-crash', system: 'raft-kv' })",
        "guarantee('e', { scenario: 'leader-crash-after-commit:small', system: 'raft-kv', expect: 'invalid' })",
      ]
      writeFileSync(join(APP, 'matrix.test.ts'), code.join('\n'))
      const { text } = runVitest('matrix.test.ts', { ORDEAL_SHARD: '2/2' })
      expect(text).toMatch(/3 failed \| 1 passed \| 2 skipped/)
      expect(text).toMatch(/^::error file=.*line=4,.*Expected invalid, but the verdict is valid/m)
      expect(text).toMatch(/^::error file=.*seed 2,line=2,.*Expected: invalid, but the verdict is valid/m)
      expect(text).toMatch(/^::error file=.*line=3,.*Valid values: .*leader-crash-after-commit/m)
    },
    3 * MINUTE_MS,
  )

  it(
    'still runs a suite after being copied with its dependencies, as the runner image does',
    () => {
      const copy = mkdtempSync(join(tmpdir(), 'ordeal-copy-'))
      onTestFinished(() => rmSync(copy, { recursive: true }), 3 * MINUTE_MS)
      run(process.execPath, [join(MODULES, 'ordeal/harness/runtime/docker/helpers/runner/package-files.js'), copy], APP)
      writeFileSync(join(copy, 'a.yaml'), '{ time: 2s, rate: 100, nemesis: none, seeds: [1] }')
      expect(run(process.execPath, ['ordeal/harness/cli/ordeal.js', 'suite', 'a.yaml'], copy, {})).toContain('PASSED')
    },
    3 * MINUTE_MS,
  )

  it(
    'passes the guide’s example that checks a history, and both examples type-check',
    () => {
      writeFileSync(join(APP, 'history.test.ts'), HISTORY_TEST)
      expect(runVitest('history.test.ts').text).toMatch(/Tests {2}1 passed/)
      const options = ['--strict', '--noEmit', '--skipLibCheck', '--module', 'nodenext', '--target', 'es2024']
      const files = ['first.test.ts', 'history.test.ts']
      run(process.execPath, [join(MODULES, 'typescript/bin/tsc'), ...options, ...files], APP)
    },
    3 * MINUTE_MS,
  )
})

describe('the command, installed from the packed tarball', () => {
  it('was built by `npm pack` itself, into the file that the README names', () => {
    expect(statSync(join(ROOT, 'dist/harness/index.js')).mtimeMs).toBeGreaterThan(statSync(APP).birthtimeMs)
    expect(readdirSync(APP)).toContain(/ordeal-\S+\.tgz/.exec(README.text)?.[0])
  })

  it(
    'runs every short command of the README that needs neither containers nor a registry',
    () => {
      const steps = readmeSteps().filter(({ needs }) => needs === 'nothing')
      expect(steps.length).toBeGreaterThan(3)
      for (const { line, exit } of steps) typeLine(`${line} # exit ${exit}`, APP)
      expect(readFileSync(join(APP, 'suite.yaml'), 'utf8')).toContain('See node_modules/ordeal/docs/guide/suites.md.')
    },
    10 * MINUTE_MS,
  )

  it('finds a deliberate bug with a campaign, and shrinks it', { timeout: 5 * MINUTE_MS }, () => {
    typeLine('npx ordeal explore --bug vote-without-log-check --until-failure # exit 1', APP)
    typeLine('npx ordeal shrink runs/latest', APP)
  })

  it.each(['kv/server.go', 'kv/client.py', 'shop/client.mjs'])('has the example %s, which the guide copies', (file) => {
    expect(existsSync(join(APP, 'node_modules/ordeal/docs/examples', file))).toBe(true)
  })

  it('names a page of the manual by a path that exists', () => {
    const printed = typeLine('npx ordeal suite none.yaml 2>&1 # exit 2', APP)
    const [page] = /\S*docs\/\S+\.md/.exec(printed) ?? []
    expect([page, existsSync(join(APP, page))]).toEqual(['node_modules/ordeal/docs/guide/suites.md', true])
  })
})

describe('the bundled build', { timeout: 3 * MINUTE_MS }, () => {
  const RUN = 'run --system raft-kv --nemesis all --time 20s --rate 100 --seed 1'
  beforeAll(() => void typeLine(`npx ordeal ${RUN} --out built`, APP), MINUTE_MS)

  it('records the same history for a seed as the sources do', () => {
    run(process.execPath, [SHIM, ...RUN.split(' '), '--out', 'source'], APP)
    const [built, source] = ['built', 'source'].map((out) => readFileSync(join(APP, out, 'latest/history.jsonl')))
    expect(built.equals(source)).toBe(true)
  })

  it('finds the modules that it starts as threads and as processes', () => {
    writeFileSync(join(APP, 'jobs.yaml'), '{ time: 2s, rate: 100, nemesis: none, seeds: [1, 2] }')
    expect(typeLine('npx ordeal suite jobs.yaml --jobs 2', APP)).toContain('2 passed')
    expect(typeLine('npx ordeal explore --seeds 4 --workers 2', APP)).toContain('valid 4')
  })

  it('writes pages whose scripts run in a browser', needs(BROWSER), async () => {
    const browser = await launchBrowser()
    onTestFinished(() => browser.close())
    const page = await browser.newPage()
    await page.goto(pathToFileURL(join(APP, 'built/index.html')).href)
    expect(await page.pageErrors()).toEqual([])
    await page.goto(`${pathToFileURL(join(APP, 'built/latest/report.html'))}#timeline`)
    await page.waitForSelector('html.painted')
    expect(await page.pageErrors()).toEqual([])
  })

  // Without a package that it needs, tsc would silently declare an inferred type as `any`.
  it('declares the same types in a clone that has only the build tools', () => {
    const clone = mkdtempSync(join(tmpdir(), 'ordeal-clone-'))
    onTestFinished(() => rmSync(clone, { recursive: true }), MINUTE_MS)
    // Another test may be building the site right now.
    const filter = (path) => path !== join(ROOT, 'scripts/site')
    for (const path of globSync('{harness,systems,nemesis,checkers,reports,scripts,*.json,*.ts}', { cwd: ROOT }))
      cpSync(join(ROOT, path), join(clone, path), { recursive: true, filter })
    mkdirSync(join(clone, 'node_modules'))
    for (const name of ['.bin', ...Object.keys(TOOLCHAIN.dependencies)])
      symlinkSync(join(ROOT, 'node_modules', name), join(clone, 'node_modules', name))
    for (const name of ['isolation-ts', 'porcupine-ts'])
      symlinkSync(`../checkers/${name}`, join(clone, 'node_modules', name))
    run('npm', ['run', 'build'], clone)

    const paths = globSync('{.,checkers/*}/dist/**/*.d.ts', { cwd: ROOT })
    expect(paths).toContain('dist/harness/index.d.ts')
    expect(paths.filter((path) => !readFileSync(join(clone, path)).equals(readFileSync(join(ROOT, path))))).toEqual([])
  })
})

it(
  'the entry point for CommonJS loads in a sandbox like Jest’s, and shows it the exemptions from a proxy',
  () => {
    const script = `
    const __filename = require.resolve('ordeal')
    const sandbox = { __filename, module: {}, process: { env: {} }, require: process.getBuiltinModule }
    vm.runInNewContext(fs.readFileSync(__filename, 'utf8'), sandbox)
    process.env.no_proxy = 'n1'
    console.log(typeof sandbox.module.exports.cluster, sandbox.process.env.no_proxy)`
    expect(run(process.execPath, ['--eval', `{${script}}`], APP)).toBe('function n1\n')
  },
  MINUTE_MS,
)
