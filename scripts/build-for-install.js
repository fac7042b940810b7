/**
 * npm runs this script as `prepare`. After `npm install git+...` it builds dist/, which the installed package needs.
 * After `npm ci` in a contributor's own clone it builds nothing, because a clone runs from its sources.
 */
import { execSync } from 'node:child_process'
import { relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('..', import.meta.url))
/** INIT_CWD is the folder in which the user ran npm. */
const { INIT_CWD = ROOT } = process.env

if (relative(ROOT, INIT_CWD).startsWith('..')) execSync('npm run --silent build', { cwd: ROOT, stdio: 'inherit' })
