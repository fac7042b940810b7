/** Runs the `ordeal` command, either in a child process as a user does, or much faster in the test's own process. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { main } from '../../harness/cli/main.ts'
import { withoutOverridden } from './overriding.ts'
import { ROOT } from './source-files.ts'

export const SHIM: string = join(ROOT, 'harness/cli/ordeal.js')

export type Ended = { readonly exitCode: number | null; readonly stdout: string; readonly stderr: string }

export type CommandOptions = {
  readonly cwd?: string
  readonly env?: Readonly<Record<string, string>>
  /** The path of the Node executable to use. By default it is the one that runs the tests. */
  readonly node?: string
  /** Aborting this signal is like pressing Ctrl-C. */
  readonly interrupt?: AbortSignal
}

/** Runs `ordeal` with these arguments in a child process, and waits for it to end. */
export function ordeal(args: readonly string[], options: CommandOptions = {}): Promise<Ended> {
  const { cwd = ROOT, env = {}, node = process.execPath } = options
  const child = spawn(node, [SHIM, ...withoutOverridden(args)], { cwd, env: { ...process.env, NO_COLOR: '1', ...env } })
  options.interrupt?.addEventListener('abort', () => child.kill('SIGINT'))
  let [stdout, stderr] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  return new Promise((resolve, reject) => {
    child.on('error', reject)
    child.on('close', (exitCode) => resolve({ exitCode, stdout, stderr }))
  })
}

/** Runs `ordeal` in this process, and captures what it prints. Calls must not overlap. */
export async function ordealHere(args: readonly string[], env: CommandOptions['env'] = {}): Promise<Ended> {
  for (const [name, value] of Object.entries({ NO_COLOR: '1', ...env })) vi.stubEnv(name, value)
  const [stdout, stderr] = [caught(process.stdout), caught(process.stderr)]
  try {
    const exitCode = await main(withoutOverridden(args))
    return { exitCode, stdout: stdout.text(), stderr: stderr.text() }
  } finally {
    stdout.release()
    stderr.release()
    vi.unstubAllEnvs()
  }
}

function caught(stream: NodeJS.WriteStream): { text(): string; release(): void } {
  const written: string[] = []
  const spy = vi.spyOn(stream, 'write').mockImplementation((text) => written.push(String(text)) > 0)
  return { text: () => written.join(''), release: () => spy.mockRestore() }
}

/** Returns a new folder, which is removed when the current test ends. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}
