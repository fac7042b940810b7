/** Finds a plain text for the launcher to look for, so that it need not stop a server at every line to ask about a pattern. */

const TOKENS = /\\.|\[(?:\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}|./gs
const QUANTIFIER = /^([*+?]|\{.+)/
/** Matches a token that stands for one printable ASCII character, which it captures. */
const LITERAL = /^(?:\\(?![\da-z])|(?![\^$.]))([ -~])$/i
/** These escapes, such as \x41 or \k<name>, reach beyond their token. */
const LONG_ESCAPE = /^\\[\dckpux]/i
const LENGTH_MAX = 200

/** Returns the longest text found that every matching line contains, apart from case. It is '' if there is none. */
export function requiredText({ source, flags }: RegExp): string {
  const tokens = source.match(TOKENS) ?? []
  // With the flag v, classes may be nested.
  if (flags.includes('v') || tokens.some((token) => LONG_ESCAPE.test(token))) return ''
  let longest = ''
  let run = ''
  let depth = 0
  for (const [i, token] of tokens.entries()) {
    if (token === '|' && depth === 0) return ''
    if (token === '(') depth += 1
    const isRequired = depth === 0 && !QUANTIFIER.test(token) && !QUANTIFIER.test(tokens[i + 1] ?? '')
    if (token === ')') depth -= 1
    const character = isRequired ? LITERAL.exec(token)?.[1] : undefined
    run = character === undefined ? '' : run + character
    if (run.length > longest.length) longest = run
  }
  return longest.slice(0, LENGTH_MAX)
}
