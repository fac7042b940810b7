/**
 * Downloads a system's programs for nodes that run as local processes, with the script that also prepares its image.
 */
import { join } from 'node:path'
import type { ImageRecipe } from '../../contracts/container-system.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { runCommand } from '../host/command.ts'
import { packageRoot } from '../host/package-root.ts'
import { GRACE_MS } from '../host/process-tree.ts'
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
  const options = { folder: join(packageRoot(), directory), withinMs: DOWNLOAD_MS, graceMs: GRACE_MS, signal }
  const { failure, output } = await runCommand(['sh', prepare.script, version, folder, prefix], options)
  if (failure !== undefined)
    throw new EnvironmentError(
      'PREPARE_FAILED',
      `getting ${name} ${version} failed: its script ${failure}\n${output()}`,
      {
        hint: 'Ordeal downloads these programs, so check the network and your proxy settings.',
      },
    )
  return { PATH: `${join(prefix, 'bin')}:${process.env['PATH']}` }
}
