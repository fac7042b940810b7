/**
 * Reads a server's output over all its restarts, which the engine keeps with the container. The log is saved once at
 * the end, since a followed log stream ends with the process and the pieces would have to be joined.
 */
import { createWriteStream } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { stripVTControlCharacters } from 'node:util'
import type Docker from 'dockerode'
import { hideSecrets } from '../../../core/hide-secrets.ts'
import { withoutSecrets } from '../../host/log-secrets.ts'
import { traitsOf } from '../engine/engine.ts'
import { logFrames } from './log-frames.ts'

/**
 * Returns a log configuration that keeps the server's whole output in one file. Any option not set here would come from
 * the engine's daemon.json, which may rotate logs or drop lines when the server prints fast.
 */
export function logConfig(logBytes: number) {
  const config = {
    // limit-watch.ts ends the run when the log reaches its limit. This larger cap matters only if the run was killed.
    // It has headroom because JSON and timestamps make short lines several times as long.
    'max-size': String(logBytes * 8),
    'max-file': '1',
    compress: 'false',
    mode: 'blocking',
  }
  return { Type: 'json-file', Config: config }
}

/**
 * Streams the container's log to a file, with the engine's timestamp on each line and without colour codes or secrets. `since`, in Unix seconds, skips
 * earlier output. The flag 'a' appends to the file.
 */
export async function saveContainerLog(
  container: Docker.Container,
  file: string,
  since?: number,
  flags: 'w' | 'a' = 'w',
): Promise<void> {
  await mkdir(dirname(file), { recursive: true })
  const stream = await openLog(container, { timestamps: true, ...(since !== undefined && { since: String(since) }) })
  await pipeline(
    Readable.from(withoutSecrets(withoutColours(payloads(stream))), { objectMode: false }),
    createWriteStream(file, { flags }), // The pipeline passes backpressure on to the engine.
  )
}

/** Returns the last lines of the container's log, oldest first. With `timestamps`, each begins with the engine's time. */
export async function lastLogLines(
  container: Docker.Container,
  count: number,
  timestamps = false,
): Promise<readonly string[]> {
  const parts: Uint8Array[] = []
  for await (const { bytes } of logFrames(await openLog(container, { tail: count, ...(timestamps && { timestamps }) })))
    parts.push(bytes)
  return stripVTControlCharacters(Buffer.concat(parts).toString('utf8'))
    .split('\n')
    .filter((line) => line.trim() !== '')
    .slice(-count)
    .map(hideSecrets)
}

const START_LENGTH = 2 ** 16

/** Returns the beginning of what the server has logged since its last start. Its secrets are not hidden. */
export async function startOfLog(container: Docker.Container): Promise<string> {
  // Begin 5 s early, because the container's `StartedAt` may be a little later than its first log lines.
  const since = String(Math.floor(Date.parse((await container.inspect()).State.StartedAt) / 1_000) - 5)
  let text = ''
  for await (const bytes of payloads(await openLog(container, { since }))) {
    text += Buffer.from(bytes)
    if (text.length > START_LENGTH) break
  }
  return text
}

/** To find a timestamp, the engine scans a log from its start. So only the last lines are read of a log with more bytes than this. */
const SCANNED_BYTES_MAX = 16 * 2 ** 20
const MISSED_LINES_MAX = 1_000

/**
 * Streams a running server's output until it exits, starting at the line with the timestamp `sinceLine`. `bytes` is the
 * log's size at that line. A server may print thousands of lines before the stream is open, and they count too.
 */
export function followLog(
  container: Docker.Container,
  sinceLine: string | undefined,
  bytes: number,
): Promise<Readable> {
  const fraction = sinceLine?.match(/\.\d+/)?.[0] ?? '.0'
  const since = sinceLine === undefined ? {} : { since: `${Math.floor(Date.parse(sinceLine) / 1_000)}${fraction}` }
  const tail = bytes > SCANNED_BYTES_MAX ? { tail: MISSED_LINES_MAX } : {}
  return openLog(container, { timestamps: true, follow: true, ...tail, ...since })
}

/** To find a timestamp, the engine would scan the whole log, so only this many of the last lines are searched. */
const SEARCHED_LINES_MAX = 10_000

/** Streams a server's output from this time on the engine's clock, until the server exits or the signal aborts. */
export function followLogSince(container: Docker.Container, sinceMs: number, signal: AbortSignal): Promise<Readable> {
  const since = (sinceMs / 1_000).toFixed(3)
  // With the option `tail`, Podman 4 joins the pieces of a line in the wrong order, and to the wrong line.
  const tail = traitsOf(container)?.isPodman === true ? {} : { tail: SEARCHED_LINES_MAX }
  return openLog(container, { timestamps: true, follow: true, since, ...tail }, signal)
}

async function* payloads(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const { bytes } of logFrames(stream)) yield bytes
}

/** Matches a colour code, or the start of one at the end of the text. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: A colour code begins with the escape character.
const COLOUR = /\x1b(?:\[[\d;]{0,40}(?:m|$)|$)/g

/** Removes colour codes, also those that are split between two chunks. All other bytes stay as they are. */
export async function* withoutColours(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let begun = ''
  for await (const chunk of chunks) {
    const text = begun + Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString('latin1')
    begun = ''
    const plain = text.replace(COLOUR, (code) => {
      if (!code.endsWith('m')) begun = code
      return ''
    })
    yield Buffer.from(plain, 'latin1')
  }
  yield Buffer.from(begun, 'latin1')
}

/** Opens the log as a stream. dockerode's container.logs() would collect a log that is not followed in memory. */
function openLog(
  container: Docker.Container,
  options: {
    readonly timestamps?: boolean
    readonly tail?: number
    readonly follow?: boolean
    /** The start time in Unix seconds, with up to nine fractional digits. */
    readonly since?: string
  },
  abortSignal?: AbortSignal,
): Promise<Readable> {
  const request = {
    path: `/containers/${container.id}/logs?`,
    method: 'GET',
    isStream: true,
    abortSignal,
    statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
    options: { stdout: true, stderr: true, ...options },
  }
  return new Promise((resolve, reject) => {
    container.modem.dial(request, (error: unknown, stream: Readable) => (error ? reject(error) : resolve(stream)))
  })
}
