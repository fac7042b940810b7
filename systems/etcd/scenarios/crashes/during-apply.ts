/**
 * etcd-io/etcd#13766: a member marks a log entry as applied (it raises the consistent index) before it applies the
 * entry. A periodic database commit in between stores the index without the write, and after a crash the member skips
 * the entry. The script sends slow transactions, so that nearly every commit falls into that window.
 */
import { named, operationOf } from '../../../../checkers/raft/facts/client-facts.ts'
import { fact, proved, type Ruling, refuted, unknown, witnessed } from '../../../../checkers/raft/facts/sentences.ts'
import type { Completion } from '../../../../harness/contracts/client.ts'
import {
  type DirectedScenario,
  type NoteRecorder,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../../harness/contracts/script.ts'
import { begin, finish, now, ready, type Step, succeed } from '../../../../harness/contracts/script-steps.ts'
import type { History } from '../../../../harness/core/history/history.ts'
import type { ScriptNotes } from '../../../../harness/core/script-notes.ts'
import { CHANGE } from '../../../../harness/core/watch.ts'
import { ETCD_FUNCTIONS, revisionIn } from '../../../../harness/workloads/etcd-functions.ts'
import { WATCH_SCHEMA } from '../../../../harness/workloads/watch/schema.ts'
import { DEADLINE_MS, GUARANTEES, restart } from './crash.ts'

export const crashDuringApply: DirectedScenario = {
  name: 'crash-during-apply',
  summary: `an acknowledged write survives the crash of a busy member (${GUARANTEES}, "Durability")`,
  upstream: 'etcd-io/etcd#13766',
  systems: ['etcd'],
  forms: [
    { name: 'one-member', nodes: 1, by: 'clients', summary: 'the member is killed while it applies slow transactions' },
  ],
  functions: ['read', 'write', CHANGE, 'slow-write'],
  schema: { ...ETCD_FUNCTIONS, [CHANGE]: WATCH_SCHEMA[CHANGE] },
  script,
  facts: (notes, { history }) => [
    fact('reached', 'killed-while-busy', killedWhileBusy(notes, history)),
    fact('held', 'acknowledged-writes-survive', writesSurvive(notes, history)),
  ],
}

/**
 * The target duration of a slow write. It is long enough to overlap one of etcd's database commits, which come every
 * 100 ms.
 */
const SLOW_NS = 400e6
const CHANGES_MIN = 16
const CHANGES_MAX = 256
const WRITES = 5
/**
 * The script crashes the member up to this many times, because the skipped write may be one that was not acknowledged
 * yet.
 */
const CRASHES_MAX = 4
/**
 * The number of concurrent writes that must complete before the member is killed. The remaining ones keep it busy until
 * then.
 */
const AWAITED = 2
/** etcd's default of --max-txn-ops. */
const WRITES_PER_CHANGE = 128

function* script({ nodes: [node = ''], tell }: ScriptContext): Script {
  yield* ready([node], DEADLINE_MS)
  const keys = yield* fillUntilSlow(node)
  tell.moment(
    'busy',
    yield* now(),
    `Before each kill, clients send ${WRITES} slow transactions. Each compares ${keys} keys and writes one.`,
  )
  for (let crash = 0; crash < CRASHES_MAX; crash++) {
    const names = Array.from({ length: WRITES }, (_, at) => `slow-${crash * WRITES + at + 1}`)
    if (yield* losesWrite(node, names, tell)) break
  }
}

/**
 * Crashes the member during slow writes, and returns true if an acknowledged write is missing after the restart. The
 * result only stops further crashes. The verdict is computed later from the history.
 */
function* losesWrite(node: string, keys: readonly string[], tell: NoteRecorder): Step<boolean> {
  const open: number[] = []
  const ends: Completion[] = []
  for (const [at, key] of keys.entries()) {
    const operation = yield* begin(node, { f: 'slow-write', key, value: 1 }, DEADLINE_MS)
    tell.operation(key, operation)
    open.push(operation)
    if (at > 0 && at <= AWAITED) ends.push(yield* finish(open.shift() as number))
  }
  yield* restart(node, tell, 'after it has acknowledged some of them')
  for (const operation of open) ends.push(yield* finish(operation))
  let isLost = false
  for (const [at, key] of keys.entries()) {
    const { operation, completion } = yield* succeed(node, { f: 'read', key, value: null }, DEADLINE_MS)
    tell.operation(`read-${key}`, operation)
    isLost ||= ends[at]?.type === 'ok' && revisionIn(completion.value) === 0
  }
  tell.moment('restarted', yield* now(), `${node} restarts, and clients read the keys.`)
  return isLost
}

/**
 * Doubles the number of keys that a slow write compares, until the write is slow on this machine. Returns that number.
 */
function* fillUntilSlow(node: string): Step<number> {
  let keys = 0
  for (let changes = CHANGES_MIN; changes <= CHANGES_MAX; changes *= 2) {
    while (keys < changes * WRITES_PER_CHANGE) {
      const writes = Array.from({ length: WRITES_PER_CHANGE }, () => [`${++keys}`, keys])
      yield* succeed(node, { f: CHANGE, value: { writes } }, DEADLINE_MS)
    }
    const beganNs = yield* now()
    yield* succeed(node, { f: 'slow-write', key: 'probe', value: keys }, DEADLINE_MS)
    if ((yield* now()) - beganNs >= SLOW_NS) return keys
  }
  throw new NotReached(`a write that compares ${keys} keys is still too fast`)
}

function killedWhileBusy(notes: ScriptNotes, history: History): Ruling {
  const ends = named(notes, 'slow-').flatMap((name) => operationOf(notes, history, name)?.completion ?? [])
  const [acknowledged, open] = ['ok', 'info'].map((wanted) => ends.filter(({ type }) => type === wanted).length)
  const sentence = `slow writes at the kills: ${acknowledged} acknowledged, ${open} open`
  const proofs = ends.map(({ index, key, type }) => ({ op: index, shows: `${key}: ${type}` }))
  return acknowledged === 0 || open === 0 ? refuted(sentence, proofs) : proved(sentence, proofs)
}

function writesSurvive(notes: ScriptNotes, history: History): Ruling {
  for (const name of named(notes, 'slow-')) {
    const write = operationOf(notes, history, name)?.completion
    if (write?.type !== 'ok') continue
    const read = operationOf(notes, history, `read-${name}`)?.completion
    if (read?.type !== 'ok') return unknown(`${name} was not read after the restart`)
    const [written, found] = [revisionIn(write.value), revisionIn(read.value)]
    if (found === written) continue
    return witnessed(
      `the write of ${name} was acknowledged at revision ${written}; after the restart the key ${found === 0 ? 'does not exist' : `has revision ${found}`}`,
      [write, read].map(({ index, value }) => ({ op: index, shows: JSON.stringify(value) })),
    )
  }
  return proved('each acknowledged write has the same revision after the restart')
}
