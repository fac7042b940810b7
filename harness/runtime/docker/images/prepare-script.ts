/** Runs the prepare script of a recipe on the host. */
import { dirname } from 'node:path'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { undoLater } from '../../host/cleanup.ts'
import { runCommand } from '../../host/command.ts'
import { ENGINE_TIMEOUTS } from '../engine/engine-connections.ts'
import { Transcript } from './transcript.ts'

type PrepareScript = {
  /** The name of the image. */
  readonly name: string
  readonly version: string
  readonly script: string
  readonly folder: string
  readonly output: string
  /** The engine's processor, such as `amd64` or `arm64`, which need not be that of this machine. */
  readonly architecture: string
}

type Watcher = { readonly onProgress?: (text: string) => void; readonly signal?: AbortSignal | undefined }

/** The time that the script and its children get after SIGTERM to clean up after themselves. */
const END_MS = 5_000

/** Throws EnvironmentError IMAGE_PREPARE_FAILED with the script's last lines. */
export async function runPrepareScript(
  { name, version, script, folder, output, architecture }: PrepareScript,
  { onProgress, signal }: Watcher,
): Promise<void> {
  const transcript = new Transcript(onProgress)
  const stopping = new AbortController()
  const silent = setTimeout(() => {
    transcript.add(`stopped, since it printed nothing for ${ENGINE_TIMEOUTS.buildMs / 60_000} min`)
    stopping.abort()
  }, ENGINE_TIMEOUTS.buildMs)
  const running = runCommand(['sh', script, version, output], {
    folder,
    // The script's temporary files go into our workspace, so that they are removed even if the script is killed.
    variables: { TMPDIR: dirname(output), ORDEAL_ARCHITECTURE: architecture },
    signal: AbortSignal.any([stopping.signal, ...(signal ? [signal] : [])]),
    graceMs: END_MS,
    onLine(line) {
      silent.refresh()
      transcript.add(line)
    },
  }).catch((error: unknown) => ({ failure: `was stopped: ${messageOf(error)}` }))
  // If ordeal is interrupted, the script must have ended before the workspace is removed.
  const end = undoLater(() => {
    stopping.abort()
    return running
  })
  const { failure } = await running
  clearTimeout(silent)
  await end()
  signal?.throwIfAborted()
  if (failure === undefined) return
  const lines = transcript.lastLines
  throw new EnvironmentError('IMAGE_PREPARE_FAILED', `preparing the image '${name}' failed:\n${lines.join('\n')}`, {
    hint: 'the lines above are the last of its script; it needs the network for packages',
    facts: { script: `${script} ${failure}`, lines },
  })
}
