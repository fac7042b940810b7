/**
 * The two streams of the command: results on stdout, everything said to a person meanwhile on stderr. All that the command
 * prints passes here or through StatusLine, and any of it may contain text of the system under test: `visible` makes sure that
 * no terminal and no CI system acts on it.
 */

import type { Annotation } from '../../../reports/suite/annotations.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { visible } from '../../core/visible.ts'
import { errorText } from '../../execute/error-text.ts'
import type { Observer } from '../../execute/observer.ts'

/** Colours and styles of our own reports (ECMA-48, SGR), which keep them out of foreign text themselves. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: that is how a style begins
const STYLE = /(\u001b\[(?:\d;)?\d{1,2}m)/

/** Writes a result. */
export function print(text: string): void {
  writeResult(visible(text))
}

/** Writes a result that has colours where `coloursOn` said so. */
export function printColoured(text: string): void {
  if (!coloursOn(process.stdout)) print(text)
  else
    writeResult(
      text
        .split(STYLE)
        .map((part, i) => (i % 2 === 1 ? part : visible(part)))
        .join(''),
    )
}

function writeResult(text: string): void {
  try {
    process.stdout.write(text)
  } catch (error) {
    exceptClosed(error as NodeJS.ErrnoException) // Node 22 throws errors of files here, newer versions emit them
  }
}

/** Prints lines for the person who waits. */
export function say(text: string): void {
  writeIfPossible(process.stderr, `${visible(text)}\n`)
}

/** This observer prints the messages of short work, which needs no status line. */
export const MESSAGES: Observer = { onMessage: say }

/** An error at a line of a file, for GitHub (actions/toolkit, command.ts). It reads stderr too, so stdout may still be JSON. */
export function annotate({ file, line, title, message }: Annotation): void {
  const data = (text: string) => visible(text).replace(/[%\n]/g, encodeURIComponent)
  const property = (text: string) => data(text).replace(/[:,]/g, encodeURIComponent)
  writeIfPossible(
    process.stderr,
    `::error file=${property(file)},line=${line},title=${property(title)}::${data(message)}\n`,
  )
}

/** Passes on what another process of ordeal printed, which has made it harmless already. */
export function relay(channel: 'stdout' | 'stderr', text: string): void {
  if (channel === 'stdout') writeResult(text)
  else writeIfPossible(process.stderr, text)
}

/** Prints what went wrong. */
export function sayError(error: unknown): void {
  writeIfPossible(process.stderr, errorText(error, coloursOn(process.stderr)))
}

/** For text that no result depends on. A full disk, or a terminal that was closed, must not keep a run from its removal. */
export function writeIfPossible(stream: Pick<NodeJS.WriteStream, 'write'>, text: string): void {
  try {
    stream.write(text)
  } catch {
    // as in writeResult; emitted errors are ignored, too
  }
}

/** Whether a result on stdout may carry colours: a terminal, and the person did not turn them off (no-color.org). */
export function coloursOn(stream: NodeJS.WriteStream): boolean {
  return stream.isTTY === true && (process.env['NO_COLOR'] ?? '') === '' && process.env['TERM'] !== 'dumb'
}

/**
 * `ordeal list | head`: the reader has gone, which is no error; the verdict still decides the exit code. The same holds for a
 * terminal that was closed (EIO), and for every error of stderr, since there is nowhere left to report it.
 */
export function tolerateClosedOutput(): void {
  if (!process.stdout.listeners('error').includes(exceptClosed)) process.stdout.on('error', exceptClosed)
  if (!process.stderr.listeners('error').includes(ignore)) process.stderr.on('error', ignore)
}

function exceptClosed(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE' || error.code === 'EIO') return
  throw new EnvironmentError('RESULT_NOT_WRITTEN', `cannot write the result: ${error.message}`)
}

function ignore(): void {}
