/** Finds values in a stream of bytes, and keeps only one chunk in memory. */
import type { FoundValue } from '../../../core/found-value.ts'
import { spellingsOf } from './spellings.ts'

type Match = Pick<FoundValue, 'value' | 'encoding' | 'offset'>

/** Returns the first match of each value in each encoding, in the order of their offsets. */
export type Scanner = (content: AsyncIterable<Buffer>) => Promise<readonly Match[]>

export function scanFor(values: readonly FoundValue['value'][]): Scanner {
  const spellings = values.flatMap(spellingsOf).map(({ pattern, ...spelling }) => ({
    ...spelling,
    key: JSON.stringify(spelling),
    bytes: pattern.length,
    expression: new RegExp(pattern.map((bytes) => `[${bytes.map(escaped).join('')}]`).join('')),
  }))
  const overlap = spellings.reduce((most, { bytes }) => Math.max(most, bytes), 1)
  return async (content) => {
    const matches = new Map<string, Match>()
    let tail = Buffer.alloc(0)
    let end = 0
    for await (const chunk of content) {
      const window = Buffer.concat([tail, chunk])
      tail = window.subarray(-overlap)
      end += chunk.length
      if (isZeros(window)) continue
      const text = window.toString('latin1')
      for (const { value, encoding, key, expression } of spellings) {
        const at = text.search(expression)
        const offset = end - window.length + at
        if (at >= 0 && offset < (matches.get(key)?.offset ?? end)) matches.set(key, { value, encoding, offset })
      }
    }
    return [...matches.values()].sort((a, b) => a.offset - b.offset)
  }
}

function escaped(byte: number): string {
  return `\\x${byte.toString(16).padStart(2, '0')}`
}

/** All bytes are zero if the first is and each equals the next, which takes just one native comparison. */
function isZeros(bytes: Buffer): boolean {
  return bytes[0] === 0 && bytes.subarray(1).equals(bytes.subarray(0, -1))
}
