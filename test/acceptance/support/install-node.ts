import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Installs the newest Node of this major version from npm into a folder under `out`, and returns the folder of its
 * binary.
 */
export function installNode(major, out) {
  const name = `node-linux-${process.arch}`
  const prefix = join(out, `node-${major}`)
  mkdirSync(prefix)
  execFileSync('npm', ['install', '--no-save', '--prefix', prefix, `${name}@${major}`], {
    cwd: prefix,
    stdio: 'ignore',
  })
  return join(prefix, 'node_modules', name, 'bin')
}
