/**
 * Tests that random values survive a round trip through EDN and JSON, and that random text is either read or cleanly
 * rejected.
 */
import { execFileSync } from 'node:child_process'
import fc from 'fast-check'
import { checkHistory, FORMATS, MalformedHistory, modelOf } from 'porcupine-ts'
import { expect, it } from 'vitest'
import { EdnReader } from '../../../../checkers/porcupine-ts/src/formats/edn-reader.ts'
import { readEvents } from '../../../../checkers/porcupine-ts/src/formats/index.ts'
import { JsonReader } from '../../../../checkers/porcupine-ts/src/formats/json-reader.ts'
import type { Value } from '../../../../checkers/porcupine-ts/src/value.ts'

const { value } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constant(null),
    fc.boolean(),
    fc.maxSafeInteger(),
    fc.double({ noNaN: true, noDefaultInfinity: true }).filter((number) => !Number.isInteger(number)),
    fc.string(),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(fc.stringMatching(/^[a-z]{1,4}$/), tie('value'), { maxKeys: 3 }),
  ),
}))

function edn(of: Value): string {
  if (of === null) return 'nil'
  if (typeof of !== 'object') return JSON.stringify(of)
  if (Array.isArray(of)) return `[${of.map(edn).join(' ')}]`
  return `{${Object.entries(of)
    .map(([name, inner]) => `:${name} ${edn(inner)}`)
    .join(', ')}}`
}

it('random values that are written as EDN or JSON are read back unchanged', () => {
  fc.assert(
    fc.property(fc.array(value, { maxLength: 4 }), (values) => {
      const reader = new EdnReader(values.map(edn).join('\n'))
      expect(values.map(() => reader.next()?.value)).toEqual(values)
      expect(reader.next()).toBeUndefined()
      const items = [...new JsonReader(JSON.stringify(values, null, 1)).items()]
      expect(items.map((item) => item.value)).toEqual(values)
    }),
    { numRuns: 500, seed: 1 },
  )
})

it('random text is either read or rejected with a reason, and causes no other error', () => {
  const pieces = fc.constantFrom(
    ...'[]{}()":,#;_\\ \n'.split(''),
    ':process 0',
    '"type":"ok"',
    'nil',
    '#_',
    '1/2',
    '-',
    'jepsen.util - 0 :ok :read',
    '{:process 0 :type :ok :f :read :value 1}',
    '{"process":0,"type":"invoke","f":"read","value":null}',
    '0\t:invoke\t:read\tnil',
    '#object[a 0x1 "b"]',
    '1e999',
    '\\a',
    '##NaN',
  )
  fc.assert(
    fc.property(fc.array(pieces, { maxLength: 12 }), fc.constantFrom(...FORMATS), (text, format) => {
      try {
        const joined = text.join('')
        readEvents(joined, format)
        checkHistory(joined, modelOf('register'))
      } catch (error) {
        if (!(error instanceof MalformedHistory)) throw error
        expect(error.reason).not.toBe('')
      }
    }),
    { numRuns: 3_000, seed: 2 },
  )
})

/** Each of these inputs would overflow the stack, or take minutes, if reading it were not linear. */
it.each([
  ['[', ''],
  ['{"a":', ''],
  ['{:a ', ''],
  ['#_ ', ''],
  ['#a ', ''],
  ['#_ [', ''],
  [' ', '?'],
  ['; comment\n', '?'],
  ['[ ', '?'],
  ['"\\n', '"'],
  ['1', ''],
  ['0\t', ':ok'],
  ['jepsen.util ', ':ok'],
])('a file of %j repeated a million times is handled quickly, without a stack overflow', (piece, end) => {
  const text = piece.repeat(1_000_000) + end
  for (const format of [undefined, ...FORMATS]) {
    const check = () => checkHistory(text, modelOf('register'), format === undefined ? {} : { format })
    try {
      expect(check().verdict).toBe('undecided')
    } catch (error) {
      if (!(error instanceof MalformedHistory)) throw error
      expect(error.message.length).toBeLessThan(400)
    }
  }
})

// V8 stops optimizing regular expressions in a process that has compiled many. Each repetition then takes a place on a stack.
it('a line of twelve million characters is read in a process that does not optimize regular expressions', () => {
  const entry = new URL('../../../../checkers/porcupine-ts/src/index.ts', import.meta.url)
  const program = `import { checkHistory, modelOf } from '${entry}'
    console.log(checkHistory('jepsen.util '.repeat(1e6) + ':ok', modelOf('register')).verdict)`
  const flags = ['--no-regexp-optimization', '--input-type=module', '--eval', program]
  expect(execFileSync(process.execPath, flags, { encoding: 'utf8' })).toBe('undecided\n')
})
