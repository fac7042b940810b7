/**
 * Results go to stdout, and messages for the user go to stderr. All output passes through this file or through
 * StatusLine. Any output may contain text from the system under test, so `visible` escapes whatever a terminal or a CI
 * system would interpret.
 */

import type { Annotation } from '../../../reports/suite/annotations.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { visible } from '../../core/visible.ts'
import { errorText } from '../../execute/error-text.ts'
import type { Observer } from '../../execute/observer.ts'
import { pasteable } from '../../execute/pasteable.ts'

/**
 * This matches the colour and style codes (ECMA-48, SGR) of ordeal's reports, which escape such codes in third-party
 * text.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: that is how a style begins
const STYLE = /(\u001b\[(?:\d;)?\d{1,2}m)/

/** Writes a result to stdout. */
export function print(text: string): void {
  writeResult(visible(text))
}

/** Writes a result to stdout, and keeps its colours if `coloursOn` allows them. */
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
    // If stdout is a file, Node 22 throws write errors here, whereas newer versions emit them. Handle both alike:
    // ignore a closed pipe or terminal, and throw for any other error.
    exceptClosed(error as NodeJS.ErrnoException)
  }
}

/** Prints a message for the user on stderr. */
export function printMessage(text: string): void {
  writeIfPossible(process.stderr, `${visible(pasteable(text))}\n`)
}

/** This observer prints the messages of short work, which needs no status line. */
export const MESSAGES: Observer = { onMessage: printMessage }

/**
 * Prints an error annotation for GitHub Actions (actions/toolkit, command.ts). It uses stderr, so that stdout can stay
 * JSON.
 */
export function annotate({ file, line, title, message }: Annotation): void {
  const data = (text: string) => visible(text).replace(/[%\n]/g, encodeURIComponent)
  const property = (text: string) => data(text).replace(/[:,]/g, encodeURIComponent)
  writeIfPossible(
    process.stderr,
    `::error file=${property(file)},line=${line},title=${property(title)}::${data(message)}\n`,
  )
}

/** Passes on the output of another ordeal process, which has already escaped it. */
export function relay(channel: 'stdout' | 'stderr', text: string): void {
  if (channel === 'stdout') writeResult(text)
  else writeIfPossible(process.stderr, text)
}

/** Prints an error as readable text on stderr. */
export function printError(error: unknown): void {
  writeIfPossible(process.stderr, errorText(error, coloursOn(process.stderr)))
}

/**
 * Writes text that no result depends on, and ignores errors. A full disk or a closed terminal must not prevent the
 * clean-up of a run.
 */
export function writeIfPossible(stream: Pick<NodeJS.WriteStream, 'write'>, text: string): void {
  try {
    stream.write(text)
  } catch {
    // Ignore the error. Node 22 throws here if the stream is a file, whereas newer versions emit an 'error' event.
  }
}

/** Returns true if the stream is a terminal and the user has not turned colours off (no-color.org). */
export function coloursOn(stream: NodeJS.WriteStream): boolean {
  return stream.isTTY === true && (process.env['NO_COLOR'] ?? '') === '' && process.env['TERM'] !== 'dumb'
}

/**
 * Ignores a closed pipe, as in `ordeal list | head`, and a closed terminal (EIO), so that the verdict still decides the
 * exit code. Every error of stderr is ignored too, because there is nowhere left to report it.
 */
export function tolerateClosedOutput(): void {
  if (!process.stdout.listeners('error').includes(exceptClosed)) process.stdout.on('error', exceptClosed)
  if (!process.stderr.listeners('error').includes(ignore)) process.stderr.on('error', ignore)
}

function exceptClosed(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE' || error.code === 'EIO') return
  throw new EnvironmentError('RESULT_NOT_WRITTEN', `cannot write the result: ${error.message}`, {
    hint: 'Check that the target of standard output is writable, and has free space.',
  })
}

function ignore(): void {}
