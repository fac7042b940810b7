import { expect, it, onTestFinished, vi } from 'vitest'
import { ByteNames } from '../../../../harness/core/history/byte-names.ts'

it('decodes a key only once, even after 70 000 other keys', () => {
  const names = new ByteNames()
  const read = (name) => names.read(Buffer.from(name), 0, name.length)
  const keys = Array.from({ length: 70_000 }, (_, i) => `k${i}`)
  expect(keys.filter((key) => read(key) !== key)).toEqual([])
  const decode = vi.spyOn(TextDecoder.prototype, 'decode')
  onTestFinished(() => decode.mockRestore())
  expect([read('late'), read('late'), decode.mock.calls.length]).toEqual(['late', 'late', 1])
})
