/** Plants bugs in raft-kv and its client, to show that each conformance test for systems can fail. */
import { describe, expect, it } from 'vitest'
import { runLaw, SYSTEM_LAWS } from '../../harness/conformance/system-laws.ts'
import type { SystemLaw, SystemRig } from '../../harness/conformance/system-session.ts'
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { SimCluster } from '../../harness/contracts/cluster.ts'
import { resolveSettings, type Settings } from '../../harness/contracts/options.ts'
import type { SimSystem } from '../../harness/contracts/sim-system.ts'
import type { Json } from '../../harness/core/json.ts'
import { startSimCluster } from '../../harness/simulator/runtime/cluster.ts'
import { raftKv } from '../../systems/raft-kv/system.ts'
import { asyncSimCluster } from '../support/async-sim-cluster.ts'

type Break = (cluster: SimCluster) => Partial<SimCluster>
type Change = (completion: Completion, request: ClientRequest, node: string) => Completion

/**
 * Breaks the client by changing each completion. `make` creates a new changing function for each test's cluster, so
 * that tests share no state such as a cache.
 */
const client =
  (make: () => Change): Break =>
  (cluster) => {
    const change = make()
    return {
      invoke: (node, request, deadlineMs, done) =>
        cluster.invoke(node, request, deadlineMs, (completion) => done(change(completion, request, node))),
    }
  }

const okOf = (f: string, change: (value: Json, request: ClientRequest) => Json) =>
  client(
    () => (completion, request) =>
      completion.type === 'ok' && request.f === f
        ? { ...completion, value: change(completion.value, request) }
        : completion,
  )

/** A broken client that answers every read with the first result that it saw for that node and key. */
const cached = client(() => {
  const cache = new Map<string, Completion>()
  return (completion, { f, key = '' }, node) => {
    if (f !== 'read' || completion.type !== 'ok') return completion
    const first = cache.get(`${node} ${key}`) ?? completion
    cache.set(`${node} ${key}`, first)
    return first
  }
})

const claimed: Break = client(
  () =>
    (completion, { f, value }) =>
      completion.type === 'ok' || f !== 'write' ? completion : { type: 'ok', value: [1_000_000, value] },
)

const writtenTwice: Break = (cluster) => ({
  invoke: (node, request, deadlineMs, done) => {
    cluster.invoke(node, request, deadlineMs, done)
    if (request.f === 'write') cluster.invoke(node, request, deadlineMs, () => undefined)
  },
})

const late: Break = (cluster) => ({
  invoke: (node, request, deadlineMs, done) =>
    cluster.invoke(node, request, deadlineMs, (completion) =>
      completion.type === 'ok'
        ? done(completion)
        : cluster.wakeAt(cluster.nowNs() + deadlineMs * 1e6 + 5_000_000, () => done(completion)),
    ),
})

/** A broken system that writes the new value even when it refuses a compare-and-set. */
const writesRefused: Break = (cluster) => ({
  invoke: (node, request, deadlineMs, done) =>
    cluster.invoke(node, request, deadlineMs, (completion) => {
      done(completion)
      const { value } = completion
      const refused = request.f === 'cas' && typeof value === 'object' && value !== null && 'seen' in value
      const to = Array.isArray(request.value) ? (request.value[1] as number) : 0
      if (refused) cluster.invoke(node, { ...request, f: 'write', value: to }, deadlineMs, () => undefined)
    }),
})

/** A broken system that always reports its first leader. */
const stubborn: Break = (cluster) => {
  const first = cluster.leader?.() ?? ''
  return { leader: () => first }
}

/** A broken system that finds its disk empty at every start. */
const volatile: SimSystem = {
  ...raftKv,
  step: (state, event, context) =>
    raftKv.step(state, event.type === 'start' ? { ...event, disk: new Map() } : event, context),
}

function rigOf({ breaks = () => ({}), settings = {}, system = raftKv }: Broken): SystemRig {
  const cluster = startSimCluster(system, { nodes: 3, settings: resolveSettings(system.options, settings), seed: 1 })
  return { ...asyncSimCluster({ ...cluster, ...breaks(cluster) }), deadlineMs: 5_000, graceMs: 0.001 }
}

type Broken = { readonly breaks?: Break; readonly settings?: Settings; readonly system?: SimSystem }

/**
 * Each row has the description of a bug, the way to plant it, and the conformance tests that must catch it, each given
 * by the start of its name.
 */
const BROKEN: readonly (readonly [string, Broken, readonly string[]])[] = [
  [
    'a register that was never written reads as a value',
    { breaks: okOf('read', (value) => (Array.isArray(value) && value[0] === 0 ? [1, 1] : value)) },
    ['a register that was never written'],
  ],
  [
    'a write that returns a wrong revision',
    { breaks: okOf('write', (_, { value }) => [7, value]) },
    ['a write is seen', 'revisions grow', 'the operations of one client', 'writes acknowledged before'],
  ],
  ['a read is answered from a cache', { breaks: cached }, ['revisions grow', 'the operations of one client']],
  ['a hidden retry', { breaks: writtenTwice }, ['revisions grow', 'a node cut off', 'writes acknowledged before']],
  ['a refused compare-and-set writes', { breaks: writesRefused }, ['an applied compare-and-set', 'of several']],
  [
    'every compare-and-set claims to be applied',
    { breaks: okOf('cas', () => ({ applied: true, revision: 99 })) },
    ['an applied compare-and-set', 'of several', 'the operations of one client'],
  ],
  ['a write that failed is called ok', { breaks: claimed }, ['the client of a killed node', 'a node cut off']],
  ['a completion after its deadline', { breaks: late }, ['the client of a killed node', 'operations under way']],
  [
    'an unknown outcome is called fail',
    {
      breaks: client(() => (completion) => (completion.type === 'info' ? { ...completion, type: 'fail' } : completion)),
    },
    ['operations under way'],
  ],
  [
    'a completion without its error',
    {
      breaks: client(() => ({ type, value }) => ({ type, value })),
    },
    ['the client of a killed node'],
  ],
  ['a read of the wrong shape', { breaks: okOf('read', () => 'x') }, ['a write is seen']],
  ['a leader that serves reads without a quorum', { settings: { bug: 'leader-local-read' } }, ['a node cut off']],
  // Only the test that kills all nodes reliably reveals a disk that keeps nothing. In the other tests, surviving nodes
  // still have the data.
  ['a disk that keeps nothing', { system: volatile }, ['an acknowledged write survives']],
  ['a reported leader that never changes', { breaks: stubborn }, ['its leader']],
  ['a reported leader that is not a node', { breaks: () => ({ leader: () => 'n9' }) }, ['its leader']],
]

async function isBroken(law: SystemLaw, broken: Broken): Promise<boolean> {
  return runLaw(law, rigOf(broken)).then(
    () => false,
    () => true,
  )
}

const lawNamed = (beginning: string): SystemLaw => {
  const [law, ...others] = SYSTEM_LAWS.filter(({ name }) => name.startsWith(beginning))
  if (law === undefined || others.length > 0) throw new Error(`'${beginning}' begins ${others.length} more laws`)
  return law
}

describe('the laws of systems catch', () => {
  it.each(BROKEN)('%s', async (_, broken, noticing) => {
    for (const name of noticing) expect(await isBroken(lawNamed(name), broken), name).toBe(true)
  })

  it('at least one planted bug each', () => {
    const noticing = BROKEN.flatMap(([, , names]) => names.map(lawNamed))
    expect(SYSTEM_LAWS.filter((law) => !noticing.includes(law)).map(({ name }) => name)).toEqual([])
  })
})
