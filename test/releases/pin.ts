/**
 * Pins a release: `node --conditions=ordeal-source test/releases/pin.ts COMMIT`. The release's own code makes all that is
 * stored. `--checkout FOLDER` uses an unpacked and installed copy.
 */
import { execFileSync } from 'node:child_process'
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { homedir, hostname, tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { mock } from 'node:test'
import { parseArgs } from 'node:util'
import { gzipSync } from 'node:zlib'
import { ROOT } from '../support/source-files.ts'
import { compile } from './support/compiler.ts'
import { APP_ENDINGS, ENDINGS, FAILING_SUITE, STORED, SUITE, TEMPLATES } from './support/examples.ts'
import { liveProgramsIn, runLive, writeProject } from './support/live.ts'
import { type Files, fieldsOf, PINNED, readFiles, writeFiles } from './support/pins.ts'
import { commandsOf, errorCodesOf, load, partsOf } from './support/vocabulary.ts'

const { values, positionals } = parseArgs({ allowPositionals: true, options: { checkout: { type: 'string' } } })
const [commit] = positionals
if (!/^[0-9a-f]{7,40}$/.test(commit ?? '')) throw new Error('Name the release by the hash of its commit.')

const scratch = mkdtempSync(join(tmpdir(), 'ordeal-pin-'))
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }))
const root = values.checkout === undefined ? install() : resolve(values.checkout)
const project = join(scratch, 'project')

function install(): string {
  const folder = mkdtempSync(join(scratch, 'release-'))
  execFileSync('git', ['archive', '--output', join(scratch, 'release.tar'), commit], { cwd: ROOT })
  execFileSync('tar', ['-xf', join(scratch, 'release.tar')], { cwd: folder })
  execFileSync('npm', ['ci', '--ignore-scripts'], { cwd: folder, stdio: 'inherit' })
  return folder
}

/** Runs a command with the release's `main`, and captures what it prints. One process spares many starts. */
async function ordeal(command: string) {
  const { main } = await load(root, 'harness/cli/main.ts')
  const printed = { stdout: '', stderr: '' }
  const spies = Object.keys(printed).map((stream) =>
    mock.method(process[stream], 'write', (text) => {
      printed[stream] += text
      return true
    }),
  )
  const status = await main(command.split(' '))
  for (const spy of spies) spy.mock.restore()
  return { status, ...printed }
}

/** Runs a command of the release in an empty `runs` folder, and returns how it ended and what it wrote. */
async function execute(command: string, allowedExitCodes = [0, 1]) {
  rmSync(join(project, 'runs'), { recursive: true, force: true })
  const { status: exitCode, stdout, stderr } = await ordeal(`${command} --out runs --json`)
  if (!allowedExitCodes.includes(exitCode)) throw new Error(`ordeal ${command} ended with ${exitCode}:\n${stderr}`)
  return { exitCode, stdout, files: readFiles(join(project, 'runs')) }
}

/** Returns the TypeScript examples of the release's docs that use only its packages. */
function examplesOfDocs(): Files {
  const pages = globSync(['README.md', 'docs/**/*.md', 'checkers/*/README.md'], { cwd: root }).sort()
  const examples = pages.flatMap((page) =>
    [...readFileSync(join(root, page), 'utf8').matchAll(/^```ts\n([\s\S]*?)^```/gm)].map(([, code], i) => [
      `docs/${page.replace(/^(docs|checkers)\/|\.md$/g, '').replaceAll('/', '-')}-${i + 1}.ts`,
      code,
    ]),
  )
  const usesPackages = (code) => /from '(ordeal|porcupine-ts|isolation-ts)/.test(code) && !/from '\./.test(code)
  return Object.fromEntries(examples.filter(([, code]) => usesPackages(code)))
}

/** Returns the tests of `cluster()` that the release's guide shows. They are JavaScript, so they are run rather than compiled. */
function clusterTests(): Files {
  const tests = Object.entries(readFiles(join(root, 'docs/examples/own-code')))
  return Object.fromEntries(tests.map(([name, text]) => [`cluster-tests/${name}.txt`, text]))
}

/** Returns the programs that use `--app`, `cluster().app()` and `httpClient`, with the release's toy broker as a user's plugin. */
function livePrograms(): Files {
  const own = Object.entries(readFiles(join(import.meta.dirname, 'support/live')))
  const toy = readFiles(join(root, 'test/support/toy-broker'))
  return {
    ...Object.fromEntries(own.map(([name, text]) => [`live/${name.replace(/\.txt$/, '')}`, text])),
    'live/toy-broker.mjs': toy['system.ts'].replace("'../../../harness/index.ts'", "'ordeal'"),
    'live/toy-service.mjs': toy['service.mjs'],
  }
}

/** Returns the files that are worth keeping, without the folders that ordeal names after the time. */
function kept(kind: string, files: Files): Files {
  const entries = Object.entries(files)
  if (kind === 'suite') return files
  if (kind === 'baseline') return { 'result.json': files['result.json'] }
  // No command opens the runs behind an election table, and their histories are large.
  if (kind === 'elections') return Object.fromEntries(entries.filter(([path]) => !path.includes('/')))
  const folder = `${dirname(Object.keys(files).find((path) => path.endsWith('history.jsonl')))}/`
  const inside = entries.filter(([path]) => path.startsWith(folder))
  return Object.fromEntries(inside.map(([path, text]) => [path.slice(folder.length), text]))
}

/** Writes one entry a line, which keeps the files small and their differences readable. */
function json(value: object): string {
  const isList = Array.isArray(value)
  const lines = Object.entries(value).map(([key, one]) => `  ${isList ? '' : `"${key}": `}${JSON.stringify(one)}`)
  return `${isList ? '[' : '{'}\n${lines.join(',\n')}\n${isList ? ']' : '}'}\n`
}

const commands = await commandsOf(root)
writeFiles(project, { 'consumer.ts': readFileSync(join(import.meta.dirname, 'support/consumer.ts.txt'), 'utf8') })
if (commands.ordeal.includes('suite')) writeFiles(project, { 'suite.yaml': SUITE, 'failing.yaml': FAILING_SUITE })
process.chdir(project)
const kinds = []
for (const kind of Object.keys(TEMPLATES)) if ((await ordeal(`new ${kind} my-${kind}`)).status === 0) kinds.push(kind)
// The first line of a new plan names the schema by its path on this machine.
for (const [path, text] of Object.entries(readFiles(project)))
  writeFiles(project, { [path]: text.replace(/^# yaml-language-server.*\n/, '') })

const hasApp = commands['ordeal run'].includes('--app VALUE')
const programs = { ...readFiles(project), ...examplesOfDocs(), ...(hasApp && livePrograms()) }
const { exports, errors } = compile(root, programs)
if (Object.keys(errors).length > 0) throw new Error(`Programs do not compile against ${commit}:\n${json(errors)}`)

// Plugins stay registered, so the parts are listed before a template runs.
const parts = await partsOf(root)
const [stored, folders] = [[], {}]
for (const { name, kind, command, needs } of STORED) {
  if (needs !== undefined && ![...commands.ordeal, ...kinds].includes(needs)) continue
  const { exitCode, stdout, files } = await execute(command)
  folders[name] = JSON.stringify(kept(kind, files))
  stored.push({ name, kind, command, exitCode, printed: fieldsOf({ 'stdout.json': stdout }) })
}

const live = []
const liveProject = join(scratch, 'live-project')
writeProject(liveProject, root, programs)
for (const program of liveProgramsIn(programs)) {
  const { printed, runs } = await runLive(liveProject, program)
  for (const [name, files] of Object.entries(runs)) folders[name] = JSON.stringify(files)
  live.push({ program, printed, runs: Object.keys(runs) })
}

async function endings(lines: string[], allowedExitCodes: number[]): Promise<string> {
  const ended = []
  for (const command of lines) ended.push({ command, exitCode: (await execute(command, allowedExitCodes)).exitCode })
  return json(ended)
}

const pins = {
  ...Object.fromEntries(Object.entries(programs).map(([path, text]) => [`programs/${path}.txt`, text])),
  ...clusterTests(),
  'exports.json': json(exports),
  'commands.json': json(commands),
  'parts.json': json(parts),
  'error-codes.json': json(errorCodesOf(root)),
  'exit-codes.json': await endings([...ENDINGS, ...(hasApp ? APP_ENDINGS : [])], [0, 1, 2, 5]),
  'templates.json': await endings(
    kinds.map((kind) => TEMPLATES[kind]),
    [0],
  ),
  'stored.json': json(stored),
  ...(hasApp && { 'live.json': json(live) }),
}

const local = [scratch, root, `${homedir()}/`, `"${hostname()}\\"`]
const [leak] =
  Object.entries({ ...pins, ...folders }).find(([, text]) => local.some((word) => text.includes(word))) ?? []
if (leak !== undefined) throw new Error(`${leak} holds a path or the name of this machine.`)
const archives = Object.entries(folders).map(([name, text]) => [`stored/${name}.json.gz`, gzipSync(text)])
rmSync(join(PINNED, commit), { recursive: true, force: true })
writeFiles(join(PINNED, commit), { ...pins, ...Object.fromEntries(archives) })
process.exit()
