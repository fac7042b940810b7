/** Recognises the secrets that a file of code or of configuration spells out. */
import { holdsSecret, isSureName, looksRandom, type NamedValue, spelledOutIn, UNNAMED } from './recognise-secrets.ts'

/** Matches a string that is assigned to a name, as in `const password: string = 'x'`, but not in `a ? b : 'x'`. The third group is its content. */
export const ASSIGNED_STRING: RegExp =
  /(?<![\w.-]|[^?]\?\s{1,40}['`]?)([\w.-]{1,99})['"]?\]?\s{0,9}(?:: string )?(?:[:=]|:=|=>|\?\?|\|\|)\s{0,40}(['"`])((?:\\.|(?!\2)[^\\\n]){1,4096})\2/g

/** These match a line `name = x` or `name: x`, an XML element and an Erlang pair. In each, the groups are the name, the quote and the value. */
const SETTINGS = [
  /^[ \t]{0,40}(?:- |export )?([\w.-]{1,99})[ \t]{0,40}[:=][ \t]{0,40}(['"]?)(\S{1,4096}?)\2;?[ \t]{0,40}(?:\s#.*)?\r?$/gm,
  /<([\w.-]{1,99})>()([^<\s]{1,4096})<\//g,
  /\{([\w.]{1,99}), {0,9}(?:<<)?(")([^"\n]{1,4096})"/g,
]

/** Matches a line `name x`, as in redis.conf. It skips lines that end in a semicolon, such as nginx's `proxy_pass app;`. */
const DIRECTIVE = /^[ \t]{0,40}([\w.-]{1,99})[ \t]{1,40}(['"]?)(\S{1,4096}?)\2(?<!;)[ \t]{0,40}(?:\s#.*)?\r?$/gm
const SQL = /^[ \t]{0,40}(create|alter) [a-z]/im

/** Matches values that are not literal secrets: references to other values, versions, sentences, and URLs, whose passwords another rule finds. */
const NO_CONSTANT = /^[$<[{|>*&!]\W*$|^\$[A-Z_{(]|\$\{|\{\{|\{secret:|^\{[\w-]+\}$|^\w+:\/\/|^[\^~]?\d+\.\d+|\s\S+\s/

/** Longer lines are skipped, because they hold data rather than settings, and would take long to search. */
const LINE_MAX = 2_000

/** These names often mean no secret: a token may belong to a protocol or a hash ring. So their values count only if they look random or are long. */
const EVERYDAY_NAME = /^pass$|(?<!(api|access|auth|bearer|refresh|secret)[_.-]?)token$/i
/** A value of at least this length is no ordinary word. */
const OPAQUE_LENGTH = 20

/** Matches a comment or a string of code. A stray quote, as in a regular expression, confuses it only until the end of that line. */
export const COMMENT_OR_STRING: RegExp =
  /\/\/.*|\/\*[\s\S]*?\*\/|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\[\s\S]|[^`\\])*`/g
/** Matches strings that are separated by commas, and so may be the arguments of a command. */
const STRING_LIST = /(?:(['"])[^'"\n]{0,999}\1,\s{0,40}){1,99}(['"])[^'"\n]{0,999}\2/g

export function secretsInCode(text: string): readonly NamedValue[] {
  const assigned = assignedIn(text, ASSIGNED_STRING)
  const lists = [...text.matchAll(STRING_LIST)].map(([list]) => list.replaceAll(/(?<=['"]),\s*/g, ' '))
  const inTexts = [...text.matchAll(COMMENT_OR_STRING)].flatMap(([part]) =>
    // A comment is prose, in which any word may follow `--password`.
    part.startsWith('/') ? inLines(part).filter(({ value }) => looksRandom(value)) : inString(part.slice(1, -1)),
  )
  return [...assigned.flatMap(secretsOf), ...inTexts, ...lists.flatMap(inLines)]
}

export function secretsInConfiguration(text: string): readonly NamedValue[] {
  // In SQL, a name and a word declare a column.
  const patterns = [ASSIGNED_STRING, ...SETTINGS, ...(SQL.test(text) ? [] : [DIRECTIVE])]
  return [...inLines(text), ...patterns.flatMap((pattern) => assignedIn(text, pattern)).flatMap(secretsOf)]
}

/** A string such as 'Bearer x' has a secret even if the code names the header Authorization somewhere else. */
function inString(text: string): readonly NamedValue[] {
  const [, credentials = ''] = /^(?:Bearer|Basic) (\S+)$/.exec(text) ?? []
  return [...inLines(text), ...secretsOf({ name: 'token', value: credentials })]
}

/** Applies the rules for commands to each line. */
function inLines(text: string): readonly NamedValue[] {
  const lines = text.split('\n').filter(({ length }) => length <= LINE_MAX)
  return lines.flatMap(spelledOutIn).filter(isSecret)
}

function secretsOf({ name, value }: NamedValue): readonly NamedValue[] {
  if (/authorization$/i.test(name)) return inLines(`${name}: ${value}`)
  if (name.endsWith('_USER')) return inLines(`${name}=${value}`)
  return [{ name, value }].filter(isSecret)
}

/** Most settings with a name such as `key` are harmless. So a value counts only if its name clearly means a secret, or if it also looks random. */
function isSecret({ name, value }: NamedValue): boolean {
  if (NO_CONSTANT.test(value) || value === name) return false
  if (!isSureName(name)) return holdsSecret(name, value) && looksRandom(value) && !/^keys?$/i.test(name)
  const isOpaque = looksRandom(value) || value.length >= OPAQUE_LENGTH
  return holdsSecret(UNNAMED, value) && (isOpaque || !EVERYDAY_NAME.test(name))
}

function assignedIn(text: string, pattern: RegExp): readonly NamedValue[] {
  return [...text.matchAll(pattern)].map(([, name = '', , value = '']) => ({ name, value }))
}
