import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { DEFAULT_LIMITS, formatBytes, limitsInForce, parseBytes } from '../../../harness/core/node-limits.ts'
import { LIMITS } from '../../../harness/core/options.ts'

describe('a size', () => {
  it.each([
    ['512m', 512 * 2 ** 20],
    ['2g', 2 ** 31],
    ['2G', 2 ** 31],
    ['2 GB', 2 ** 31],
    ['1.5GiB', 1.5 * 2 ** 30],
    [' 10k ', 10_240],
    ['100b', 100],
  ])('%j is %i bytes', (text, bytes) => expect(parseBytes(text)).toBe(bytes))

  it.each(['', '512', 'm', '-1g', '2t', '0g', '1e3m', '99999999g'])('%j is rejected as invalid', (text) =>
    expect(parseBytes(text)).toBeUndefined(),
  )

  it('is parsed back to the same number of bytes after formatting', () => {
    fc.assert(fc.property(fc.integer({ min: 1, max: 2 ** 45 }), (bytes) => parseBytes(formatBytes(bytes)) === bytes))
    expect([formatBytes(2 ** 31), formatBytes(1.5 * 2 ** 30), formatBytes(1_000)]).toEqual(['2g', '1536m', '1000b'])
  })
})

it('unset node limits get the defaults that the help text states', () => {
  expect(limitsInForce({ logBytes: 5 })).toEqual({ processes: DEFAULT_LIMITS.processes, logBytes: 5 })
  expect(LIMITS.nodeProcesses.help).toContain(`(default: ${DEFAULT_LIMITS.processes})`)
  expect(LIMITS.nodeLog.help).toContain(`(default: ${formatBytes(DEFAULT_LIMITS.logBytes)})`)
})
