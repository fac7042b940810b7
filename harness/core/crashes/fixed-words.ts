/**
 * Reduces an error message to the words that are the same in every occurrence. Crashes are named after these words, and users list those names under
 * `known`. So the result must never change, and this file shares no code with the similar heuristic of `log-points`, which may be tuned.
 */

const LIMITS = { length: 1_000, words: 10, pieces: 3 }
const GAP = '\0'

// biome-ignore lint/suspicious/noControlCharactersInRegex: A colour code begins with the escape character.
const COLOUR = /\u001b\[[\d;]*m/g
const MESSAGE_FIELD = /(?:"@?(?:msg|message)"\s*:\s*|\b(?:msg|message)=)"((?:[^"\\]|\\.)+)/
const BRACKETS = /\[[^[\]]*\]|\{[^{}]*\}|\([^()]*\)|<[^<>]*>/g
const QUOTED = /"[^"]*"|(?<!\w)'[^']*'/g
const LEVELS_AND_DATES =
  /\b(?:TRACE|DEBUG|INFO|NOTICE|LOG|WARN|WARNING|ERROR|FATAL|UTC|Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g
/** A word with one of these characters is a number, an id, a path or a field. */
const VALUE = /[\d=/\\@]/

/** Returns words such as 'index out of range … with length', for errors that have no type. */
export function fixedWords(text: string): string {
  const plain = text.trim().slice(0, LIMITS.length).replace(COLOUR, '')
  const message = MESSAGE_FIELD.exec(plain)?.[1] ?? plain
  const outside = piecesOf(withoutGroups(message))
  // Some servers put all their words between brackets or quotes.
  const pieces = outside.length > 0 ? outside : piecesOf(message.replace(/[[\]{}()<>",]/g, GAP))
  return pieces.length === 0 ? 'an error without words' : pieces.join(' … ')
}

function withoutGroups(text: string): string {
  const shorter = text.replace(QUOTED, GAP).replace(BRACKETS, GAP)
  return shorter === text ? text : withoutGroups(shorter)
}

function piecesOf(text: string): readonly string[] {
  const masked = text.replace(LEVELS_AND_DATES, GAP).replace(/[^\s\0]+/g, (word) => (VALUE.test(word) ? GAP : word))
  const pieces: string[] = []
  let wordsLeft = LIMITS.words
  for (const run of masked.split(GAP)) {
    const words = (/\p{L}.*\p{L}/u.exec(run)?.[0].split(' ') ?? []).slice(0, wordsLeft)
    if (words.length === 0 || pieces.length === LIMITS.pieces) continue
    pieces.push(words.join(' ').replace(/\P{L}+$/u, ''))
    wordsLeft -= words.length
  }
  return pieces
}
