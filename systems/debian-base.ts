/**
 * The recipe of the Debian base image. Another recipe names it as its `base`, and its Dockerfile starts with `FROM
 * ${BASE}`. It is Debian's own image if that can be pulled. Otherwise mmdebstrap puts it together from packages.
 */
import type { ImageRecipe } from '../harness/contracts/container-system.ts'

export const DEBIAN_BASE: ImageRecipe = {
  name: 'debian',
  version: 'trixie',
  directory: 'harness/runtime/docker/helpers/debian',
  prepare: { script: 'prepare', tools: ['mmdebstrap'] },
  published: 'debian:trixie-slim',
}
