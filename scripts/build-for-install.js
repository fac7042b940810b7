/**
 * npm runs this script as `prepare`. For `npm pack` and `npm install git+...` it builds dist/, which the installed
 * package needs. After `npm ci` in a contributor's own clone it builds nothing, because a clone runs from its sources.
 */
import { execSync, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
/** INIT_CWD is the folder in which the user ran npm. Older versions of npm run `prepare` despite --ignore-scripts. */
const { INIT_CWD = ROOT, npm_command: command, npm_config_ignore_scripts: ignoresScripts } = process.env
const isPacking = (command === 'pack' || command === 'publish') && ignoresScripts !== 'true'
/** pnpm installs a git URL by running `npm install` inside a clone of its own, as a contributor would. */
const isForPnpm = process.env.npm_config_user_agent?.startsWith('pnpm/') && ignoresScripts !== 'true'

const MODULES = join(ROOT, 'node_modules')
const BUNDLED = ['isolation-ts', 'porcupine-ts']
const INSTALL = '--include=optional --ignore-scripts --no-dry-run --loglevel=error'

if (ignoresScripts !== 'true' && existsSync(join(MODULES, 'node'))) completeRolldown()
if (isPacking || isForPnpm || relative(ROOT, INIT_CWD).startsWith('..')) {
  if (existsSync(join(MODULES, 'typescript'))) build()
  else if (isPacking && installed().every((name) => name === '.cache')) buildInFreshClone()
  else {
    console.error(`error: ordeal cannot be built without its packages. Run \`npm ci\` in ${ROOT} first.`)
    process.exit(1)
  }
}

/** Returns what node_modules holds, apart from the links that an earlier `npm pack` has left. */
function installed() {
  return existsSync(MODULES) ? readdirSync(MODULES).filter((name) => !BUNDLED.includes(name)) : []
}

function build() {
  console.error('building ordeal')
  npm('run --silent build')
}

/**
 * Installs only what the build needs, and removes it again, so that no later command takes the clone for installed. The links
 * to the bundled packages stay, because npm packs them after this script.
 */
function buildInFreshClone() {
  console.error('getting the build tools')
  const workspaces = ['ordeal-toolchain', ...BUNDLED].map((name) => `--workspace ${name}`).join(' ')
  try {
    npm(`ci ${workspaces} ${INSTALL}`)
    completeRolldown(workspaces)
    build()
  } finally {
    for (const name of installed()) rmSync(join(MODULES, name), { recursive: true })
  }
}

/** On an old Node, npm silently leaves out the binary of rolldown, which vitest needs too. So npm runs again on the clone's own Node. */
function completeRolldown(workspaces = '') {
  if (spawnSync(process.execPath, ['--eval', "import('rolldown')"], { cwd: ROOT }).status === 0) return
  if (!existsSync(join(MODULES, 'node/bin/node'))) npm('rebuild node --no-dry-run --loglevel=error')
  npm(`install --no-save ${workspaces} ${INSTALL}`)
}

/** Everything is printed on stderr, because scripts read the name of the tarball from npm's stdout. */
function npm(command) {
  execSync(`npm ${command}`, { cwd: ROOT, stdio: ['ignore', 2, 2] })
}
