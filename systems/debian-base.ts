/**
 * The recipe of the Debian base image. Another recipe names it as its `base`, and its Dockerfile starts with `FROM
 * ${BASE}`. The prepare script either builds the base with mmdebstrap or uses a pulled image.
 */
import type { ImageRecipe } from '../harness/contracts/container-system.ts'

export const DEBIAN_BASE: ImageRecipe = {
  name: 'debian',
  version: 'trixie',
  directory: 'harness/runtime/docker/helpers/debian',
  prepare: { script: 'prepare', tools: [] },
}
