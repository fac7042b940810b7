/**
 * Finds a version of Node that can run ordeal: the running one, or one installed in node_modules. This file is plain
 * JavaScript for Node 18 and later, because it runs before the version is known.
 */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'

/**
 * Returns true if this version of Node strips types and has module.registerHooks. It matches `engines` in package.json.
 */
export function isRecent(version) {
  const [major = 0, minor = 0] = version.replace(/^v/, '').split('.').map(Number)
  return major >= 24 || (major === 22 && minor >= 22)
}

/** Returns the nearest recent Node in a node_modules/.bin of this folder or of a folder above it, if there is one. */
export function findNode(folder) {
  for (let at = folder; ; at = dirname(at)) {
    const candidate = join(at, 'node_modules', '.bin', 'node')
    if (existsSync(candidate)) {
      const { stdout, status } = spawnSync(candidate, ['--version'], { encoding: 'utf8' })
      if (status === 0 && isRecent(stdout.trim())) return candidate
    }
    if (dirname(at) === at) return undefined
  }
}
