/** Returns the version of ordeal, from the package.json above the sources or dist/. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageRoot } from '../runtime/host/package-root.ts'

export function ordealVersion(): string {
  const { version } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as { version: string }
  return version
}

/** Returns the versions that every record names, whatever system it tested. */
export function ownVersions(): { readonly ordeal: string; readonly node: string } {
  return { ordeal: ordealVersion(), node: process.version }
}
