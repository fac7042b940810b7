/** Defines the image that contains ordeal itself. `ordeal beside` uses it, and so do shards on Swarm and Kubernetes. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { DEBIAN_BASE } from '../../../../systems/debian-base.ts'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { packageRoot } from '../../host/package-root.ts'

export const RUNNER = 'runner'

export const NODE_IMAGE: ImageRecipe = {
  name: 'node',
  version: '24.21.0',
  directory: 'harness/runtime/docker/helpers/node',
  base: DEBIAN_BASE,
  prepare: { script: 'prepare', tools: ['npm', 'node', 'tar'] },
}

/**
 * Returns the runner image's recipe. Its version includes a hash of this copy of ordeal, so the container always runs
 * the same code as the command that starts it.
 */
export function runnerImage(): ImageRecipe {
  const directory = 'harness/runtime/docker/helpers/runner'
  const version = execFileSync(process.execPath, [join(packageRoot(), directory, 'package-files.js')], {
    encoding: 'utf8',
  }).trim()
  return { name: RUNNER, version, directory, base: NODE_IMAGE, prepare: { script: 'prepare', tools: ['node'] } }
}
