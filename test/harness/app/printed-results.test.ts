import { expect, it } from 'vitest'
import { Ledger } from '../../../harness/app/ledger.ts'
import { PrintedResults } from '../../../harness/app/printed-results.ts'

const IDS = { A: 123_456_998, B: 123_456_999, C: 123_457_000, D: 123_457_001 }

/** The letters A to D stand for the ids of four inputs. */
function store() {
  const ledger = new Ledger()
  for (const id of Object.values(IDS)) ledger.noteAccepted(ledger.noteSent(id, 0))
  const printed = new PrintedResults(ledger)
  const letters = (ids) => [...ids].map((id) => Object.keys(IDS).find((letter) => IDS[letter] === id)).join('')
  const read = (text) => {
    ledger.noteResults(printed.read(text.replace(/[A-D]/g, (letter) => IDS[letter])))
    return letters(ledger.shown)
  }
  return { ledger, printed, read, letters }
}

it.each([
  ['A inv-A\r\n987654321\n  C\nA', 'AAC', false],
  ['[{"id": A}, {"id": B}, {"id": A}]', 'AAB', false],
  ['{"data": {"items": [[A, "inv-A"], [B, "inv-B"]], "errors": []}}', 'AB', false],
  ['A,B,C', 'ABC', false],
  ['A inv-A, B inv-B', 'AB', false],
  ['A,B,A', 'AB', true],
  ['{"items": [A, B], "newest": [B]}', 'AB', true],
])('the output %j has the results %s (a duplicate may be hidden: %s)', (output, results, isBlurred) => {
  const { printed, read } = store()
  expect([read(output), printed.isBlurred]).toEqual([results, isBlurred])
})

it('a result that has vanished still counts, and hides no missing one while the reads overlap', () => {
  const { printed, read } = store()
  expect([read('A\nB'), read('B\nD')]).toEqual(['AB', 'ABD'])
  expect([printed.vanished, printed.mayBeUnread.size]).toEqual([1, 0])
})

it('a result may have come and gone between two reads that share none, unless an earlier step had lost its input', () => {
  const { ledger, printed, read, letters } = store()
  read('B')
  ledger.blame(0, IDS.B)
  read('D')
  expect(letters(printed.mayBeUnread)).toBe('CD')
})

it('skips the rows that earlier runs have left', () => {
  const { ledger, read } = store()
  const asked = []
  ledger.inputs.has = (id) => asked.push(id) > 0
  const old = Array.from({ length: 200_000 }, (_, i) => `${500_000_000 + i}|paid`)
  expect(read([...old, 'A|paid'].join('\n'))).toBe('A')
  expect(asked.length).toBeLessThan(10)
})
