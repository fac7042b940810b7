/** Joins PNG files of one size and colour type into an animated PNG that loops (W3C PNG, third edition, 4.9). */
import assert from 'node:assert/strict'
import { crc32, deflateSync, inflateSync } from 'node:zlib'

const SIGNATURE_BYTES = 8

function words(...numbers: number[]): Buffer {
  const bytes = Buffer.alloc(4 * numbers.length)
  for (const [i, number] of numbers.entries()) bytes.writeUInt32BE(number, 4 * i)
  return bytes
}

function chunk(type: string, ...data: Buffer[]): Buffer {
  const body = Buffer.concat([Buffer.from(type), ...data])
  return Buffer.concat([words(body.length - 4), body, words(crc32(body))])
}

function dataOf(png: Buffer, type: string): Buffer {
  const parts = []
  for (let at = SIGNATURE_BYTES; at < png.length; at += 12 + png.readUInt32BE(at))
    if (png.toString('latin1', at + 4, at + 8) === type) parts.push(png.subarray(at + 8, at + 8 + png.readUInt32BE(at)))
  return Buffer.concat(parts)
}

function paeth(left: number, up: number, corner: number): number {
  const distance = (each: number) => Math.abs(left + up - corner - each)
  return [left, up, corner].reduce((best, each) => (distance(each) < distance(best) ? each : best))
}

/** Undoes the filters of the rows (section 9), because text on flat colours compresses far better without them. */
function pixelsOf(png: Buffer): Buffer {
  const header = dataOf(png, 'IHDR')
  const rows = inflateSync(dataOf(png, 'IDAT'))
  const stride = rows.length / header.readUInt32BE(4)
  const pixel = (stride - 1) / header.readUInt32BE(0)
  for (let start = 0; start < rows.length; start += stride) {
    const filter = rows[start]
    rows[start] = 0
    for (let at = start + 1; at < start + stride; at++) {
      const before = (index: number) => (at - start > pixel ? (rows[index - pixel] ?? 0) : 0)
      const left = before(at)
      const up = rows[at - stride] ?? 0
      rows[at] += filter === 4 ? paeth(left, up, before(at - stride)) : [0, left, up, (left + up) >> 1][filter]
    }
  }
  return deflateSync(rows, { level: 9 })
}

/** `still` is not part of the animation. Viewers that know only plain PNG show it instead. */
export function animatedPng(still: Buffer, frames: { png: Buffer; ms: number }[]): Buffer {
  const header = dataOf(still, 'IHDR')
  const moving = frames.flatMap(({ png, ms }, i) => {
    assert(dataOf(png, 'IHDR').equals(header), `Frame ${i + 1} has another size or colour type.`)
    // The delay is a fraction of two 16-bit numbers. The two bytes after it make the frame replace the one before.
    const control = [words(2 * i), header.subarray(0, 8), words(0, 0, ms * 2 ** 16 + 1000), Buffer.alloc(2)]
    return [chunk('fcTL', ...control), chunk('fdAT', words(2 * i + 1), pixelsOf(png))]
  })
  return Buffer.concat([
    still.subarray(0, SIGNATURE_BYTES),
    chunk('IHDR', header),
    chunk('acTL', words(frames.length, 0)),
    chunk('IDAT', pixelsOf(still)),
    ...moving,
    chunk('IEND'),
  ])
}
