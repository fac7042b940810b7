/** Finds the root folder of the ordeal package, which image recipes are relative to. */
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packageFile } from '../../core/entry-points.ts'
import { InternalError } from '../../core/errors.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'

const PACKAGE = 'ordeal'

/** Throws InternalError NO_PACKAGE_ROOT if this code was moved out of its package, as a user's bundler would do. */
export function packageRoot(folder: string = fileURLToPath(packageFile(''))): string {
  if (packageName(join(folder, 'package.json')) === PACKAGE) return resolve(folder)
  throw new InternalError('NO_PACKAGE_ROOT', `${folder} has no package.json of '${PACKAGE}'`)
}

function packageName(file: string): unknown {
  // Treat a missing or malformed package.json as having no name.
  return unlessThrown(() => JSON.parse(readFileSync(file, 'utf8')).name, undefined)
}
