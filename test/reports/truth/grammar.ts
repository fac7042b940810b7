/**
 * Turns the pattern of a sentence into a claim. In a pattern, `{int}` and the other names of `PARTS` stand for a part
 * that is passed to the claim's test, `{a|b}` for a choice that is passed as text, and `[...]` for an optional part.
 */

const NODE = String.raw`n\d+`
const VALUE = String.raw`no value|nothing|-?\d+`
const COMMAND = String.raw`\S+=\w+|no-op|configuration|compact|txn|change|delete \S+\w`
const WRITE = String.raw`"(?:put \S+ = \d+|delete [^"]+)"`

/** A time has the precision that it was printed with. */
function timeOf(text) {
  const [, number, decimals] = /(\d+\.(\d+))/.exec(text)
  const seconds = Number(number) * (text.includes('before') ? -1 : 1)
  const error = 0.5001 * 10 ** -decimals.length
  return { from: seconds - error, to: seconds + error, is: (time) => Math.abs(time - seconds) <= error }
}

function entryOf(text) {
  const [, term, index, command] =
    /^\((\d+), (\d+)\) ?(.+)?/.exec(text) ?? /^(?=.*term (\d+))log entry (\d+) of term \d+ ?\(?([^)]+)?/.exec(text)
  return { term: Number(term), index: Number(index), command }
}

function writeOf(text) {
  const [, key, value, revision] = /^"\w+ ([^ "]+)(?: = (\d+))?"(?: of revision (\d+))?/.exec(text)
  return { key, value: value === undefined ? null : Number(value), revision: Number(revision) }
}

const PARTS = {
  int: [String.raw`\d+`, Number],
  word: [String.raw`[\w-]+`, String],
  node: [`${NODE}|it`, String],
  nodes: [`${NODE}(?:(?:, | and )${NODE})*`, (text) => text.match(/n\d+/g)],
  time: [String.raw`(?:cluster start-up, )?\d+\.\d+ s(?: before the run began)?`, timeOf],
  value: [VALUE, (text) => (text.startsWith('no') ? null : Number(text))],
  command: [COMMAND, String],
  entry: [String.raw`(?:\(\d+, \d+\)|log entry \d+ of term \d+)(?: \((?:${COMMAND})\)| (?:${COMMAND}))?`, entryOf],
  write: [WRITE, writeOf],
  event: [String.raw`${WRITE} of revision \d+`, writeOf],
  who: [String.raw`process \d+ (?:on ${NODE} \(|\(calling ${NODE} from )[^)]+\)`, String],
  deed: [String.raw`process \d+ [a-z][\w -]+? on ${NODE} \([^)]+\)`, String],
  watch: [String.raw`(?:resumed )?watch of .+? revision \w+ on ${NODE}`, String],
  json: [String.raw`null|-?\d+|\[[-\d,.]*\]`, String],
  text: ['.+?', String],
}

export function claim(pattern, isTrue) {
  const parsers = []
  const source = pattern.replaceAll(/\{([^}]*)\}|[[\]().*]/g, (token, name) => {
    if (name === undefined) return { '[': '(?:', ']': ')?' }[token] ?? `\\${token}`
    const [part, parse] = Object.hasOwn(PARTS, name) ? PARTS[name] : [name.replaceAll(/[().]/g, '\\$&'), String]
    parsers.push(parse)
    return `(${part})`
  })
  // A sentence of an anomaly has no full stop, and no capital letter at its start.
  const expression = new RegExp(`^${source}(?:\\.(?: |$)|$|; (?=a write was lost))`, 'i')
  return {
    pattern,
    /** Returns undefined if the text does not begin with this sentence. */
    read(text, run) {
      const match = expression.exec(text)
      if (match === null) return undefined
      const parts = match.slice(1).map((part, i) => (part === undefined ? undefined : parsers[i](part)))
      return { sentence: match[0], isTrue: Boolean(isTrue(run, ...parts)) }
    },
  }
}

export function timesIn(text) {
  return (text.match(/\d+\.\d+ s/g) ?? []).map(timeOf)
}

export function isSameSet(some, others) {
  return some.length === others.length && some.every((each) => others.includes(each))
}
