/**
 * npm runs this script as `prepare`. For `npm pack` and `npm install git+...` it builds dist/, which the installed
 * package needs. After `npm ci` in a contributor's own clone it builds nothing, because a clone runs from its sources.
 */
import { execSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
/** INIT_CWD is the folder in which the user ran npm. Older versions of npm run `prepare` despite --ignore-scripts. */
const { INIT_CWD = ROOT, npm_command: command, npm_config_ignore_scripts: ignoresScripts } = process.env
const isPacking = (command === 'pack' || command === 'publish') && ignoresScripts !== 'true'

if (isPacking || relative(ROOT, INIT_CWD).startsWith('..')) {
  if (!existsSync(join(ROOT, 'node_modules', 'typescript'))) {
    console.error(`error: ordeal cannot be built without its packages. Run \`npm ci\` in ${ROOT} first.`)
    process.exit(1)
  }
  execSync('npm run --silent build', { cwd: ROOT, stdio: 'inherit' })
}
