/**
 * Installs the package as a user does, from a tarball or a git URL, in an empty folder and on each supported Node. The
 * cases then follow docs/extend/adding-a-nemesis.md and docs/reference/library.md line by line. They need a container
 * engine and npm's registry, which also provides each Node.
 */

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { installNode } from './support/install-node.ts'
import { currentCommit, ROOT } from './support/ordeal.ts'
import { faultsIn } from './support/records.ts'
import { tarball } from './support/tarball.ts'

/** The simulator finds this bug within seconds, so the test must fail with the witness in its message. */
const BROKEN = `import { scenario } from 'ordeal/vitest'
const settings = { bug: 'leader-local-read', 'check-quorum': 'off' }
scenario('breaks', { settings, nemesis: 'partition:leader', nodes: 5, workload: 'set', rate: 200, time: '20s', seed: 3 })
`

/**
 * For each test file to write, a text that identifies the code block of docs/reference/library.md to copy into it.
 * Together these blocks declare four tests.
 */
const EXAMPLES = { first: 'scenario(', directed: 'guarantee(', history: 'toBeLinearizable(' }

/** This vitest reporter writes tests.json. The built-in JSON reporter shows the stack, which has only a message's first line. */
const REPORTER = `import { writeFileSync } from 'node:fs'
export default class {
  onTestRunEnd(modules) {
    const results = modules.flatMap((module) => [...module.children.allTests()].map((test) => test.result()))
    writeFileSync('tests.json', JSON.stringify(results.map(({ state, errors }) => ({ status: state, message: errors?.[0]?.message }))))
  }
}
`

function onNode(major, packageFor) {
  return (out) => {
    const started = performance.now()
    const source = packageFor(out)
    const bin = installNode(major, out) // This folder goes first on PATH.
    const folder = join(out, 'app')
    mkdirSync(folder)
    const steps = []
    const reader = { folder, bin, source, steps }
    const nemesis = followNemesis(reader)
    const vitest = useVitest(reader)
    const failed = steps
      .filter(({ ended, wanted }) => ended !== wanted)
      .map(({ line, ended, output }) => ({ line, ended, output }))
    const figures = {
      node: nemesis.node,
      vitestOnNode: vitest.node,
      installedFrom: source.startsWith('git+') ? 'git URL' : 'tarball',
      steps: steps.length,
      failed,
      nemesis,
      vitest,
      seconds: Math.round((performance.now() - started) / 1_000),
    }
    const isOnNode = [nemesis.node, vitest.node].every((version) => version?.startsWith(`v${major}.`))
    return { figures, met: failed.length === 0 && isOnNode && nemesis.met && vitest.met }
  }
}

function gitUrl() {
  return `git+file://${ROOT}#${currentCommit()}`
}

/**
 * Runs one shell line of a tutorial. A trailing `# exit N` gives the expected exit code. The tutorial's tarball
 * is replaced by `source`, and npx may not install anything.
 */
function type(line, { folder, bin, source, steps }) {
  const wanted = Number(/# exit (\d+)$/.exec(line)?.[1] ?? 0)
  if (line.startsWith('npm pack')) return ''
  const flag = source.startsWith('git+') ? '--allow-git=root' : '--ignore-scripts'
  const typed = line.replace('--ignore-scripts ./ordeal-*.tgz', `${flag} ${source}`).replace(/^npx /, 'npx --no -- ')
  // The npm_* variables describe ordeal's own project, and must not reach the user's.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'))
  const env = { ...Object.fromEntries(inherited), NO_COLOR: '1', PATH: [bin, process.env.PATH].join(delimiter) }
  const options = { cwd: folder, env, encoding: 'utf8', maxBuffer: 1 << 26 }
  const { status, stdout, stderr } = spawnSync('sh', ['-c', typed], options)
  steps.push({ line, ended: status, wanted, output: (stdout + stderr).slice(-400) })
  return stdout
}

/** Returns the fenced code blocks of a page in docs/, in order. */
function blocksOf(page) {
  const text = readFileSync(join(ROOT, 'docs', page), 'utf8')
  return [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)].map(([, language, code]) => ({ language, code }))
}

/**
 * Follows the tutorial on adding a fault family. Its first run must verify the faults, and its second must notice a
 * family that has no effect.
 */
function followNemesis(reader) {
  const records = []
  for (const { language, code } of blocksOf('extend/adding-a-nemesis.md')) {
    if (language === 'ts') writeFileSync(join(reader.folder, /^\/\/ (\S+)/.exec(code)[1]), code)
    if (language !== 'sh') continue
    for (const line of code.trim().split('\n')) {
      type(line, reader)
      if (line.startsWith('npx ordeal run')) records.push(recordOf(reader.folder))
    }
  }
  const [full, forgetful] = records
  const inForce = full === undefined ? 0 : faultsIn(full, 'verified').length
  const reason = forgetful?.reasons.join('; ')
  return {
    node: full?.versions.node,
    verdict: full?.verdict,
    faults: full?.faults.length,
    inForce,
    forgetful: forgetful?.verdict,
    reason,
    met: full?.verdict === 'valid' && inForce > 0 && reason?.includes("'descriptors' was never in force") === true,
  }
}

function recordOf(folder) {
  try {
    return JSON.parse(readFileSync(join(folder, 'runs', 'latest', 'record.json'), 'utf8'))
  } catch {
    // A missing record.json needs no error here, because the `ordeal run` that should have written it is reported as
    // failed.
    return undefined
  }
}

/**
 * The guide's examples must pass. A scenario on a broken system must fail with its witness, in at
 * most 16 lines.
 */
function useVitest(reader) {
  const { version } = JSON.parse(readFileSync(join(ROOT, 'node_modules', 'vitest', 'package.json'), 'utf8'))
  type(`npm install --save-dev vitest@${version}`, reader)
  const blocks = blocksOf('reference/library.md').filter(({ language }) => language === 'ts')
  for (const [name, call] of Object.entries(EXAMPLES))
    writeFileSync(join(reader.folder, `${name}.test.ts`), blocks.find(({ code }) => code.includes(call)).code)
  writeFileSync(join(reader.folder, 'broken.test.ts'), BROKEN)
  const good = testsOf(Object.keys(EXAMPLES).join(' '), 0, reader)
  const node = recordOf(reader.folder)?.versions.node
  const [broken] = testsOf('broken', 1, reader)
  const message = broken?.message?.split('\n') ?? []
  const isShort = message.length > 3 && message.length <= 16 && message.at(-1).startsWith('replay')
  const passed = good.filter(({ status }) => status === 'passed').length
  return {
    node,
    version,
    passed,
    of: good.length,
    brokenIs: broken?.status,
    messageLines: message.length,
    message: message[0],
    met: passed === 4 && good.length === 4 && broken?.status === 'failed' && isShort,
  }
}

/** Runs vitest on the files, and returns the status of each test with its error message, if it failed. */
function testsOf(files, exit, reader) {
  const report = join(reader.folder, 'tests.json')
  rmSync(report, { force: true })
  writeFileSync(join(reader.folder, 'reporter.mjs'), REPORTER)
  type(`npx vitest run ${files} --reporter=./reporter.mjs # exit ${exit}`, reader)
  if (!existsSync(report)) return []
  return JSON.parse(readFileSync(report, 'utf8'))
}

export const CASES = {
  'install-tarball-node-22': onNode(22, tarball),
  'install-tarball-node-24': onNode(24, tarball),
  'install-git-node-22': onNode(22, gitUrl),
  'install-git-node-24': onNode(24, gitUrl),
}
