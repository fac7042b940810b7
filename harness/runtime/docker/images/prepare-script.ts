/** Runs the prepare script of a recipe on the host, and leaves none of its processes behind. */
import { dirname } from 'node:path'
import { execa } from 'execa'
import { EnvironmentError } from '../../../core/errors.ts'
import { undoLater } from '../../host/cleanup.ts'
import { PATIENCE } from '../engine/engine-connections.ts'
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

/** Throws EnvironmentError IMAGE_PREPARE_FAILED with the script's last lines. */
export async function runPrepareScript(
  { name, version, script, folder, output, architecture }: PrepareScript,
  { onProgress, signal }: Watcher,
): Promise<void> {
  signal?.throwIfAborted()
  // The script's temporary files go into our workspace, so that they are removed even if the script is killed.
  const env = { TMPDIR: dirname(output), ORDEAL_ARCHITECTURE: architecture }
  // The script gets its own process group, so that all its children can be ended before the workspace is removed.
  const options = { cwd: folder, env, all: true, reject: false, stdin: 'ignore', detached: true } as const
  const subprocess = execa('sh', [script, version, output], options)
  const end = undoLater(() => endGroup(subprocess))
  signal?.addEventListener('abort', end)
  const transcript = new Transcript(onProgress)
  const silent = setTimeout(() => {
    transcript.add(`stopped, since it printed nothing for ${PATIENCE.buildMs / 60_000} min`)
    void end()
  }, PATIENCE.buildMs)
  for await (const line of subprocess.iterable({ from: 'all' })) {
    silent.refresh()
    transcript.add(line)
  }
  clearTimeout(silent)
  const { failed, shortMessage } = await subprocess
  await end()
  signal?.removeEventListener('abort', end)
  signal?.throwIfAborted()
  if (!failed) return
  const lines = transcript.lastLines
  throw new EnvironmentError('IMAGE_PREPARE_FAILED', `preparing the image '${name}' failed:\n${lines.join('\n')}`, {
    hint: 'the lines above are the last of its script; it needs the network for packages',
    facts: { script: shortMessage ?? script, lines },
  })
}

const END_MS = 5_000

/** A subprocess that leads a process group. The promise settles when it exits. */
type GroupLeader = PromiseLike<unknown> & { readonly pid?: number | undefined }

/** Sends SIGTERM so that the script and its children can clean up after themselves, then kills any that remain. */
async function endGroup(leader: GroupLeader): Promise<void> {
  signalGroup(leader, 'SIGTERM')
  const timer = setTimeout(() => signalGroup(leader, 'SIGKILL'), END_MS)
  await leader
  clearTimeout(timer)
  signalGroup(leader, 'SIGKILL')
}

function signalGroup({ pid }: GroupLeader, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal)
  } catch {
    // The process group has already exited.
  }
}
