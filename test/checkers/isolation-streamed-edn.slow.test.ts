import { operationsInText } from 'porcupine-ts'
import { describe, expect, it } from 'vitest'
import { jepsenHistory } from '../../checkers/isolation/jepsen.ts'
import { streamedTransactions } from '../../checkers/isolation/streamed-edn.ts'
import { listAppendLines } from '../support/list-append-edn.ts'
import { draws } from './isolation-ts/random-history.ts'

/** Streams the text in pieces that end anywhere in a line. */
function streamed(text: string) {
  const bytes = Buffer.from(text)
  let at = 0
  const file = streamedTransactions((buffer) => {
    const count = bytes.copy(buffer, 0, at, Math.min(bytes.length, at + 997))
    at += count
    return count
  })
  return file && { ...file, history: file.history.map(copied) }
}

function whole(text: string) {
  const operations = operationsInText(text, 'jepsen-edn')
  return { history: jepsenHistory(operations).history.map(copied), isByTime: operations.isByTime }
}

/** Copies a transaction as the checker does, and fills in the defaults. */
const copied = (transaction) => ({ status: 'committed', end: undefined, ...transaction })
const PLAIN = [...listAppendLines(400)].join('')
const FAULT = '{:type :info, :process :nemesis, :f :start, :value {"n1" #{"n2" "ü"}}}\n'

function joinedLogs() {
  const coarse = PLAIN.replaceAll(/:time (\d+)/g, (_, time) => `:time ${Math.floor(time / 1e7)}`).split(/^/m)
  const logs = Map.groupBy(coarse, (line) => /:process \d*[02468],/.test(line))
  return [...logs.values()].flat().join('')
}

describe('the streaming reader of history.edn', () => {
  it.each<[string, string]>([
    ['the usual file', PLAIN],
    ['no newline at the end', PLAIN.trimEnd()],
    ['transactions that never end', PLAIN.split('\n').slice(0, 301).join('\n')],
    ['Windows line ends and blank lines', PLAIN.replaceAll('\n', ' \r\n\n')],
    ['one vector of ops', `[${PLAIN.trimEnd().replaceAll('\n', '\n ')}]\n`],
    ['records', PLAIN.replaceAll('{', '#jepsen.history.Op{')],
    ['another order of fields', PLAIN.replaceAll(/\{(.*), (:value .*)\}/g, '{$2 $1}')],
    ['no times or indexes', PLAIN.replaceAll(/:index \d+, :time \d+, /g, '')],
    [
      'faults, errors and comments',
      `; A test.\n${FAULT}${PLAIN.replaceAll(':type :fail', ':error [:abort "]}"], :type :fail')}${FAULT}`,
    ],
    ['keys that are no numbers', PLAIN.replaceAll(/(:r|:append) (\d*[13]) /g, '$1 :k$2 ')],
    ['registers with negative values', PLAIN.replaceAll(/:append (\d+) /g, ':w $1 -')],
    ['reads of a list that contradict each other', PLAIN.replaceAll(/\[(\d*5) (\d+) /g, '[$2 $1 ')],
    ['ops on several lines', PLAIN.replaceAll(', ', ',\r\n ').replaceAll('] [', ']\n\t[')],
    ['errors on several lines', PLAIN.replaceAll(':type :fail', ':error [{:a "}\\"\n"}\n{:b \\}}] ; }\n:type :fail')],
    ['a time that goes back', PLAIN.replace(':time 260000,', ':time 5,')],
    ['the logs of two clients, whose times are tied', joinedLogs()],
    ['more than one piece', [...listAppendLines(2000)].join(FAULT).replaceAll(', ', ',\n')],
  ])('gives the transactions of the general reader for %s', (_, text) => {
    expect(streamed(text)).toStrictEqual(whole(text))
  })

  it.each<[string, string]>([
    ['a process whose time goes back', PLAIN.replace(':time 13000000,', ':time 5,')],
    ['a missing time', PLAIN.replace(':time 1300000,', '')],
    ['an index that goes back', PLAIN.replace(':index 9,', ':index 2,')],
    ['two tests', PLAIN + PLAIN],
    ['completions only', PLAIN.replaceAll(/.*:invoke.*\n/g, '')],
    ['no processes', PLAIN.replaceAll(/:process \d+,/g, '')],
    ['another function', PLAIN.replace(':f :txn', ':f :read')],
    ['an answer with other statements', PLAIN.replace(/(:ok.*:append) \d+/, '$1 999')],
    ['two ops on a line', PLAIN.replace('\n', ' ')],
    ['an op that is longer than a piece', PLAIN.replace(', ', ' '.repeat(3e6))],
    ['a vector without an end', `[${PLAIN}`],
    ['a torn last line', PLAIN.slice(0, -5)],
    ['JSON', '{"process": 0, "type": "invoke", "f": "txn", "value": []}\n'],
  ])('leaves a file with %s to the general reader', (_, text) => {
    expect(streamed(text)).toBeUndefined()
  })

  it('never differs from the general reader after a random edit', () => {
    const below = draws(1)
    const text = [...listAppendLines(5)].join('')
    const edits = ['', ...' ,\n\r\t;#_:[]{}()"\\-0 7.Nnil', '#_', '12345678901234567', ':key 1 ', ':value nil ', ']\n']
    let taken = 0
    for (let round = 0; round < 3000; round++) {
      const base = round % 3 === 0 ? `[${text.trimEnd()}]` : text
      const at = below(base.length)
      const edited = base.slice(0, at) + edits[below(edits.length)] + base.slice(at + below(3))
      const history = streamed(edited)
      if (history === undefined) continue
      taken++
      expect(history, edited).toEqual(whole(edited))
    }
    expect(taken).toBeGreaterThan(200)
  })
})
