/** Returns the version of ordeal, from the package.json above the sources or dist/. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packageRoot } from '../runtime/host/package-root.ts'

/** This variable names the machine in records and in the results of suites. */
export const MACHINE_VARIABLE = 'ORDEAL_MACHINE'

export function ordealVersion(): string {
  const { version } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as { version: string }
  return version
}

/** Returns the versions that every record names, whatever system it tested. */
export function ownVersions(): { readonly ordeal: string; readonly node: string } {
  const machine = process.env[MACHINE_VARIABLE]
  return { ordeal: ordealVersion(), node: process.version, ...(machine && { machine }) }
}
