/** The store under test, as a black-box scenario sees it. It remembers what the script did to the nodes, for the pictures of the report. */
import type { ClientRequest, Completion } from '../../../harness/contracts/client.ts'
import { ANSWER_MS } from '../../../harness/contracts/outside-steps.ts'
import { ANY_CLIENT, type ClusterAbilities, NotReached, type ScriptContext } from '../../../harness/contracts/script.ts'
import type { Served, Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { visibleCommit } from '../../../harness/contracts/visible-commit.ts'
import type { Json } from '../../../harness/core/json.ts'
import type { Scene } from '../../../harness/core/script-notes.ts'
import type { Holding, NodeBadge } from '../../../harness/core/sequence.ts'
import type { FactName } from './facts.ts'

/** How long to wait for the cluster. It allows for several split votes with an election timeout of 10 s. */
export const STEP_TIMEOUT_MS = 90_000
/** A client program handles one request at a time, so each concurrent request needs a process of its own. */
const AT_ONCE = 10
const FILL_EVERY_MS = 2
/** An outage fails many writes in a row. If failures and successes alternate this often, the writers are in each other's way. */
const COLLISIONS_MAX = 3
const ACTIONS = {
  kill: steps.kill,
  powerOff: steps.powerOff,
  pause: steps.pause,
  start: steps.start,
  resume: steps.resume,
}

export type NodeNames = readonly string[]

export function read(key: string = steps.SCRIPT_KEY): ClientRequest {
  return { f: 'read', key, value: null }
}

export function write(value: number, key: string = steps.SCRIPT_KEY): ClientRequest {
  return { f: 'write', key, value }
}

export function* msSince(timeNs: number): Step<number> {
  return ((yield* steps.now()) - timeNs) / 1e6
}

export class Store {
  readonly members: NodeNames
  readonly bystanders: NodeNames
  readonly abilities: ClusterAbilities | undefined
  readonly tell: ScriptContext['tell']
  /** The leader, for as long as the script can be sure of it. */
  leader: string | undefined
  links: readonly NodeNames[]
  /** Counts the writes that were sent to find the leader, so that each has a new value. */
  probes = 0
  readonly #stopped = new Map<string, NodeBadge>()
  readonly #write: Record<string, Holding> = {}
  /** The names of the client operations whose results the next step of the report will show. */
  readonly #noted: string[] = []
  #count = 0
  #writers = AT_ONCE
  /** Returns a write that only makes the log longer. */
  readonly filler = (): ClientRequest => write(++this.#count, `filler-${this.#count}`)

  constructor({ nodes, cluster, tell }: ScriptContext) {
    this.members = cluster?.members ?? nodes
    this.bystanders = nodes.filter((node) => !this.members.includes(node))
    this.abilities = cluster
    this.tell = tell
    this.links = [this.members]
  }

  get majority(): number {
    return Math.floor(this.members.length / 2) + 1
  }

  without(...nodes: NodeNames): NodeNames {
    return this.members.filter((member) => !nodes.includes(member))
  }

  /** Adds a step to the report's sequence of events, with the client operations recorded since the previous step. */
  *say(sentence: string, facts: readonly FactName[] = [], more: Partial<Scene> = {}, endedNs?: number): Step<void> {
    const leads = this.leader === undefined ? [] : [[this.leader, 'leads'] as const]
    this.tell.moment(`step-${++this.#count}`, endedNs ?? (yield* steps.now()), sentence, {
      nodes: this.members,
      states: Object.fromEntries([...leads, ...this.#stopped]),
      links: this.links,
      write: { ...this.#write },
      operations: this.#noted.splice(0),
      facts,
      ...more,
    })
    // The nodes' files were searched for the write only at this step, so later steps show the result as inferred, not observed.
    for (const [node, state] of Object.entries(this.#write))
      if (state === 'found' || state === 'not found') this.#write[node] = state === 'found' ? 'holds' : 'lacks'
  }

  /** Records an operation under a name: 'write' for the write under test, or else the name of the check that judges it. */
  note(name: FactName | 'write', operation: number, isShown = true): void {
    const unique = name === 'write' ? name : `${name}#${++this.#count}`
    this.tell.operation(unique, operation)
    if (isShown) this.show(unique)
  }

  /** Makes the next step of the report show the result of the client operation that was recorded under `name`. */
  show(name: string): void {
    this.#noted.push(name)
  }

  mark(nodes: NodeNames, state: Holding | undefined): void {
    for (const node of nodes)
      if (state === undefined) delete this.#write[node]
      else this.#write[node] = state
  }

  /** Partitions the nodes into these groups. Call it before a kill, as a partition cannot be verified on a dead compose service. */
  *link(...groups: readonly NodeNames[]): Step<void> {
    yield* steps.cut(steps.onlyLinks(this.members, groups))
    this.links = groups
    this.leader = undefined
  }

  /** Delays the packets that reach the nodes, if this host can. The delay only widens a race, so no check depends on it. */
  *delay(nodes: NodeNames, ms: number): Step<void> {
    if (this.abilities?.canDelay !== true) return
    const links = Object.fromEntries(nodes.map((node) => [node, this.without(node)]))
    yield { do: 'delay', links, ms, mayEndEarly: true }
  }

  *stop(how: 'kill' | 'powerOff' | 'pause', nodes: NodeNames): Step<void> {
    yield* ACTIONS[how](...nodes)
    for (const node of nodes) this.#stopped.set(node, how === 'pause' ? 'paused' : 'crashed')
    this.leader = undefined
  }

  *wake(how: 'start' | 'resume', nodes: NodeNames): Step<void> {
    yield* ACTIONS[how](...nodes)
    for (const node of nodes) this.#stopped.delete(node)
  }

  /** Returns a node that has just acknowledged a write or, if reads are weak, whose reads show it. */
  *commit(among: NodeNames): Step<string> {
    if (this.abilities?.hasWeakReads) return yield* visibleCommit(among, STEP_TIMEOUT_MS)
    return (yield* steps.commit(among, STEP_TIMEOUT_MS)).node
  }

  /** Sends the request only once, since a second copy could take effect at any later time. Throws NotReached unless it succeeds. */
  *put(node: string, request: ClientRequest): Step<number> {
    const operation = yield* steps.begin(node, request, ANSWER_MS, ANY_CLIENT)
    const { type, error } = yield* steps.finish(operation)
    if (type !== 'ok') throw new NotReached(`${node} did not acknowledge a ${request.f}: ${error?.message ?? type}`)
    return operation
  }

  /** Reads a register, records the read as evidence for the named check, and returns the value. */
  *get(fact: FactName, among: NodeNames, key?: string): Step<Json> {
    const readers = this.abilities?.hasWeakReads ? [...new Set([yield* this.commit(among), ...among])] : among
    const { operation, completion }: Served = yield* steps.firstToServe(readers, read(key), STEP_TIMEOUT_MS)
    this.note(fact, operation)
    return steps.plainValue(completion.value)
  }

  /** Sends several requests at once, and returns their outcomes. */
  *burst(node: string, request: () => ClientRequest, deadlineMs: number = ANSWER_MS): Step<readonly Completion[]> {
    const begun: number[] = []
    for (let i = 0; i < AT_ONCE; i++) begun.push(yield* steps.begin(node, request(), deadlineMs, ANY_CLIENT))
    const outcomes: Completion[] = []
    for (const operation of begun) outcomes.push(yield* steps.finish(operation))
    return outcomes
  }

  /**
   * Commits at least `entries` writes, and returns their number. They take at least `ms`, so that a periodic snapshot overlaps
   * some. A store that refuses concurrent writes gets them one at a time.
   */
  *fill(among: NodeNames, entries: number, ms = 0, request: () => ClientRequest = this.filler): Step<number> {
    let [node, done, failuresInARow, collisions, tookMs] = [yield* this.commit(among), 0, 0, 0, 0]
    let lastError = ''
    const [beganNs, open] = [yield* steps.now(), [] as number[]]
    const wantsMore = () => done + open.length < entries || tookMs < ms
    while (wantsMore() || open.length > 0) {
      if (tookMs > ms + STEP_TIMEOUT_MS)
        throw new NotReached(`only ${done} of ${entries} writes succeeded${lastError}`, { triesMax: 2 })
      if (wantsMore() && open.length < this.#writers) {
        open.push(yield* steps.begin(node, request(), ANSWER_MS, ANY_CLIENT))
        yield* steps.sleep(FILL_EVERY_MS)
        tookMs = yield* msSince(beganNs)
        continue
      }
      const { type, error } = yield* steps.finish(open.shift() ?? 0)
      if (type === 'ok') {
        if (failuresInARow > 0 && ++collisions === COLLISIONS_MAX) this.#writers = 1
        done += 1
        failuresInARow = 0
      } else {
        lastError = `, and the last error was “${error?.message || type}”`
        if (++failuresInARow % AT_ONCE === 0) node = yield* this.commit(among)
      }
    }
    return done
  }
}
