import {
  checkIsolation,
  MalformedHistory,
  type RegisterFile,
  readAwdit,
  readCobra,
  readDbcop,
  readDbcopText,
  readPlume,
} from 'isolation-ts'
import { expect, it } from 'vitest'
import { awdit, cobra, dbcop, plume } from './files.ts'
import { draws } from './random-history.ts'

const check = ({ history, initial }: RegisterFile) =>
  checkIsolation(history, { initial, level: 'serializable', sessionOrder: true })

it('the text readers accept hand-edited files with a byte order mark, capitals, spaces, comments and CRLF', () => {
  const edited = (text: string) =>
    `\ufeff${text.toUpperCase().replaceAll(',', ', ').replaceAll('\n', ' # note\r\n')}\r\n`
  expect(readPlume(edited(plume(0)))).toEqual(readPlume(plume(0)))
  expect(readAwdit(edited(awdit(0)))).toEqual(readAwdit(awdit(0)))
})

it('distinguishes 64-bit integers that a double would round to the same value', () => {
  expect(check(readAwdit('w 1 9007199254740993\n---\nr 1 9007199254740992')).verdict).toBe('violated')
})

it('recognizes aborted writes and the initial transaction in Plume’s format', () => {
  expect(check(readPlume(plume(9)))).toMatchObject({ anomaly: { name: 'G1a' } })
  expect(check(readPlume('w(1,0,0,0)\nw(1,1,1,1)\nr(1,0,1,2)')).verdict).toBe('violated')
})

it('allows a transaction in Plume’s format to write a key’s initial value again', () => {
  expect(check(readPlume('r(1,0,1,1)\nw(1,5,1,1)\nr(1,5,1,2)\nw(1,0,1,2)')).verdict).toBe('kept')
})

it.each([
  ['at the end', 'w(1,1,0,0)\nr(1,0,0,1)\nw(1,0,1,2)'],
  ['in the middle of a session', 'w(1,1,0,0)\nw(1,0,0,1)\nr(1,0,0,2)'],
  ['beside other writes', 'w(1,1,0,0)\nr(1,0,0,1)\nw(1,0,1,2)\nw(2,4,1,2)'],
  ['in a file whose values repeat', 'w(1,1,0,0)\nw(1,1,0,1)\nr(1,0,0,2)\nw(1,0,1,3)'],
])('finds a stale read in Plume’s format if the initial write stands %s', (_, text) => {
  expect(check(readPlume(text))).toMatchObject({ anomaly: { pattern: 'stale-read' } })
})

it('takes 0 as an ordinary value in a file of Plume’s format whose values repeat', () => {
  expect(check(readPlume('w(1,1,0,0)\nw(1,1,0,1)\nw(1,0,0,2)\nr(1,0,0,3)')).verdict).toBe('kept')
})

const compact = (written: string, read: string, committed = true) =>
  `[[{"events":[["w",1,${written}]],"committed":${committed}},{"events":[["r",1,${read}]],"committed":true}]]`

it('reads dbcop’s compact JSON, with exact versions and a version 0 that a transaction wrote', () => {
  expect(check(readDbcopText(compact('0', '0'))).verdict).toBe('kept')
  expect(check(readDbcopText(compact('0', 'null'))).verdict).toBe('violated')
  expect(check(readDbcopText(compact('0', '0', false)))).toMatchObject({ anomaly: { name: 'G1a' } })
  expect(check(readDbcopText(compact('9007199254740993', '9007199254740993'))).verdict).toBe('kept')
  expect(check(readDbcopText(compact('9007199254740993', '9007199254740992'))).verdict).toBe('violated')
})

it('names the line or byte at which a file is malformed', () => {
  expect(() => readPlume('w(1,1,1,1)\nr(1,x,1,2)')).toThrow('line 2: expected')
  expect(() => readDbcop(dbcop(0).subarray(0, -1))).toThrow(/byte \d+: the file ends too early/)
})

it.each<[string, Buffer, (bytes: Buffer) => RegisterFile]>([
  ['plume', Buffer.from(plume(0)), (bytes) => readPlume(`${bytes}`)],
  ['awdit', Buffer.from(awdit(0)), (bytes) => readAwdit(`${bytes}`)],
  ['dbcop', dbcop(0), readDbcop],
  ['dbcop JSON', Buffer.from(compact('1', '1')), (bytes) => readDbcopText(`${bytes}`)],
  ['dbcop .hist', Buffer.from('[x:=1 y==?]!\n---\n[x==1]'), (bytes) => readDbcopText(`${bytes}`)],
  ['cobra', cobra(0)['T1.log'], (bytes) => readCobra({ bytes })],
])('checks or rejects randomly damaged %s files, and never crashes', (_, whole, read) => {
  const below = draws(1)
  for (let round = 0; round < 500; round++) {
    const bytes = Buffer.from(below(4) === 0 ? whole.subarray(0, below(whole.length)) : whole)
    bytes[below(whole.length)] = below(256)
    try {
      check(read(bytes))
    } catch (error) {
      expect(error).toBeInstanceOf(MalformedHistory)
    }
  }
})
