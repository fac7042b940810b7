/**
 * Runs a command to its end. Its whole process tree is ended at its time limit, at an abort, and when ordeal dies. What a command
 * leaves running when it exits by itself, such as a server, is never ended.
 */
import type { ChildProcess } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { within } from '../../contracts/within.ts'
import { endTree, haveEnded, killTreeNow } from './process-tree.ts'
import { keep } from './watchdog.ts'

export type CommandOptions = {
  /** The time limit. Without it, the command may take any time. */
  readonly withinMs?: number
  /** Once it has aborted and the command has been ended, the call rejects with its reason. */
  readonly signal?: AbortSignal | undefined
  /** The time that the command gets after SIGTERM to clean up. Without it, the command is killed at once. */
  readonly graceMs?: number
  readonly folder?: string
  /** These variables are added to the environment of this process, or taken out of it if they are undefined. */
  readonly variables?: { readonly [name: string]: string | undefined } | undefined
  readonly input?: string | Uint8Array | Readable | undefined
  /** The output is appended to this file, and not returned. What the command leaves running can write there even after ordeal's end. */
  readonly log?: string
  /** If the output is an answer, the call also waits for what the command's background jobs print, up to the time limit. */
  readonly needsAllOutput?: boolean
  /** Receives each line of stdout and stderr when it is printed. */
  readonly onLine?: (line: string) => void
}

export type CommandResult = {
  /** Says what went wrong, in words that follow the command's name, such as "ended with exit code 1". It is undefined after a success. */
  readonly failure: string | undefined
  readonly stdout: Buffer
  readonly stderr: string
  /** Returns stdout and stderr together, in the order of their arrival. */
  output(): string
}

/** This is half of the longest string that Node can hold, and enough for the results of a million messages. */
const OUTPUT_MIB = 256
/** A process that the command left running may hold its pipes open, so they are read for only this long after the exit. */
const LAST_OUTPUT_MS = 1_000

/** Resolves also if the command fails. It rejects only with the signal's reason, or if the log cannot be opened. */
export async function runCommand(command: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
  const { withinMs, signal, graceMs = 0 } = options
  if (options.input instanceof Readable) options.input.pause() // A stream that flows would lose data before the command has started.
  // Execa takes long to load, and most of ordeal's own commands run no other.
  const { execa } = await import('execa')
  signal?.throwIfAborted()
  const [program = '', ...args] = command
  const subprocess = withStreams(options, (streams) =>
    execa(program, args, {
      ...streams,
      cwd: options.folder ?? process.cwd(),
      env: options.variables ?? {},
      detached: true, // The new session (setsid) identifies the command's descendants, and Ctrl-C does not reach them.
      buffer: false,
      reject: false,
    }),
  )
  const { pid: leader, nodeChildProcess: child } = subprocess
  if (leader === undefined) {
    const failure = `could not be started: ${(await subprocess).originalMessage}`
    return { failure, stdout: Buffer.of(), stderr: '', output: () => '' }
  }
  const release = keep({ leader, graceMs, sparesLeftovers: true })
  const exited = new Promise<undefined>((resolve) => child.once('exit', () => resolve(undefined)))
  const stopped = Promise.withResolvers<string>()
  const printed = collect(child, options, () => stopped.resolve(`printed more than the limit of ${OUTPUT_MIB} MiB`))
  const abort = () => stopped.resolve('was aborted')
  const timer = withinMs && setTimeout(() => stopped.resolve(`did not end within ${withinMs / 1_000} s`), withinMs)
  signal?.addEventListener('abort', abort)
  const whyStopped = await Promise.race([exited, stopped.promise])
  if (whyStopped !== undefined) await end(child, leader, graceMs)
  release()
  if (options.needsAllOutput) await Promise.race([subprocess, stopped.promise])
  clearTimeout(timer)
  signal?.removeEventListener('abort', abort)
  // After a long stall of this process, the timer is due before the pipes have been read. One more turn reads them.
  if ((await within(LAST_OUTPUT_MS, subprocess, 'open')) === 'open') await nextTurn()
  const result = printed()
  signal?.throwIfAborted()
  const ending = child.exitCode === 0 ? undefined : `ended with ${child.signalCode ?? `exit code ${child.exitCode}`}`
  // The limit of output may also be passed after the exit, and a part of the output must never count as a success.
  return { ...result, failure: await Promise.race([stopped.promise, ending]) }
}

type Streams = { input?: string | Uint8Array | Readable; stdin?: 'ignore'; stdout?: 1; stderr?: 1 }

function withStreams<Started>({ input, log }: CommandOptions, start: (streams: Streams) => Started): Started {
  const stdin = input === undefined ? { stdin: 'ignore' as const } : { input }
  if (log === undefined) return start(stdin)
  // Execa's own `{ file }` would pass the output through a pipe. Its types know only the lowest descriptors.
  const file = openSync(log, 'a') as 1
  try {
    return start({ ...stdin, stdout: file, stderr: file })
  } finally {
    closeSync(file)
  }
}

/** Collects the output until the returned function is called. */
function collect(child: ChildProcess, { onLine }: CommandOptions, onTooMuch: () => void) {
  const pipes = [child.stdout, child.stderr].filter((pipe) => pipe !== null) as Socket[]
  const chunks: { readonly from: unknown; readonly bytes: Buffer }[] = []
  let size = 0
  for (const pipe of pipes) {
    if (onLine !== undefined) createInterface({ input: pipe }).on('line', onLine)
    pipe.on('data', (bytes: Buffer) => {
      size += bytes.length
      if (size > OUTPUT_MIB * 2 ** 20) onTooMuch()
      else chunks.push({ from: pipe, bytes })
    })
  }
  const bytesOf = (...wanted: unknown[]) =>
    Buffer.concat(chunks.filter(({ from }) => wanted.includes(from)).map(({ bytes }) => bytes))
  return (): Omit<CommandResult, 'failure'> => {
    // Later output is dropped. Closing the pipes would end a process that was left running, by SIGPIPE.
    for (const pipe of pipes) pipe.removeAllListeners('data').resume().unref()
    return {
      stdout: bytesOf(child.stdout),
      stderr: String(bytesOf(child.stderr)),
      output: () => String(bytesOf(...pipes)),
    }
  }
}

async function end(child: ChildProcess, leader: number, graceMs: number): Promise<void> {
  try {
    if (haveEnded([leader])) return // It has exited by itself, which a stalled process learns only after its timers.
    if (graceMs > 0) await endTree(leader, graceMs, 'all')
    else killTreeNow(leader)
  } catch {
    child.kill('SIGKILL') // This machine cannot list its processes, as on Windows.
  }
}
