import { expect, it } from 'vitest'
import { rankedPoints } from '../../../harness/app/points.ts'
import { Ranks } from '../../../harness/app/ranks.ts'

let serial = 1_000
/** Each # becomes a number that no request has had. A request with ID names its input. */
const bytesOf = (text) => (text.includes('ID') ? undefined : Buffer.from(text.replace('#', () => serial++)))

/** `idle` is what the poller sends without inputs. Each sample lists the requests during one input, and `poll:` marks the poller's. */
function pointsOf(idle, ...samples) {
  const ranks = new Ranks()
  const [handler, poller] = [ranks.reader('db', () => true), ranks.reader('db', () => true)]
  const send = (text) => (text.startsWith('poll:') ? poller : handler)(bytesOf(text), undefined)
  for (const text of samples.flat()) send(text)
  ranks.watching = 'idle'
  for (const text of idle) send(text)
  const seen = samples.map((requests) => {
    ranks.watching = []
    for (const text of requests) send(text)
    return ranks.watching
  })
  return rankedPoints(seen).map(({ rank }) => `${rank.number}${rank.follows ? '+' : ''}`)
}

it.each([
  ['a binary id', [], ['begin', 'insert #', 'insert #', 'commit'], ['1', '2', '2+']],
  ['an id that only the first write shows', [], ['begin', 'insert ID', 'prepare', 'outbox #', 'commit'], ['1', '1+']],
  ['a poller that repeats itself', [], ['poll:select', 'insert #', 'poll:select', 'commit'], ['1', '1+']],
  ['a poller that sends the time', ['poll:before #'], ['poll:before #', 'insert #', 'poll:before #'], ['1']],
  ["a cipher, and a commit as long as the poller's", ['poll:#'], ['insert #', 'poll:#', 'end: #'], ['1', '1+']],
  ['only readable ids', [], ['begin', 'insert ID', 'commit'], []],
])('with %s, the ranks are those of the handler', (_, idle, requests, expected) => {
  expect(pointsOf(idle, requests, requests)).toEqual(expected)
})

it('leaves out a request that only some inputs have', () => {
  expect(pointsOf([], ['insert #'], ['insert #', 'poll:delete #'])).toEqual(['1'])
})
