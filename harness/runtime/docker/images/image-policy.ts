/**
 * Reads how this machine may get an image that its engine lacks. The choice lives in the environment, because it
 * belongs to the machine and not to a scenario, and so it also reaches `run()`, vitest and child processes.
 */
import { UsageError } from '../../../core/errors.ts'
import { unknownName } from '../../../core/nearest.ts'

export const GET_IMAGES = 'ORDEAL_GET_IMAGES'
export const REGISTRY_MIRROR = 'ORDEAL_REGISTRY_MIRROR'

const MODES = ['auto', 'pull', 'build', 'never'] as const

export type ImagePolicy = {
  readonly mode: (typeof MODES)[number]
  /** This HOST[:PORT][/PATH] is asked first. An image's own registry is asked only if the mirror lacks the image. */
  readonly mirror?: string
}

/** The engine takes the first part of a name for a host only if it has a dot or a port, or is `localhost`. */
const MIRROR = /^(localhost|[a-z\d-]+(\.[a-z\d-]+)+|([a-z\d.-]+|\[[\da-f:]+\]):\d+)(\/[a-z\d][a-z\d._-]*)*$/

/** Throws UsageError BAD_OPTION for a value that is not valid. */
export function imagePolicy(variables: NodeJS.ProcessEnv = process.env): ImagePolicy {
  const given = variables[GET_IMAGES] || 'auto'
  const mode = MODES.find((each) => each === given)
  if (mode === undefined) throw unknownName('BAD_OPTION', `value of --get-images (${GET_IMAGES}):`, given, MODES)
  const mirror = variables[REGISTRY_MIRROR]?.replace(/\/$/, '')
  if (!mirror) return { mode }
  if (MIRROR.test(mirror)) return { mode, mirror }
  // The error does not quote the value, because the value may hold a password.
  throw new UsageError('BAD_OPTION', `--registry-mirror (${REGISTRY_MIRROR}) must be HOST[:PORT][/PATH]`, {
    hint: 'Write it as in mirror.example.com:5000/hub, without https://. For credentials, use docker login.',
  })
}

export function mayPull({ mode }: ImagePolicy): boolean {
  return mode === 'auto' || mode === 'pull'
}
