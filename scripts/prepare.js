/**
 * Prepares a clone before `npm start` and the tests. It installs the packages and finds a container engine, which
 * `npm start` puts off with --no-engine until it has shown a result. With --images, for the slow tests, it also builds the
 * cluster images, and installs compose and a browser. With --tools it installs those two, and builds nothing. Steps that
 * are already done are skipped. The script runs before anything is installed, so it is plain JavaScript for Node 18 or
 * later and imports only built-in modules.
 *
 * Without an engine it prints a note and continues, because the simulator needs none. With ORDEAL_CONTAINERS=required
 * it exits with 3 instead. It changes the machine outside the clone only as root, and announces each change first.
 * scripts/engine provides a missing engine unless ORDEAL_HOST_CHANGES=no. Chromium is installed only with
 * ORDEAL_HOST_CHANGES=yes, which .ci/run sets.
 */
import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, statSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)))
const NO_ENGINE = 3
const DOWNLOAD_MS = 180_000
const COMPOSE = 'docker-compose=5.5.1'
const containersRequired = process.env.ORDEAL_CONTAINERS === 'required'

installPackages()
const wantsImages = process.argv.includes('--images')
const wantsTools = wantsImages || process.argv.includes('--tools')
if (!process.argv.includes('--no-engine') && findEngine()) {
  if (wantsImages) buildImages()
  if (wantsTools) installCompose()
}
if (wantsTools) installBrowser()

/** npm writes node_modules/.package-lock.json last, so an interrupted installation is repeated. */
function installPackages() {
  const installedMs = modifiedMs(join(ROOT, 'node_modules', '.package-lock.json'))
  if (installedMs !== undefined && installedMs >= modifiedMs(join(ROOT, 'package-lock.json'))) return
  log('installing packages (npm ci)')
  // Only errors are shown, because npm on an old Node would print a warning for every package.
  run('npm', ['ci', '--no-fund', '--no-audit', '--loglevel=error'])
}

function findEngine() {
  const { status } = spawnSync('sh', [join(ROOT, 'scripts', 'engine'), '--quiet'], { cwd: ROOT, stdio: 'inherit' })
  if (status === 0) return true
  if (containersRequired) {
    log('containers are required (ORDEAL_CONTAINERS=required), and there is no engine')
    process.exit(NO_ENGINE)
  }
  log('no container engine: what needs one is left out')
  return false
}

/** The slow tests must work without an image registry, so even the Debian base image is built from packages. */
function buildImages() {
  const images = [join(ROOT, 'harness', 'cli', 'ordeal.js'), 'images', 'build', '--get-images', 'build']
  const { status } = spawnSync(process.execPath, images, { cwd: ROOT, stdio: ['ignore', 'ignore', 'inherit'] })
  if (status === 0) return
  if (containersRequired) process.exit(status ?? 1)
  log(
    'not all images could be built. Without the Debian base, the container tests are skipped. With it, those that need a missing image fail.',
  )
}

/**
 * Puts conda-forge's compose into node_modules/.bin, where npm's scripts find it, unless the machine has version 2 or
 * later. If that fails, the test of compose files is skipped with a note.
 */
function installCompose() {
  const program = join(ROOT, 'node_modules', '.bin', 'docker-compose')
  const works = (command, ...args) => {
    const { status, stdout } = spawnSync(command, [...args, 'version', '--short'], { encoding: 'utf8' })
    return status === 0 && !/^v?1\./.test(stdout)
  }
  if (works('docker', 'compose') || works('docker-compose') || works(program)) return
  if (isOnPath('micromamba')) {
    log('installing docker-compose from conda-forge into node_modules/.bin')
    const place = ['--yes', '--quiet', '--prefix', join(ROOT, 'node_modules', '.ordeal-compose')]
    const micromamba = (...args) =>
      spawnSync('micromamba', args, { stdio: 'ignore', timeout: DOWNLOAD_MS }).status === 0
    if (micromamba('create', ...place, '--no-deps', '--override-channels', '--channel', 'conda-forge', COMPOSE))
      copyFileSync(join(place.at(-1), 'bin', 'docker-compose'), program)
    // micromamba lists every environment in the user's home, until it removes that environment itself.
    micromamba('env', 'remove', ...place)
  }
  if (!works(program)) log('no compose: the test of compose files needs Docker Compose 2 or later, or micromamba')
}

/**
 * Installs Chromium for the tests of HTML reports, as root on Debian. If that fails, those tests are skipped with a
 * note. Only the download has a timeout, so that an installation is never interrupted halfway.
 */
function installBrowser() {
  if (isOnPath('chromium') || process.getuid?.() !== 0 || !isOnPath('apt-get')) return
  if (!mayChangeHost()) {
    log('no chromium: tests of reports in a browser are skipped. To run them, as root: apt-get install chromium')
    return
  }
  log('installing chromium by apt-get, for the tests of reports in a browser (ORDEAL_HOST_CHANGES=yes allows it)')
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  const install = ['install', '-y', '-qq', '--no-install-recommends', '-o', 'Acquire::http::Timeout=20']
  const aptGet = (args, timeout) => spawnSync('apt-get', args, { env, stdio: 'ignore', timeout }).status === 0
  const download = () => aptGet([...install, '--download-only', 'chromium'], DOWNLOAD_MS)
  const isThere = download() || (aptGet(['update', '-qq'], DOWNLOAD_MS) && download())
  if (!isThere || !aptGet([...install, 'chromium'])) log('no chromium: tests of reports in a browser are skipped')
}

/**
 * Only the tests of reports need a browser, so installing one requires an explicit yes. scripts/engine accepts the same
 * values.
 */
function mayChangeHost() {
  return /^(yes|true|on|1)$/i.test(process.env.ORDEAL_HOST_CHANGES ?? '')
}

function run(command, args) {
  const { status, error } = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit' })
  if (error !== undefined) log(`${command}: ${error.message}`)
  if (status !== 0) process.exit(status ?? 1)
}

function isOnPath(command) {
  return (process.env.PATH ?? '').split(delimiter).some((folder) => existsSync(join(folder, command)))
}

function modifiedMs(file) {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs
}

function log(text) {
  console.error(`prepare: ${text}`)
}
