/**
 * Finds the root folder of the ordeal package, which image recipes are relative to. It searches upwards, since this
 * file runs both from the sources and from dist/, which has no Dockerfiles.
 */
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { InternalError } from '../../core/errors.ts'

const PACKAGE = 'ordeal'

/** Returns the nearest folder at or above `from` whose package.json is named ordeal. */
export function packageRoot(from: string = import.meta.dirname): string {
  for (let directory = from; ; directory = dirname(directory)) {
    if (packageName(join(directory, 'package.json')) === PACKAGE) return directory
    if (dirname(directory) === directory)
      throw new InternalError('NO_PACKAGE_ROOT', `no package.json of '${PACKAGE}' above ${from}`)
  }
}

function packageName(file: string): unknown {
  try {
    const content: unknown = JSON.parse(readFileSync(file, 'utf8'))
    return typeof content === 'object' && content !== null && 'name' in content ? content.name : undefined
  } catch {
    return undefined // Treat a missing or malformed package.json as having no name.
  }
}
