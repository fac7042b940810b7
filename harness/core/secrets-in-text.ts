/** Recognises the secrets that a file of code or of configuration spells out. */
import { holdsSecret, looksRandom, replaceSpelledOut, SECRET_VARIABLE, UNNAMED } from './recognise-secrets.ts'

type Assignment = { readonly name: string; readonly value: string }

/** Matches a string that is given to a name, as in `const password: string = 'x'` or `"token": "x"`. The third group is its content. */
export const ASSIGNED_STRING: RegExp =
  /(?<![\w.-])([\w.-]{1,99})['"]?\]?\s{0,9}(?:: string )?(?:[:=]|:=|=>|\?\?|\|\|)\s{0,40}(['"`])((?:\\.|(?!\2)[^\\\n]){1,4096})\2/g

/** Each of these has the same groups: a line `name = x`, `name: x` or `name x`, an element of XML, and a pair of Erlang. */
const SETTINGS = [
  /^[ \t]{0,40}(?:- |export )?([\w.-]{1,99})(?:[ \t]{0,40}[:=][ \t]{0,40}|[ \t]{1,40})(['"]?)(\S{1,4096}?)\2;?[ \t]{0,40}(?:\s#.*)?\r?$/gm,
  /<([\w.-]{1,99})>()([^<\s]{1,4096})<\//g,
  /\{([\w.]{1,99}), {0,9}(?:<<)?(")([^"\n]{1,4096})"/g,
]

/** Matches a reference to another value, a version such as that of the package jsonwebtoken, and a sentence. */
const NO_CONSTANT = /^[$<[{|>*&!]\W*$|^\$[A-Z_{(]|\$\{|\{\{|\{secret:|^[\^~]?\d+\.\d+|\s\S+\s/

/** A longer line is data and no setting, and would take long to search. */
const LINE_MAX = 2_000

/** Code has many keys and few secrets, so only a name that clearly means a secret counts, unless the value looks random. */
export function secretsInCode(text: string): readonly Assignment[] {
  return assignedIn(text, ASSIGNED_STRING)
}

export function secretsInConfiguration(text: string): readonly Assignment[] {
  const byPosition: Assignment[] = []
  for (const line of text.split('\n').filter(({ length }) => length <= LINE_MAX))
    replaceSpelledOut(line, (name, value) => {
      if (name === UNNAMED) byPosition.push({ name, value })
      return value
    })
  const byName = [ASSIGNED_STRING, ...SETTINGS].flatMap((pattern) => assignedIn(text, pattern))
  return [...byPosition.filter(isConstant), ...byName]
}

function isConstant({ name, value }: Assignment): boolean {
  return holdsSecret(name, value) && !NO_CONSTANT.test(value)
}

function assignedIn(text: string, pattern: RegExp): readonly Assignment[] {
  return [...text.matchAll(pattern)]
    .map(([, name = '', , value = '']) => ({ name, value }))
    .filter(isConstant)
    .filter(({ name, value }) => SECRET_VARIABLE.test(name) || (looksRandom(value) && !/^keys?$/i.test(name)))
}
