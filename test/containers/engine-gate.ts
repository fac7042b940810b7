/** Skips the tests that need a container engine if there is none, or if no image can be built for it. */
import { describe } from 'vitest'
import { EnvironmentError } from '../../harness/core/errors.ts'
import { connectEngine } from '../../harness/runtime/docker/engine/engine.ts'
import { imageTag } from '../../harness/runtime/docker/images/image-tag.ts'
import { imageExists } from '../../harness/runtime/docker/images/images.ts'
import { DEBIAN_BASE } from '../../systems/debian-base.ts'
import { needs, type Prerequisite, tools } from '../support/prerequisites.ts'

/** These tests ask no registry, and every cluster needs an image that is built on the Debian base. */
async function engineWithBase(): Promise<Prerequisite> {
  try {
    const { docker } = await connectEngine()
    const tool = tools(...(DEBIAN_BASE.prepare?.tools ?? []))
    if (tool === undefined || (await imageExists(docker, imageTag(DEBIAN_BASE)))) return undefined
    return `the Debian base image cannot be built, since ${tool}`
  } catch (error) {
    if (error instanceof EnvironmentError) return error.message
    throw error
  }
}

const ENGINE = await engineWithBase()

/** Works like `describe` for tests that need a container engine, and perhaps something more. */
export function describeWithEngine(name: string, tests: () => void, more?: Prerequisite): void {
  describe(name, needs(ENGINE, more), tests)
}
