/**
 * Clients make, use, remove and remake objects. A name is in use only for a few requests, and then stays as it is, so that no later request
 * repairs a change that a node has missed.
 *
 * One node gets all changes of a name. Another node may not know of the last change yet, and would rightly acknowledge the next one without
 * doing anything.
 */
import type { GeneratorEvent } from '../../contracts/generator.ts'
import type { Workload, WorkloadContext } from '../../contracts/workload.ts'
import type { Random } from '../../core/random.ts'
import { MAKE_OBJECT, type ObjectKind, RELEASE_OBJECT, REMOVE_OBJECT, USE_OBJECT } from '../../core/topology.ts'
import { type Request, source } from '../../generator/source.ts'
import { keyName } from '../numbered-keys.ts'
import { finalObjects } from './final-objects.ts'
import { TOPOLOGY_SCHEMA } from './schema.ts'

const NAMES_PER_NODE = 3
/** Objects cost the servers memory, so only this many are left in existence on purpose. */
const KEPT_MAX = 60
/** Each of these happens once in so many draws. */
const ONE_IN = { use: 2, lastUse: 4, lastRemove: 2, release: 3 }
/** This object is never removed. Faults on the leader aim at its leader. */
const FIRST = keyName(0)

type Name = {
  readonly kind: ObjectKind
  /** The number of the node that gets its changes. */
  readonly home: number
  readonly exists: boolean
  /** A request is under way. After the `last`, the name is left alone. */
  readonly busy?: 'more' | 'last' | undefined
}

type State = {
  readonly inUse: ReadonlyMap<string, Name>
  readonly names: number
  readonly kept: number
  readonly content: number
}

export const topology: Workload = {
  name: 'topology',
  summary:
    "creates, deletes and recreates a broker's topics, queues, exchanges or bindings, and asks every node for them",
  schema: TOPOLOGY_SCHEMA,
  plainValues: false,
  pace: { workersPerNode: 2, rate: 15 },
  rewritesLogs: true,
  judgesEachNode: true,
  minWorkersPerNode: () => 1,
  generator: (context) =>
    source<State>({
      random: context.random,
      state: { inUse: new Map(), names: 0, kept: 0, content: 1 },
      draw: (state, random, worker) => draw(context, state, random, worker % (context.nodes ?? Infinity)),
      observe,
    }),
  finalGenerator: finalObjects,
  closing: {},
  checkers: ['topology', 'stats'],
}

type Drawn = { readonly request: Request; readonly state: State }

function draw(
  { objectKinds = [{ kind: 'queue' }] }: WorkloadContext,
  state: State,
  random: Random,
  node: number,
): Drawn {
  const happens = (oneIn: number): boolean => random.integer(1, oneIn) === 1
  const idle = [...state.inUse].filter(([, { busy }]) => busy === undefined)
  const own = idle.filter(([, { home }]) => home === node)
  const usable = idle.filter(([, { exists, kind, home }]) => exists && (home === node || !kind.isOwned))
  const isFirst = state.names === 0
  if (usable.length > 0 && happens(ONE_IN.use)) {
    const isLast = state.kept < KEPT_MAX && happens(ONE_IN.lastUse)
    const more = { content: state.content + 1, kept: state.kept + Number(isLast) }
    return begin(USE_OBJECT, random.pick(usable), isLast, { ...state, ...more }, { content: state.content })
  }
  if (own.length < NAMES_PER_NODE && (own.length === 0 || happens(NAMES_PER_NODE))) {
    const name = {
      kind: isFirst ? (objectKinds[0] as ObjectKind) : random.pick(objectKinds),
      home: node,
      exists: false,
    }
    return begin(MAKE_OBJECT, [keyName(state.names), name], isFirst, { ...state, names: state.names + 1 })
  }
  const [key, name] = random.pick(own)
  if (!name.exists) return begin(MAKE_OBJECT, [key, name], key === FIRST, state)
  if (name.kind.isOwned && happens(ONE_IN.release)) return begin(RELEASE_OBJECT, [key, name], true, state)
  return begin(REMOVE_OBJECT, [key, name], happens(ONE_IN.lastRemove), state)
}

function begin(f: string, [key, name]: readonly [string, Name], isLast: boolean, state: State, more = {}): Drawn {
  const inUse = new Map(state.inUse).set(key, { ...name, busy: isLast ? 'last' : 'more' })
  return { request: { f, key, value: { ...name.kind, ...more } }, state: { ...state, inUse } }
}

function observe(state: State, { type, f, key = '' }: GeneratorEvent): State {
  // The closing phase gets new names, because a request of its own would repair or excuse a change that the faults have lost.
  if (f === 'heal-all') return { ...state, inUse: new Map() }
  const name = state.inUse.get(key)
  if (type === 'invoke' || name?.busy === undefined) return state
  const isUnknown = type === 'info' && f !== USE_OBJECT
  // An owner that has lost its connection can do nothing more.
  const hasLostOwner = type !== 'ok' && name.exists && name.kind.isOwned === true
  const exists = type === 'ok' ? f !== REMOVE_OBJECT : name.exists
  const inUse = new Map(state.inUse).set(key, { ...name, exists, busy: undefined })
  if (isUnknown || hasLostOwner || (type === 'ok' && name.busy === 'last')) inUse.delete(key)
  return { ...state, inUse }
}
