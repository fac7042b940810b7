/** Reads the YAML and JSON files that people write, such as suites and plans, with the line of each value. */
import { isUtf8 } from 'node:buffer'
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { readHistoryText } from 'porcupine-ts/workers'
import {
  type Document,
  isMap,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  Parser,
  parseDocument,
  visit,
  type YAMLError,
} from 'yaml'
import { messageOf } from '../core/errors.ts'

type Path = readonly (string | number)[]

/** Returns the error for a file that cannot be read. */
export type RefuseFile = (message: string, line?: number, hint?: string) => Error

export type Data = {
  readonly value: unknown
  /** Returns the line of the value at this path of keys, or else of the nearest value that encloses it. */
  readonly lineOf: (path: Path) => number
}

/** Without these limits, a file of nothing but brackets or aliases would keep the parser busy for many seconds. */
const NESTING_MAX = 100
const ALIASES_MAX = 1_000

/** Returns the text of a file in UTF-8 or UTF-16, without a byte order mark and with Unix line ends. */
export function readUsersText(path: string, refuse: RefuseFile, mebibytes = 1): string {
  const bytes = orRefuse(refuse, () => startOf(path, mebibytes * 2 ** 20 + 1))
  if (bytes.length > mebibytes * 2 ** 20) throw refuse(`the file is larger than ${mebibytes} MiB`)
  // Java reads properties as Latin-1, so their comments may be in any code page. Zero bytes show UTF-16.
  const isLatin = path.endsWith('.properties') && !isUtf8(bytes) && !bytes.includes(0)
  return orRefuse(refuse, () => (isLatin ? bytes.toString('latin1') : readHistoryText(path, bytes)))
    .replace(/^\uFEFF/, '')
    .replaceAll(/\r\n?/g, '\n')
}

/** Reads at most `length` bytes, because a pipe has no size, and may have no end. */
function startOf(path: string, length: number): Buffer {
  const file = openSync(path, 'r')
  const stats = fstatSync(file)
  // A buffer of the full length is costly, and only a pipe needs it.
  const bytes = Buffer.allocUnsafe(stats.isFile() ? Math.min(stats.size, length) : length)
  let end = 0
  for (let got = 1; got > 0; end += got) got = readSync(file, bytes, end, bytes.length - end, null)
  closeSync(file)
  return bytes.subarray(0, end)
}

/** Parses YAML, or JSON, which is YAML too. With the schema 'failsafe' every value stays text, so that 3.10 does not become 3.1. */
export function parseData(text: string, path: string, schema: 'core' | 'failsafe', refuse: RefuseFile): Data {
  const lineCounter = new LineCounter()
  const lineAt = (offset = 0) => lineCounter.linePos(offset).line
  // The parser's own check for duplicate keys takes quadratic time, and does not name the key.
  const options = {
    lineCounter,
    schema,
    merge: true,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'error',
  } as const
  const isJson = /\.json[c5]?$/i.test(path)
  const source = isJson ? withoutComments(text) : text
  checkNesting(source, refuse)
  const document = parseDocument(source, options)
  const [error] = document.errors
  if (error !== undefined) {
    const line = lineAt(error.pos[0])
    const [message, hint] = explained(error, source.split('\n')[line - 1] ?? '', isJson)
    throw refuse(message, line, hint)
  }
  checkNames(document, (message, offset, hint) => refuse(message, lineAt(offset), hint))
  return { value: orRefuse(refuse, () => document.toJS()), lineOf: (keys) => lineAt(offsetOf(document, keys)) }
}

/**
 * The parser's own messages speak of its grammar, so the common mistakes get plain words and a remedy. No message quotes
 * a value, because a password with special characters is a likely cause of the error.
 */
function explained(
  { code, message }: YAMLError,
  line: string,
  isJson: boolean,
): readonly [message: string, hint: string] {
  if (line.includes('\u00A0'))
    return ['the line has a no-break space', 'Replace it with an ordinary space. Text from a web page often has them.']
  if (line.startsWith('```')) return ['the line is a fence of Markdown', 'Remove the lines with the backticks.']
  if (!isJson && /^ *\t/.test(line)) return ['the line is indented with a tab', 'YAML allows only spaces for that.']
  if (code === 'MULTIPLE_DOCS')
    return ['the file has several YAML documents', 'Remove the line ---, or give each document a file.']
  if (code === 'BAD_DQ_ESCAPE') return ['a text has an invalid escape sequence', 'Write each backslash twice.']
  if (code === 'TAG_RESOLVE_FAILED' || code === 'BAD_SCALAR_START')
    return ['a value begins with a character that YAML reserves', 'Put the value in quotes.']
  const withoutQuotation = message.replace(/(?<=\w): .*/s, '')
  const hint =
    'Check the commas, the brackets and the indentation. Put a text in quotes if it has a colon, a comma or a bracket.'
  return [code === 'BLOCK_IN_FLOW' ? 'a comma is missing between two keys' : withoutQuotation, hint]
}

function checkNesting(text: string, refuse: RefuseFile): void {
  let line = 1
  const parser = new Parser(() => line++)
  for (const lexeme of new Lexer().lex(text)) {
    Array.from(parser.next(lexeme))
    if (parser.stack.length > NESTING_MAX)
      throw refuse(`the file is nested more than ${NESTING_MAX} levels deep`, line, 'Check its brackets.')
  }
}

/** Throws for a key that a mapping has twice, and for an alias without an anchor. `refuseAt` takes an offset in place of a line. */
function checkNames(document: Document, refuseAt: RefuseFile): void {
  const anchors = new Set<string | undefined>()
  let aliases = 0
  visit(document, {
    Alias(_key, { source, range }, outer) {
      if (outer.some((node) => isNode(node) && node.anchor === source))
        throw refuseAt('the alias on this line stands inside its own anchor', range?.[0], 'Write the value out.')
      if (++aliases > ALIASES_MAX) throw refuseAt(`the file has more than ${ALIASES_MAX} aliases`, range?.[0])
      if (!anchors.has(source))
        throw refuseAt(
          'there is no anchor for the alias on this line',
          range?.[0],
          'Put a text in quotes if it begins with a star.',
        )
    },
    Value(_key, node) {
      anchors.add(node.anchor)
      const keys = new Set<unknown>()
      for (const { key } of isMap(node) ? node.items : []) {
        if (!isScalar(key)) continue
        if (keys.has(key.value))
          throw refuseAt(
            `the key '${key.source}' is given twice`,
            key.range?.[0],
            'Remove one. Each item of a list begins with a dash.',
          )
        keys.add(key.value)
      }
    },
  })
}

/** A value is located at its key, because a nested list or mapping begins only on the next line. */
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

function orRefuse<Value>(refuse: RefuseFile, read: () => Value): Value {
  try {
    return read()
  } catch (error) {
    throw refuse(
      messageOf(error).replace(/^Excessive alias count.*/, 'its aliases repeat one value more than 100 times'),
    )
  }
}

/** Replaces the comments in JSON with spaces, so that every line keeps its number. */
function withoutComments(json: string): string {
  return json.replace(/"(?:\\.|[^"\\])*"|(\/\/.*|\/\*[\s\S]*?\*\/)/g, (text, comment) =>
    comment ? text.replace(/./g, ' ') : text,
  )
}
