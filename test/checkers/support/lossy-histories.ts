/**
 * Generates the long histories of a store whose keys are never retired. Every operation takes effect at one moment, so a history is
 * linearizable unless the caller makes the store lose writes.
 */
import { Random } from '../../../harness/core/random.ts'

/** Each object says how it begins, what a write sends and does, and how it is read. A read of `takes` removes an element. */
const OBJECTS = {
  'list-append': { write: 'append', apply: (items, value) => [...items, value], answer: (items) => items },
  set: { write: 'add', apply: (items, value) => [...items, value], answer: (items) => items },
  register: { write: 'write', apply: (_, value) => [value], answer: (items) => items[0] ?? null },
  'cas-register': { write: 'write', apply: (_, value) => [value], answer: (items) => items[0] ?? null },
  counter: {
    write: 'add',
    sends: (value) => 1 + (value % 3),
    apply: (items, value) => [(items[0] ?? 0) + value],
    answer: (items) => items[0] ?? 0,
  },
  kv: {
    write: 'append',
    sends: (value) => `${value};`,
    read: 'get',
    apply: (items, value) => [...items, value],
    answer: (items) => items.join(''),
  },
  'fifo-queue': { write: 'enqueue', takes: 'dequeue', apply: (items, value) => [...items, value] },
  'priority-queue': {
    write: 'enqueue',
    takes: 'dequeue',
    apply: (items, value) => [...items, value].sort((a, b) => b - a),
  },
  'unordered-queue': { write: 'enqueue', takes: 'dequeue', apply: (items, value) => [...items, value] },
  stack: { write: 'push', takes: 'pop', apply: (items, value) => [value, ...items] },
}

export const LOSSY_MODELS = Object.keys(OBJECTS)

/**
 * `lost` acknowledged writes, from the write number `lostFrom` on, go to a copy of the store that is then dropped. Reads during that
 * time see the copy, as those of a deposed leader do. One in `unknownIn` writes has an unknown outcome, and half of those take effect.
 * Values repeat after `values` writes, which no decider of porcupine-ts can handle.
 */
export function lossyOps(
  model,
  {
    seed = 1,
    writes = 200,
    lost = 0,
    lostFrom = writes / 2,
    keys = 1,
    clients = 10,
    unknownIn = 8,
    readsIn = 2,
    values = Infinity,
  },
) {
  const { write, takes, read = takes ?? 'read', sends = (value) => value, apply, answer } = OBJECTS[model]
  const random = Random.stream(seed, 'lossy')
  const ops = []
  const names = Array.from({ length: keys }, (_, at) => `k${at}`)
  let store = new Map(names.map((key) => [key, []]))
  let kept: typeof store | undefined
  let toLose = lost
  let sent = 0
  let processes = clients
  const lostValues = []
  const perform = (call) => {
    const items = store.get(call.key)
    if (call.f === write) store.set(call.key, apply(items, call.value))
    else if (takes !== undefined) store.set(call.key, items.slice(1))
    return call.f === write ? call.value : takes === undefined ? answer(items) : (items[0] ?? null)
  }
  const slots = Array.from({ length: clients }, (_, process) => ({ process }))
  while (sent < writes || slots.some(({ call }) => call !== undefined)) {
    const slot = random.pick(slots)
    const { call, process } = slot
    if (call === undefined) {
      if (sent >= writes) continue
      const isRead = random.integer(1, readsIn) === 1
      slot.call = {
        process,
        key: random.pick(names),
        f: isRead ? read : write,
        value: isRead ? null : sends((sent++ % values) + 1),
      }
      ops.push({ ...slot.call, type: 'invoke' })
    } else if (slot.end === undefined) {
      const isWrite = call.f === write
      const isUnknown = isWrite && random.integer(1, unknownIn) === 1
      if (sent >= lostFrom && toLose > 0) kept ??= new Map(store)
      const value = isUnknown && random.integer(0, 1) === 0 ? call.value : perform(call)
      slot.end = { ...call, type: isUnknown ? 'info' : 'ok', value }
      if (kept === undefined || toLose === 0 || !isWrite || isUnknown) continue
      lostValues.push(call.value)
      if (--toLose === 0) store = kept
    } else {
      ops.push(slot.end)
      if (slot.end.type === 'info') slot.process = processes++
      slot.call = undefined
      slot.end = undefined
    }
  }
  if (kept !== undefined && toLose > 0) store = kept
  ops.push({ process: 'nemesis', type: 'info', f: 'phase', value: { phase: 'final' } })
  for (const key of names)
    for (let emptyAnswers = 0; emptyAnswers < 3; ) {
      const call = { process: processes, key, f: read, value: null }
      const value = perform(call)
      ops.push({ ...call, type: 'invoke' }, { ...call, type: 'ok', value })
      if (takes === undefined || value === null) emptyAnswers++
    }
  return { ops, lostValues }
}
