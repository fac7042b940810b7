import { execFileSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from './ordeal.ts'

/** Builds and packs the project into the folder `out`, and returns the path of the tarball. */
export function tarball(out) {
  execFileSync('npm', ['pack', '--pack-destination', out], { cwd: ROOT, stdio: 'ignore' })
  return join(out, globSync('*.tgz', { cwd: out })[0])
}
