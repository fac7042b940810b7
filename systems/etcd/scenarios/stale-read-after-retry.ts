/**
 * etcd-io/etcd#20418: a follower repeats a ReadIndex request under the same id. If the copy reaches a deposed leader, a
 * delayed heartbeat reply to the original counts as a quorum for it. The leader then also answers every read that is
 * queued before the copy, with stale data. See docs/findings/etcd-20418.md.
 */
import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import { NEW, opening, READ, write } from '../../../harness/contracts/script-opening.ts'
import {
  begin,
  finish,
  message,
  now,
  pause,
  resume,
  rules,
  type Step,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import { afterRetryFacts } from './stale-reads-facts.ts'

export const staleReadAfterRetry: DirectedScenario = {
  name: 'stale-read-after-retry',
  summary:
    'a linearizable read sees every write that was acknowledged before it, also at a deposed leader (etcd, API guarantees)',
  upstream: 'etcd-io/etcd#20418',
  systems: ['etcd'],
  forms: [
    {
      name: 'paused-leader',
      nodes: 3,
      by: 'messages',
      summary: 'the leader is paused; a repeated ReadIndex request and old heartbeat replies reach it afterwards',
    },
  ],
  functions: ['read', 'write'],
  script,
  facts: afterRetryFacts,
}

const HOLD = { do: 'hold' } as const
const PASS = { do: 'pass' } as const
const DROP = { do: 'drop' } as const
const STEP_MS = 3_000

type Roles = { readonly L: string; readonly F: string; readonly G: string }

function* script(context: ScriptContext): Script {
  const { tell } = context
  const { leader: L, others, term, index } = yield* opening(context)
  const [F = '', G = ''] = others
  tell.role('F', F)
  tell.role('G', G)
  tell.number('i', index - 1) // Note the log index of the old value, which a stale read returns.
  yield* delayRetry(context, { L, F, G })

  tell.moment('paused L', yield* pause(L), `${L} is paused.`)
  const silent = { from: [L], action: DROP }
  const stalled = { to: [L], action: HOLD }
  yield* rules(silent, stalled)
  const W = (yield* message({ type: 'append', from: others, termAtLeast: term + 1 }, 20_000)).message.from
  tell.role('W', W)
  tell.operation('write', (yield* succeed(W, write(NEW), 8_000)).operation)
  tell.moment('write acknowledged', yield* now(), `${W} is elected and acknowledges a write of the value ${NEW}.`)

  const sinceNs = yield* resume(L)
  const read = yield* begin(L, READ, STEP_MS)
  tell.operation('read', read)
  tell.moment(
    'resumed L',
    sinceNs,
    `${L} resumes, still as leader of term ${term}. A client sends it a linearizable read.`,
  )
  // Learn the id of the leader's last queued ReadIndex request from one of its heartbeats, which carry that id.
  const heartbeat = { type: 'heartbeat', from: [L], fates: ['dropped'], sinceNs } as const
  const { readId = '' } = (yield* message({ ...heartbeat, readIdNotIn: [] }, STEP_MS)).message

  const retryNs = yield* rules(silent, { from: [F], to: [L], types: ['read-index'], action: PASS }, stalled)
  tell.moment('retry arrives', retryNs, `The repeated request of ${F} arrives. ${L} queues it behind that read.`)
  yield* message({ ...heartbeat, readIdNotIn: [readId] }, STEP_MS)
  const repliesNs = yield* rules(silent, { from: [G], to: [L], types: ['heartbeat-reply'], action: PASS }, stalled)
  tell.moment('old replies arrive', repliesNs, `The replies of ${G} from step 1 arrive. They are older than the write.`)
  yield* finish(read)
}

/**
 * Makes follower F repeat a ReadIndex request. When this step ends, F's read has been answered, but the repeated
 * request and follower G's replies are still held on their way to leader L.
 */
function* delayRetry({ tell }: ScriptContext, { L, F, G }: Roles): Step<void> {
  const fromF = { from: [F], to: [L], action: HOLD }
  const fromG = { ...fromF, from: [G] }
  const sinceNs = yield* rules(fromG, { ...fromF, types: ['heartbeat-reply'] })
  const first = yield* begin(F, READ, 10_000)
  tell.operation('first read', first)
  tell.moment(
    'F asks',
    sinceNs,
    `${F} asks the leader ${L} for a read index. The heartbeat replies that confirm it are delayed.`,
  )
  const request = { type: 'read-index', from: [F], sinceNs } as const
  yield* message(request, STEP_MS)
  yield* rules(fromG, fromF)
  yield* message({ ...request, fates: ['held'] }, STEP_MS)
  // Release follower F's held heartbeat replies, but keep holding its repeated request and all its later messages.
  const retriedNs = yield* rules(fromG, { ...fromF, types: ['read-index'] }, { ...fromF, fromNow: true })
  if ((yield* finish(first)).type !== 'ok') throw new NotReached(`the first read at ${F} was not answered`)
  tell.moment(
    'F retries',
    retriedNs,
    `${F} repeats the request, and the copy is delayed. Its replies arrive, and ${L} answers the original.`,
  )
}
