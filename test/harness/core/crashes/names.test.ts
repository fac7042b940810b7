import { expect, it } from 'vitest'
import { fixedWords } from '../../../../harness/core/crashes/fixed-words.ts'

it.each([
  ['ERROR term=3 went back to 2 on Jan 1', 'went back to … on'],
  ['the peer "n2" (of [a, b]) sent /data/log twice', 'the peer … sent … twice'],
  ['a1 one b2 two c3 three d4 four', 'one … two … three'],
  ['one two three four five six seven eight nine ten eleven', 'one two three four five six seven eight nine ten'],
  ['{"msg":"the log has a gap","at":3}', 'the log has a gap'],
  ['[all in brackets]', 'all in brackets'],
  ['42', 'an error without words'],
])('the words of %s stay the same, because users list the names of crashes', (message, words) => {
  expect(fixedWords(message)).toBe(words)
})
