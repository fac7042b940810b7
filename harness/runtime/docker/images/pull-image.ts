/**
 * Pulls an image through the engine. It uses dockerode, because the pull of testcontainers 12.2 shows no progress,
 * cannot be aborted, and ignores an error that arrives in the stream.
 */
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import type Docker from 'dockerode'
import type { ImageRecipe } from '../../../contracts/container-system.ts'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { missingTools } from '../../host/tools.ts'
import { parseImageName } from './image-name.ts'

export type PullOptions = {
  readonly onProgress: (text: string) => void
  /** This callback is called once, when the registry has shown that it has the image. */
  readonly onAnswer?: () => void
  readonly signal?: AbortSignal | undefined
  /** The time in which the registry must begin to answer. After that, only a pull that stands still is ended. */
  readonly answerMs?: number
}

/** A pull that fails is no error, since the caller may have another source for the image. */
export type PullFailure = { readonly why: string }

/** The timeout for a registry's first response, used when the image can be built locally instead. */
export const ANSWER_MS = 10_000
/** The registry timeout if the image cannot be built. It is below the idle timeout of all engine calls (engine-connections.ts). */
const LONG_ANSWER_MS = 90_000
const CREDENTIALS_MS = 5_000
/** A registry that did not answer is not asked again for this long, which outlasts the builds of one command. */
const SILENT_FOR_MS = 1_800_000

/** The registries that timed out, each with the timeout that it exceeded and the time until which it is skipped. */
const silences = new Map<string, PullFailure & { readonly answerMs: number; readonly untilMs: number }>()

/** Returns the timeout for a registry's answer. It is short only if this machine can build the image instead. */
export function answerMsBefore(recipe: ImageRecipe | undefined): number {
  return recipe === undefined || missingTools(recipe.prepare?.tools ?? []).length > 0 ? LONG_ANSWER_MS : ANSWER_MS
}

/** Engines pass a registry's answer on only as text, with the error codes of the OCI distribution specification or an HTTP status. */
const NOT_FOUND = /(manifest|name)[ _]unknown|not found|does not exist/i
const REFUSED = /too ?many ?requests|unauthorized|denied|forbidden|no basic auth/i

/** Pulls the first of an image's names that exists. Any other failure ends the search, so that a mirror's refusal is respected. */
export async function pullFirst(
  names: readonly string[],
  pull: (name: string) => Promise<PullFailure | undefined>,
): Promise<{ readonly pulled?: string; readonly why: string }> {
  const reasons: string[] = []
  for (const name of names) {
    const failure = await pull(name)
    if (failure === undefined) return { pulled: name, why: '' }
    reasons.push(`${name} could not be pulled: ${failure.why}`)
    if (!NOT_FOUND.test(failure.why)) break
  }
  return { why: reasons.join('; ') }
}

export const PULL_ADVICE =
  'Check the name, log in with docker login, or name a registry that has it with --registry-mirror.'

/** Throws the registry's answer as IMAGE_MISSING if no build can take the pull's place. A user with a registry needs no build tools. */
export function requireBuildAfter(why: string, { prepare }: ImageRecipe): void {
  const missing = missingTools(prepare?.tools ?? [])
  if (missing.length === 0 || !(NOT_FOUND.test(why) || REFUSED.test(why))) return
  throw new EnvironmentError('IMAGE_MISSING', why, {
    hint: `${PULL_ADVICE}\nA build from packages would need ${missing.join(', ')}.`,
    facts: { missing },
  })
}

/** Resolves with undefined when the engine has the image, and otherwise with the reason. It rejects only if aborted. */
export async function pullImage(docker: Docker, name: string, options: PullOptions): Promise<PullFailure | undefined> {
  const { onProgress, onAnswer, signal, answerMs = ANSWER_MS } = options
  const { registry, repository, tag = 'latest', digest } = parseImageName(name)
  const host = registry ?? 'the default registry'
  const silence = silences.get(host)
  if (silence !== undefined && silence.answerMs >= answerMs && performance.now() < silence.untilMs)
    return { why: silence.why }
  onProgress(`asking ${host}`)
  // A credential helper may wait for a keychain that nobody unlocks. The pull then goes ahead without credentials.
  const noCredentials = sleep(Math.min(CREDENTIALS_MS, answerMs), undefined, { signal, ref: false }).catch(
    () => undefined,
  )
  const authconfig = await Promise.race([credentialsFor(docker, registry), noCredentials])
  signal?.throwIfAborted()
  const startMs = performance.now()
  let hasAnswered = false
  const giveUp = new AbortController()
  const timer = setTimeout(() => giveUp.abort(), answerMs)
  const abortSignal = AbortSignal.any(signal === undefined ? [giveUp.signal] : [giveUp.signal, signal])
  try {
    const request = { fromImage: repository, tag: digest ?? tag, abortSignal, ...(authconfig && { authconfig }) }
    const layers = new Layers()
    for await (const line of createInterface({ input: await docker.createImage(request) })) {
      const event = JSON.parse(line || '{}') as PullEvent
      const error = event.errorDetail?.message ?? event.error
      if (error !== undefined) throw new Error(error)
      // An event about a tag or a layer proves that the registry has sent the manifest.
      if (event.id === undefined) continue
      if (!hasAnswered) onAnswer?.()
      hasAnswered = true
      clearTimeout(timer)
      onProgress(layers.after(event))
    }
    await docker.getImage(digest === undefined ? `${repository}:${tag}` : `${repository}@${digest}`).inspect()
    return undefined
  } catch (error) {
    signal?.throwIfAborted()
    const isLate = giveUp.signal.aborted
    const why = isLate
      ? `${host} did not answer within ${answerMs / 1000} s`
      : messageOf(error).replaceAll(/\s+/g, ' ').trim()
    // Remember an unresponsive registry, also if Docker's own timeout expired before ordeal's.
    if (isLate || (!hasAnswered && performance.now() - startMs >= ANSWER_MS))
      silences.set(host, { why, answerMs, untilMs: performance.now() + SILENT_FOR_MS })
    return { why }
  } finally {
    clearTimeout(timer)
  }
}

/**
 * Returns what `docker login` stored for the registry. A credential helper that fails does not prevent the pull, since
 * most images are public.
 */
async function credentialsFor(docker: Docker, registry: string | undefined): Promise<object | undefined> {
  try {
    const server = registry ?? ((await docker.info()) as { readonly IndexServerAddress?: string }).IndexServerAddress
    const { getAuthConfig } = await import('testcontainers/build/container-runtime/auth/get-auth-config.js')
    return server ? await getAuthConfig(server) : undefined
  } catch {
    return undefined
  }
}

type PullEvent = {
  readonly id?: string
  readonly status?: string
  readonly error?: string
  readonly errorDetail?: { readonly message?: string }
  readonly progressDetail?: { readonly current?: number }
}

/** Sums up the engine's events, each of which is about one layer. */
class Layers {
  readonly #bytes = new Map<string, number>()

  /** Returns the progress of the whole pull after this event. */
  after({ id = '', status = '', progressDetail }: PullEvent): string {
    if (status === 'Downloading') this.#bytes.set(id, progressDetail?.current ?? 0)
    const megabytes = [...this.#bytes.values()].reduce((sum, bytes) => sum + bytes, 0) / 1e6
    return `${Math.round(megabytes)} MB received${status === 'Extracting' ? ', unpacking' : ''}`
  }
}
