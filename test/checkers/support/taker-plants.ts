/**
 * Errors that tests plant in porcupine-ts: in the code that decides which dequeue removed a value from a queue, and in
 * the fast algorithms for the models list-append, kv and multi-register.
 */
import { type DeciderPlant, plantIn } from './decider-plants.ts'

const fifo = (file: string, name: string, from: string, to: string) => plantIn('fifo-queue', file, name, from, to)
const bag = (file: string, name: string, from: string, to: string) => plantIn('unordered-queue', file, name, from, to)
const list = (file: string, name: string, from: string, to: string) => plantIn('list-append', file, name, from, to)
const kv = (name: string, from: string, to: string) => plantIn('kv', 'kv', name, from, to)
const multi = (name: string, from: string, to: string) => plantIn('multi-register', 'multi-register', name, from, to)

export const TAKER_PLANTS: readonly DeciderPlant[] = [
  fifo(
    'fifo-queue',
    'order does not count',
    'if (!((this.due[value] as number) < (dequeueFrom[value] as number))) continue',
    'if (value >= 0) continue',
  ),
  fifo(
    'fifo-queue',
    'values that touch are out of order',
    '!((this.due[value] as number) < (dequeueFrom[value] as number))',
    '!((this.due[value] as number) < (dequeueFrom[value] as number) + 2)',
  ),
  fifo(
    'queue-takers',
    'a crashed dequeue takes a value at any time',
    'if (by === undefined || (this.#columns.call[by] as number) > due)\n        return due',
    'if (by === undefined)\n        return due',
  ),
  fifo(
    'queue-takers',
    'crashed dequeues take nothing',
    'const by = this.#unknown[this.#taken.length]',
    'const by = this.#unknown[this.#taken.length + 1e9]',
  ),
  fifo(
    'queue-takers',
    'what was enqueued last is taken first',
    'const value = values.byEnqueueTo[i] as number',
    'const value = values.byEnqueueTo[values.byEnqueueTo.length - 1 - i] as number',
  ),
  fifo(
    'queue-takers',
    'a crashed dequeue of known answer comes too late',
    '(dequeue[value] as number) >= 0 && (dequeueFrom[value] as number) <= due',
    '(dequeue[value] as number) >= 0 && (dequeueFrom[value] as number) <= -1',
  ),
  fifo(
    'queue-takers',
    'it comes in time for any moment of emptiness',
    'if ((this.#values.dequeueFrom[value] as number) <= due) continue',
    'if ((this.#values.dequeueFrom[value] as number) <= 1e9) continue',
  ),
  fifo(
    'queue-moments',
    'an empty answer may have no moment',
    'while (first < known.length && (known[first] as Moment).at < since) first++',
    '',
  ),
  fifo(
    'queue-moments',
    'of two ways the one that used more is kept',
    'reached.used < best.used',
    'reached.used > best.used',
  ),
  fifo('queue-moments', 'a moment may have values in the queue', 'at <= openTo && at >= full', 'at <= openTo'),
  bag(
    'held-counts',
    'a value may come out before it is put in',
    'if ((takeReturns[value] as number) > (putCalls[value] as number))',
    'if (value < 0)',
  ),
  bag('held-counts', 'dequeues of unknown answer do not count', 'held <= unknown', 'held <= 0'),
  bag('held-counts', 'they take what others definitely took', 'if (excess === 0 && ', 'if ('),
  bag('bag-order', 'they take it in the order, too', 'if (more > spare) return', ''),
  bag('bag-order', 'they take any number of values', 'if (missing > this.#unknown.length) return', ''),
  bag('bag-order', 'a dequeue does not wait for its enqueue', 'if (value.held === 0) {', 'if (value.held === -9) {'),
  plantIn(
    'stack',
    'guessed-takes',
    'what is guessed is not believed',
    "if (decision.type === 'linearizable') return decision",
    "if (decision.type === 'linearizable') return undefined",
  ),
  plantIn(
    'priority-queue',
    'guessed-takes',
    'takes are given nothing',
    'this.take[whose] = best',
    'this.take[whose] = NOBODY',
  ),
  list('list-append', 'lists may begin differently', 'const other = lists.find(', 'const other = [].find('),
  list(
    'list-append',
    'what was read comes after what is appended there',
    'appended.length === 0 ? 0 : 1',
    'appended.length === 0 ? 1 : 0',
  ),
  list('list-append', 'two may append in one place', 'if (place !== undefined) return', 'if (place === -9) return'),
  list(
    'list-append',
    'a transaction may be seen in part',
    'if (place < this.#list.length && !taken.has(place))',
    'if (place < -9)',
  ),
  list(
    'list-append',
    'what nobody saw never happened',
    'if (this.#isOver(index)) this.#places.set(index, this.#list.length)',
    '',
  ),
  kv('an append may have been behind two strings', 'known === UNSEEN || known === last', 'known !== -9'),
  kv('a put may stand behind something', 'isPut ? last === NOTHING :', 'isPut ||'),
  kv(
    'what no get saw is dropped',
    "if (input.f === 'put' || from === UNSEEN)",
    "if (from === UNSEEN) return { input: { f: 'write', value: index }, call }\n  if (input.f === 'put')",
  ),
  multi('what was read of an own write counts', '!left.has(key) && !seen.has(key)', '!seen.has(key)'),
  multi(
    'reads of crashed transactions count',
    'const times = end === undefined ? { call } : { call, return: end }',
    'const times = { call, return: end ?? call + 1 }',
  ),
]
