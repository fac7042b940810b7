import { describe, expect, it } from 'vitest'
import { UsageError } from '../../harness/core/errors.ts'
import { FAULT_FAMILIES, faultFamily, parseNemesis } from '../../nemesis/index.ts'

describe('the registry of fault families', () => {
  it('finds every family by its type', () => {
    for (const family of FAULT_FAMILIES) expect(faultFamily(family.type)).toBe(family)
    expect(new Set(FAULT_FAMILIES.map(({ type }) => type)).size).toBe(FAULT_FAMILIES.length)
  })
})

describe('parseNemesis', () => {
  it.each([
    ['kill', { family: 'kill' }],
    ['partition:leader', { family: 'partition', target: 'leader' }],
    [' kill : all ', { family: 'kill', target: 'all' }],
    [' partition ', { family: 'partition' }],
  ])('parses "%s"', (text, request) => {
    expect(parseNemesis(text)).toEqual(request)
  })

  it.each([
    ['partiton', 'UNKNOWN_NEMESIS', 'partition'],
    ['', 'UNKNOWN_NEMESIS', null],
    ['meteor', 'UNKNOWN_NEMESIS', null],
    ['kill:leadr', 'UNKNOWN_TARGET', 'leader'],
    ['kill:', 'UNKNOWN_TARGET', null],
    ['kill:one:two', 'UNKNOWN_TARGET', null],
  ])("refuses '%s' with %s", (text, code, nearest) => {
    expect(() => parseNemesis(text)).toThrow(UsageError)
    expect(() => parseNemesis(text)).toThrow(
      expect.objectContaining({
        code,
        facts: expect.objectContaining({ nearest }),
        hint: expect.stringContaining('Valid values: '),
      }),
    )
  })
})
