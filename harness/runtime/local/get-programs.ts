/**
 * Downloads a system's programs for nodes that run as local processes, with the script that also prepares its image.
 */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { ImageRecipe } from '../../contracts/container-system.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { packageRoot } from '../host/package-root.ts'
import { requireTools } from '../host/tools.ts'

const DOWNLOAD_MS = 600_000

/**
 * Runs the recipe's prepare script and resolves with the nodes' PATH. The script gets FOLDER/NAME as its third argument
 * and must leave the programs in FOLDER/NAME/bin. Only the package manager keeps a cache, so every run verifies the
 * checksums.
 */
export async function getPrograms(
  recipe: ImageRecipe,
  folder: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly PATH?: string }> {
  const { name, version, directory, prepare } = recipe
  if (prepare === undefined) return {}
  requireTools(prepare.tools, `getting ${name} ${version}`)
  const prefix = join(folder, name)
  const options = { cwd: join(packageRoot(), directory), timeout: DOWNLOAD_MS, signal }
  try {
    await promisify(execFile)('sh', [prepare.script, version, folder, prefix], options)
  } catch (cause) {
    signal?.throwIfAborted()
    const printed = `${messageOf(cause)}${(cause as { stdout?: string }).stdout ?? ''}`
    const hint = 'Ordeal downloads these programs, so check the network and your proxy settings.'
    throw new EnvironmentError('PREPARE_FAILED', `getting ${name} ${version} failed: ${printed}`, { hint, cause })
  }
  return { PATH: `${join(prefix, 'bin')}:${process.env['PATH']}` }
}
