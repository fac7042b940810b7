/** Finds the root folder of the ordeal package, which image recipes are relative to. */
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packageFile } from '../../core/entry-points.ts'
import { InternalError } from '../../core/errors.ts'

const PACKAGE = 'ordeal'

/** Throws InternalError NO_PACKAGE_ROOT if this code was moved out of its package, as a user's bundler would do. */
export function packageRoot(folder: string = fileURLToPath(packageFile(''))): string {
  if (packageName(join(folder, 'package.json')) === PACKAGE) return resolve(folder)
  throw new InternalError('NO_PACKAGE_ROOT', `${folder} has no package.json of '${PACKAGE}'`)
}

function packageName(file: string): unknown {
  try {
    const content: unknown = JSON.parse(readFileSync(file, 'utf8'))
    return typeof content === 'object' && content !== null && 'name' in content ? content.name : undefined
  } catch {
    return undefined // Treat a missing or malformed package.json as having no name.
  }
}
