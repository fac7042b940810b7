/** Tests the decoding of history files in the encodings that editors and PowerShell write. */
import { mkdtempSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { checkHistory, MalformedHistory, modelOf } from 'porcupine-ts'
import { readHistoryText } from 'porcupine-ts/workers'
import { describe, expect, it } from 'vitest'
import { decodeHistory } from '../../../../checkers/porcupine-ts/src/formats/decode.ts'

const TEXT = '{:process 0, :type :invoke, :f :write, :value "é𝄞"}\n{:process 0, :type :ok, :f :write, :value "é𝄞"}\n'
const BOM = '\u{feff}'

const utf16le = (text: string) => Buffer.from(text, 'utf16le')
const utf16be = (text: string) => utf16le(text).swap16()
const utf32le = (text: string) =>
  Buffer.from(new Uint32Array([...text].map((letter) => letter.codePointAt(0) ?? 0)).buffer)
const utf32be = (text: string) => utf32le(text).swap32()

describe.each([
  ['UTF-8', (text: string) => Buffer.from(text)],
  ['UTF-16 LE', utf16le],
  ['UTF-16 BE', utf16be],
  ['UTF-32 LE', utf32le],
  ['UTF-32 BE', utf32be],
])('a history file in %s', (_, encode) => {
  it.each(['', BOM])('is decoded when it begins with the byte order mark %j, which may be empty', (mark) => {
    expect(decodeHistory(encode(mark + TEXT)).replace(BOM, '')).toBe(TEXT)
  })
})

it('a history may have CRLF or CR line endings, and a leftover byte order mark', () => {
  for (const end of ['\r\n', '\r']) {
    const text = BOM + TEXT.replaceAll('\n', end)
    expect(checkHistory(text, modelOf('register'))).toMatchObject({
      verdict: 'linearizable',
      order: [{ completed: 2 }],
    })
  }
})

it('a file in an unsupported encoding is rejected, with the line number where that is possible', () => {
  const codePage = Buffer.from(TEXT.replaceAll('𝄞', '').replace('é', 'e'), 'latin1')
  expect(() => decodeHistory(codePage)).toThrow(/^line 2: not UTF-8; save/)
  expect(() => decodeHistory(Buffer.concat([utf32le(BOM), Buffer.alloc(4, 0xff)]))).toThrow(MalformedHistory)
  expect(() => decodeHistory(Buffer.concat([utf16le(BOM), Buffer.of(0x00, 0xd8)]))).toThrow(MalformedHistory)
})

it('a file larger than 500 MB is rejected without being read', () => {
  const path = join(mkdtempSync(join(tmpdir(), 'history-')), 'history.edn')
  writeFileSync(path, '')
  truncateSync(path, 600 * 2 ** 20) // The file is sparse, so it takes no disk space.
  expect(() => readHistoryText(path)).toThrow('the file has 600 MB or more; up to 500 MB are read')
})

it('a gzipped history is unpacked, and a truncated one is reported as broken', () => {
  const path = join(mkdtempSync(join(tmpdir(), 'history-')), 'history.edn.gz')
  const packed = gzipSync(utf16le(BOM + TEXT))
  writeFileSync(path, packed)
  expect(readHistoryText(path)).toBe(TEXT)
  writeFileSync(path, packed.subarray(0, 40))
  expect(() => readHistoryText(path)).toThrow(/^broken gzip: /)
})
