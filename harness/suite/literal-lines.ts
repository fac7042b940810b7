/**
 * Finds the line numbers of the values in `defineSuite({ ... })`, for CI annotations. It only follows brackets, commas
 * and keys, so a value that code computes has no line of its own.
 */
import type { ValuePath } from './cells.ts'

const TOKEN = /\/\/.*|\/\*[\s\S]*?\*\/|(["'`])(?:\\[\s\S]|(?!\1)[^\\])*\1|\.\.\.|[\w$]+|\n|\S/g
const COMPUTED = '?'

type Level = { readonly bracket: string; key: string | number; isAtStart: boolean }

export function literalLines(code: string): (place: ValuePath) => number | undefined {
  const start = /\bdefineSuite\(\s*(?=\{)|export default\s*(?=\{)/.exec(code)
  if (start === null) return () => undefined
  const from = start.index + start[0].length
  let line = code.slice(0, from).split('\n').length
  const lines = new Map([['', line]])
  const levels: Level[] = []
  for (const [token] of code.slice(from).matchAll(TOKEN)) {
    const level = levels.at(-1)
    if (')]}'.includes(token)) levels.pop()
    else if (level !== undefined && token === ',') level.isAtStart = true
    else if (level?.isAtStart === true && !/^(\n|\/[/*])/.test(token)) {
      level.key = nextKey(level, token)
      level.isAtStart = false
      lines.set(levels.map(({ key }) => key).join('.'), line)
    }
    if ('([{'.includes(token)) levels.push({ bracket: token, key: token === '[' ? -1 : COMPUTED, isAtStart: true })
    if (levels.length === 0) break
    line += token.split('\n').length - 1
  }
  return (place) => lines.get(place.join('.'))
}

/**
 * Returns the property name or list index of the value that starts with this token. After a spread (`...`), list
 * indexes are unknown.
 */
function nextKey({ bracket, key }: Level, token: string): Level['key'] {
  if (bracket === '{') return token.replace(/^["']|["']$/g, '')
  return typeof key === 'number' && token !== '...' ? key + 1 : COMPUTED
}
