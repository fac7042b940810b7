import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { escaped } from '../../../../../harness/core/hide-secrets.ts'
import { requiredText } from '../../../../../harness/runtime/docker/lines/required-text.ts'

describe('the text that a pattern requires', () => {
  it.each([
    [/election won/, 'election won'],
    [new RegExp(escaped('[INFO] raft: won (term=3) a-b/c')), '[INFO] raft: won (term=3) a-b/c'],
    [/^raft: .* became leader at term \d+$/, ' became leader at term '],
    [/snapshots? (saved|installed)/i, 'snapshot'],
    [/a{2,3}bc[|(]d/, 'bc'],
    [/won|lost/, ''],
    [/\x41bc/, ''],
    [/(?:)/, ''],
  ])('is found in %s', (pattern, text) => {
    expect(requiredText(pattern)).toBe(text)
  })

  it('is in every line that the pattern matches', () => {
    const parts = String.raw`a b a b A . \. \d \b \x61 \1 ? * + {0,1} {2} { | ( (?: (?! ) [ab] [^|] [ ] ^ $ é`.split(
      ' ',
    )
    const source = fc.array(fc.constantFrom(...parts), { maxLength: 6 }).map((tokens) => tokens.join(''))
    const lines = fc.array(fc.string({ unit: fc.constantFrom(...'abA.1{]é'), maxLength: 5 }), { minLength: 30 })
    let nontrivial = 0
    const property = fc.property(source, fc.constantFrom('', 'i', 'u'), lines, (text, flags, samples) => {
      let pattern: RegExp
      try {
        pattern = new RegExp(text, flags)
      } catch {
        return true
      }
      const required = requiredText(pattern).toLowerCase()
      const matching = samples.filter((line) => pattern.test(line))
      if (required !== '') nontrivial += matching.length
      return matching.every((line) => line.toLowerCase().includes(required))
    })
    fc.assert(property, { seed: 1, numRuns: 1_000 })
    expect(nontrivial).toBeGreaterThan(100)
  })
})
