/** Defines the Java runtime image on which the images of JVM systems are based. */
import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import { DEBIAN_BASE } from '../debian-base.ts'

export const JRE: ImageRecipe = { name: 'jre', version: '21', directory: 'systems/java/image', base: DEBIAN_BASE }
