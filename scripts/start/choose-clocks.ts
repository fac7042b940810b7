/** Checks whether this machine can skew clocks. The suite that `npm start` runs asks for clock skew, and would fail without it. */
import { HarnessError } from '../../harness/core/errors.ts'
import { connectEngine } from '../../harness/runtime/docker/engine/engine.ts'
import { tryClocks } from '../../harness/runtime/docker/engine-support.ts'
import type { ImageObserver } from '../../harness/runtime/docker/images/image-progress.ts'
import { refuseEmulated } from '../../harness/runtime/docker/wall-clock/clock-helper.ts'
import { getHelperImage, getImages } from '../../harness/runtime/start.ts'
import { systemNamed } from '../../systems/lookup.ts'
import type { Tested } from './first-suite.ts'

/** Returns why clocks cannot be skewed on this machine, or undefined. An unavailable image is left for the suite to report. */
export async function whyNoClockSkew(
  tested: Promise<readonly Tested[]> | readonly Tested[],
  observer: ImageObserver,
): Promise<string | undefined> {
  const { docker } = await connectEngine()
  await getHelperImage(observer).catch(reasonOf) // The trial runs in this image.
  const { clocks } = await tryClocks()
  // Every vendor publishes for amd64, so no image is emulated there, and the run need not fetch all images to check that.
  if (clocks !== undefined || (await docker.version()).Arch === 'amd64') return clocks
  for (const { system, ...choices } of await tested) {
    const images = await getImages(systemNamed(system), choices, observer).catch(reasonOf)
    if (typeof images !== 'object') continue
    const why = await refuseEmulated(docker, system, images.image).catch(reasonOf)
    if (typeof why === 'string') return why
  }
  return undefined
}

function reasonOf(error: unknown): string {
  if (!(error instanceof HarnessError)) throw error
  return error.message
}
