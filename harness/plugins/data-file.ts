/** Reads the YAML and JSON files that people write, such as suites and plans, with the line of each value. */
import { statSync } from 'node:fs'
import { readHistoryText } from 'porcupine-ts/workers'
import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml'
import { messageOf } from '../core/errors.ts'

type Path = readonly (string | number)[]

/** Returns the error for a file that cannot be read. */
export type Refusal = (message: string, line?: number, hint?: string) => Error

export type Data = {
  readonly value: unknown
  /** Returns the line of the value at this path of keys, or else of the nearest value that encloses it. */
  readonly lineOf: (path: Path) => number
}

const BYTES_MAX = 2 ** 20

/** Returns the text of a file in UTF-8 or UTF-16, without a byte order mark and with Unix line ends. */
export function readUsersText(path: string, refuse: Refusal): string {
  if (statSync(path).size > BYTES_MAX) throw refuse('the file is larger than 1 MiB')
  return orRefuse(refuse, () => readHistoryText(path))
    .replace(/^\uFEFF/, '')
    .replaceAll(/\r\n?/g, '\n')
}

/** Parses YAML, or JSON, which is YAML too. With the schema 'failsafe' every value stays text, so that 3.10 does not become 3.1. */
export function parseData(text: string, path: string, schema: 'core' | 'failsafe', refuse: Refusal): Data {
  const lineCounter = new LineCounter()
  const options = { lineCounter, schema, merge: true, prettyErrors: false, logLevel: 'error' } as const
  const document = parseDocument(/\.json[c5]?$/i.test(path) ? withoutComments(text) : text, options)
  const [error] = document.errors
  if (error !== undefined) throw refuse(error.message, lineCounter.linePos(error.pos[0]).line)
  return {
    value: orRefuse(refuse, () => document.toJS()),
    lineOf: (keys) => lineCounter.linePos(offsetOf(document, keys)).line,
  }
}

/** A value under a key counts as being where its key is, because a list or a mapping begins only on the next line. */
function offsetOf(document: Document, path: Path): number {
  let node: unknown = document.contents
  let offset = document.contents?.range?.[0] ?? 0
  for (const key of path) {
    const pair = isMap(node)
      ? node.items.find((item) => isScalar(item.key) && String(item.key.value) === String(key))
      : undefined
    node = isSeq(node) ? node.items[Number(key)] : pair?.value
    const start = pair?.key ?? node
    if (isNode(start)) offset = start.range?.[0] ?? offset
  }
  return offset
}

function orRefuse<Value>(refuse: Refusal, read: () => Value): Value {
  try {
    return read()
  } catch (error) {
    throw refuse(messageOf(error))
  }
}

/** Replaces the comments in JSON with spaces, so that every line keeps its number. */
function withoutComments(json: string): string {
  return json.replace(/"(?:\\.|[^"\\])*"|(\/\/.*|\/\*[\s\S]*?\*\/)/g, (text, comment) =>
    comment ? text.replace(/./g, ' ') : text,
  )
}
