/** The helper image that every cluster in containers needs beside its system's. */

import { DEBIAN_BASE } from '../../../../systems/debian-base.ts'
import type { ImageRecipe } from '../../../contracts/container-system.ts'

export const LINKS_IMAGE: ImageRecipe = {
  name: 'links',
  version: '3',
  directory: 'harness/runtime/docker/helpers/links',
  base: DEBIAN_BASE,
}
