import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { scanFor } from '../../../../../harness/runtime/docker/search/scan.ts'

const VALUE = 1_234_567_890
const hex = (digits) => Buffer.from(digits, 'hex')
const WRITTEN = [
  ['text', Buffer.from('1234567890')],
  ['UTF-16', hex('3100320033003400350036003700380039003000')],
  ['UTF-16', hex('0031003200330034003500360037003800390030')],
  ['hex', Buffer.from('31323334353637383930')],
  ['base64', Buffer.from('MTIzNDU2Nzg5MA==')],
  ['array of bytes', Buffer.from('49,50,51,52,53,54,55,56,57,48')],
  ['array of bytes', Buffer.from('49, 50, 51, 52, 53, 54, 55, 56, 57, 48')],
  ['big-endian', hex('499602d2')],
  ['little-endian', hex('d2029649')],
  ['varint', hex('d285d8cc04')],
  ['zigzag varint', hex('a48bb09909')],
  ['float64', hex('41d26580b4800000')],
  ['float64', hex('000080b48065d241')],
]

function* inChunks(bytes, sizes) {
  for (let at = 0, i = 0; at < bytes.length; at += sizes[i++ % sizes.length])
    yield bytes.subarray(at, at + sizes[i % sizes.length])
}

const SIZES = fc.array(fc.integer({ min: 1, max: 50 }), { minLength: 1 })

describe('the scan of a file', () => {
  const scan = scanFor([VALUE - 1, VALUE, VALUE + 1])

  it.each(WRITTEN)('finds the first %s of a value wherever the chunks end, and no similar value', (encoding, written) =>
    fc.assert(
      fc.asyncProperty(fc.nat(200), SIZES, async (zeros, sizes) => {
        const file = Buffer.concat([Buffer.alloc(zeros), hex('ff'), written, Buffer.alloc(zeros), written])
        expect(await scan(inChunks(file, sizes))).toEqual([{ value: VALUE, encoding, offset: zeros + 1 }])
      }),
      { seed: 1, numRuns: 30 },
    ),
  )

  it('tells neighbouring values apart in base64, whatever surrounds them', () =>
    fc.assert(
      fc.asyncProperty(
        fc.uint8Array(),
        fc.uint8Array(),
        fc.constantFrom('base64', 'base64url'),
        SIZES,
        async (before, after, alphabet, sizes) => {
          const file = Buffer.from(Buffer.concat([before, Buffer.from(String(VALUE)), after]).toString(alphabet))
          const offset = Math.floor((before.length * 4) / 3)
          expect(await scan(inChunks(file, sizes))).toEqual([{ value: VALUE, encoding: 'base64', offset }])
        },
      ),
      { seed: 1 },
    ))

  it('takes a string literally, and only as text', async () => {
    const file = Buffer.concat([hex('499602d2'), Buffer.from('éx] é.] C3A92E5D')])
    expect(await scanFor(['é.]', String(VALUE), ''])([file])).toEqual([
      { value: 'é.]', encoding: 'text', offset: 9 },
      { value: 'é.]', encoding: 'hex', offset: 14 },
    ])
  })
})
