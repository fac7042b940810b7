/** A follower misses so many entries that it may need a snapshot. It is then made leader, since reads show only the leader's state. */
import { collectionOf } from '../../../checkers/raft/facts/read-facts.ts'
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { ANSWER_MS } from '../../../harness/contracts/outside-steps.ts'
import { ANY_CLIENT, NotReached } from '../../../harness/contracts/script.ts'
import type { Finished, Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { listed } from '../../../harness/core/listed.ts'
import type { FactName } from './facts.ts'
import { lead, likelyLeader, opening } from './leader.ts'
import { NEW } from './markers.ts'
import { type NodeNames, type Store, write } from './store.ts'

const ENTRIES = 300
const ABSENCE_MS = 2_000
const RESTARTS = 3
const PROBE_MS = 3_000

/** Writing a register twice changes nothing. So only a list shows an entry that was applied twice, and only a set a missed removal. */
type Collections = { readonly list: boolean; readonly set: boolean }

export function* afterSnapshot(store: Store): Step<void> {
  const guess = yield* likelyLeader(store)
  const has = yield* tryCollections(store)
  const { leader, followers, others } = yield* opening(store, guess)
  const [laggard, cutNs] = [others[0] as string, yield* steps.now()]
  let element = 1
  const entry = has.list ? () => ({ f: 'append', key: 'list', value: ++element }) : store.filler
  store.note('write', yield* store.put(leader, write(NEW)))
  if (has.set) {
    yield* store.put(leader, { f: 'remove', key: 'set', value: 1 })
    yield* store.put(leader, { f: 'add', key: 'set', value: 3 })
  }
  const missed = yield* store.fill([leader, ...followers], ENTRIES, ABSENCE_MS, entry)
  store.mark([leader, ...followers], 'holds')
  const changes = ['the write', ...(has.set ? ['a removal'] : []), `${missed} ${has.list ? 'appends' : 'other writes'}`]
  const untried = [...(has.list ? [] : ['append']), ...(has.set ? [] : ['remove'])]
  const limit =
    untried.length === 0 ? '' : ` The client did not ${listed(untried, 'or')} when asked, so that is not tested.`
  yield* store.say(`${laggard} misses ${listed(changes)}.${limit}`, ['write-acknowledged'])
  yield* store.link(store.members)
  // Keep writing, so that the snapshot is taken while entries are applied. Reconnecting may take as long as the cut lasted.
  yield* store.fill([leader, ...followers], ENTRIES, ((yield* steps.now()) - cutNs) / 1e6, entry)
  const roles = yield* lead(store, laggard, [leader])
  let isRestored = yield* readAll(store, [laggard, ...roles.followers], has)
  store.mark([laggard], isRestored ? 'holds' : undefined)
  yield* store.say(
    `${laggard} catches up while the writes go on, and is made the leader. ` +
      'It got a snapshot only if the store compacts its log that often, which ordeal cannot see.',
  )
  const willRestart = isRestored
  yield* store.link(store.members)
  // Each restart is one more chance to load a snapshot that raced with an append.
  for (let restarts = 0; isRestored && restarts < (has.list ? RESTARTS : 1); restarts++) {
    yield* store.fill(store.members, ENTRIES / RESTARTS, ABSENCE_MS / 2, entry)
    yield* store.stop('kill', store.members)
    yield* store.wake('start', store.members)
    isRestored = yield* readAll(store, store.members, has)
  }
  if (willRestart) yield* store.say('All nodes are killed after more writes, and restart from their own files.')
  const facts: readonly FactName[] = [
    'state-is-restored',
    ...(has.set ? (['removal-is-restored'] as const) : []),
    ...(has.list ? (['appends-apply-once'] as const) : []),
  ]
  yield* store.say('Each of these reads must show every committed change, and none twice.', facts)
}

/** Returns false if a read shows an obvious violation. The script must then end, since a later failing step would hide the violation. */
function* readAll(store: Store, among: NodeNames, has: Collections): Step<boolean> {
  const node = yield* store.commit(among)
  let isRight = true
  for (const [key, fact] of [
    ['list', 'appends-apply-once'],
    ['set', 'removal-is-restored'],
  ] as const) {
    if (!has[key]) continue
    const { operation, completion } = yield* call(store, node, { f: `read-${key}`, key, value: null }, ANSWER_MS)
    if (completion.type !== 'ok') throw new NotReached(`${node} did not answer a read of the ${key}`)
    store.note(fact, operation)
    const elements = collectionOf(completion.value)
    isRight &&=
      key === 'set' ? String(elements) === '3' : elements[0] === 1 && new Set(elements).size === elements.length
  }
  return (yield* store.get('state-is-restored', among)) === NEW && isRight
}

/** Tests whether the client supports lists and sets. It may treat an unknown operation as a write, so the result is read back. */
function* tryCollections(store: Store): Step<Collections> {
  const node = yield* store.commit(store.members)
  function* leavesOne(key: keyof Collections, changes: readonly (readonly [string, number])[]): Step<boolean> {
    if (changes.some(([f]) => store.abilities?.functions?.includes(f) === false)) return false
    for (const [f, value] of changes)
      if ((yield* call(store, node, { f, key, value }, PROBE_MS)).completion.type !== 'ok') return false
    const { completion } = yield* call(store, node, { f: `read-${key}`, key, value: null }, PROBE_MS)
    return completion.type === 'ok' && JSON.stringify(collectionOf(completion.value)) === '[1]'
  }
  return {
    list: yield* leavesOne('list', [['append', 1]]),
    set: yield* leavesOne('set', [
      ['add', 1],
      ['add', 2],
      ['remove', 2],
    ]),
  }
}

/** Sends `read-list` or `read-set` as a plain `read` unless the client declares it. The history keeps the specific name. */
function* call(store: Store, node: string, request: ClientRequest, deadlineMs: number): Step<Finished> {
  const isPlainRead = request.value === null && store.abilities?.functions?.includes(request.f) !== true
  return yield* steps.probe(isPlainRead ? 'read' : request.f, { node, request, deadlineMs, client: ANY_CLIENT })
}
