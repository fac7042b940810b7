/**
 * `npm start` shows a finding of the simulator at once. It then runs as much of an introductory test suite as this machine
 * supports, and prints one table. It writes the suite to a file that users can copy, runs that with `ordeal suite`, and
 * exits with that command's code.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import { endOnErrors, ignoreSignals, interruptible, type Terminal } from '../../harness/cli/terminal/interruptible.ts'
import { HarnessError } from '../../harness/core/errors.ts'
import { connectEngine } from '../../harness/runtime/docker/engine/engine.ts'
import { END_SIGNALS, exitCodeAfter } from '../../harness/runtime/host/cleanup.ts'
import { INDEX_FILE } from '../../reports/write-index.ts'
import { whyNoClockSkew } from './choose-clocks.ts'
import { whyNoFixedRabbitmq, whyPackagedEtcd } from './choose-versions.ts'
import { closingText, firstSuite, type Missing, OUT, PLANTED_DEFECT_RUN, testedSystems } from './first-suite.ts'
import { IMAGES_LOG, LOG_WRITER } from './images-log.ts'

const SUITE = join(OUT, 'suite.json')
const ORDEAL = join(import.meta.dirname, '..', '..', 'harness', 'cli', 'ordeal.js')
const NO_ENGINE = 3
/** Without a terminal, a line of progress is printed only after this long a silence. */
const QUIET_MS = 45_000
/** The suite's status line begins like this. */
const PROGRESS = /^\d+ runs? done\b/

/** Prints the headline of the result, and the rows that explain it. The suite repeats this run, and fails if it finds nothing. */
async function showFirstFinding(): Promise<void> {
  console.error('testing a simulated store with a deliberate bug')
  const { stdout, stderr, shortMessage } = await execa(process.execPath, [ORDEAL, 'run', ...PLANTED_DEFECT_RUN], {
    reject: false,
  })
  const rows = stdout.split(/\n(?= {2}\S)/).filter((row, i) => i === 0 || /^ {2}(example|why|report) /.test(row))
  console.log(`${rows.join('\n') || stderr || shortMessage}\n`)
}

async function whatIsMissing({ status, signal }: Terminal): Promise<Missing> {
  try {
    await connectEngine()
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    return { engine: [error.message, error.hint ?? []].flat().join('\n').replaceAll('\n', '\n  ') }
  }
  const startMs = performance.now()
  const text = () => `getting images, ${Math.round((performance.now() - startMs) / 1_000)} s; see ${IMAGES_LOG}`
  const observer = { ...LOG_WRITER, onProgress: () => status.progress(text, QUIET_MS), signal }
  const versions = Promise.all([whyPackagedEtcd(observer), whyNoFixedRabbitmq(observer)]).then(
    ([newestEtcd, fixedRabbitmq]) => ({ ...(newestEtcd && { newestEtcd }), ...(fixedRabbitmq && { fixedRabbitmq }) }),
  )
  const clockSkew = await whyNoClockSkew(versions.then(testedSystems), observer)
  return { ...(await versions), ...(clockSkew && { clockSkew }) }
}

async function runSuite(missing: Missing): Promise<number> {
  writeFileSync(SUITE, `${JSON.stringify(firstSuite(missing), null, 2)}\n`)
  // Further options may leave cells out or change how images are got, so then nothing is got ahead.
  const options = process.argv.slice(2)
  const program = options.length > 0 ? ORDEAL : join(import.meta.dirname, 'suite.ts')
  // `--shard 1/1` keeps the environment variables of a parallel CI job from splitting this suite.
  const args = ['suite', SUITE, '--out', OUT, '--shard', '1/1', '--json', ...options]
  const suite = execa(process.execPath, ['--conditions=ordeal-source', program, ...args], {
    stderr: process.stderr.isTTY ? 'inherit' : 'pipe',
    forceKillAfterDelay: false,
    reject: false,
  })
  // This process stays until the suite has removed its containers and reported. A Ctrl-C reaches the suite twice,
  // from the terminal and from here, and the suite counts that as one.
  ignoreSignals()
  for (const signal of END_SIGNALS) process.on(signal, () => suite.kill(signal))
  if (suite.stderr) passOnCalmly(suite.stderr)
  const { stdout, exitCode, signal } = await suite
  const page = join(OUT, INDEX_FILE)
  process.stdout.write(stdout.startsWith('{') ? closingText(JSON.parse(stdout), missing, page) : stdout)
  return exitCode ?? exitCodeAfter(signal ?? 'SIGINT')
}

/** Prints every message of the suite, but its progress only after a silence. */
function passOnCalmly(input: NodeJS.ReadableStream): void {
  let lastMs = performance.now()
  createInterface({ input }).on('line', (line) => {
    if (PROGRESS.test(line) && performance.now() - lastMs < QUIET_MS) return
    lastMs = performance.now()
    console.error(line)
  })
}

endOnErrors()
mkdirSync(OUT, { recursive: true })
rmSync(IMAGES_LOG, { force: true })
await showFirstFinding()
const { failed } = await execa('sh', [join(import.meta.dirname, '..', 'engine'), '--quiet'], {
  stdio: 'inherit',
  reject: false,
})
if (failed && process.env['ORDEAL_CONTAINERS'] === 'required') {
  console.error('containers are required (ORDEAL_CONTAINERS=required), and there is no engine')
  process.exit(NO_ENGINE)
}
// After a failure the local socket is left alone, because a request would make systemd start a stopped service. An engine
// that the user named is asked again, since only its error tells a wrong certificate from a stopped engine.
const isNamed = Boolean(process.env['DOCKER_HOST']) || (process.env['DOCKER_CONTEXT'] || 'default') !== 'default'
const missing =
  failed && !isNamed
    ? { engine: 'no container engine answers. The lines above that begin with "engine:" say why.' }
    : await interruptible(whatIsMissing, () => 'removing what was started')
process.exitCode = await runSuite(missing)
