/** Opens the client of one Kafka node, and passes each operation to the code that carries it out with the chosen library. */

import { randomUUID } from 'node:crypto'
import type { AsyncClient, ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { LiveCluster } from '../../harness/contracts/container-system.ts'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import { within } from '../../harness/contracts/within.ts'
import { invariant } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { PUT_ATOMICALLY, type TableTransaction } from '../../harness/core/tables.ts'
import { OBJECT_FUNCTIONS } from '../topology.ts'
import { ACCESS } from './access.ts'
import { openClient } from './client.ts'
import { FetchingConsumer, FollowingConsumer } from './consumers.ts'
import { errorOf } from './error-codes.ts'
import { javaLibrary } from './java.ts'
import { kafkajsFollow, kafkajsProducer } from './kafkajs.ts'
import type { ClientMaker } from './library.ts'
import { platformaticFollow, platformaticProducer } from './platformatic.ts'
import type { Library as LibraryName } from './sender.ts'
import { brokerAt, type SessionOptions } from './session.ts'
import { StepClient } from './step-client.ts'
import { ensureTopic } from './topics.ts'
import { invokeOnTopic } from './topology.ts'

/** The coordinator aborts a transaction after this long. A script needs more time, since it keeps one open on purpose. */
const TRANSACTION_MS = { workload: 10_000, script: 60_000 }

/** What the clients of one cluster share. */
type Shared = {
  /** The names of logs, groups and transactions begin with this prefix, so that a user's cluster keeps its own data apart. */
  readonly prefix: string
  /** The numbers of the transactional ids in use. A client's first transaction takes the lowest free one, and so fences a crashed client. */
  readonly taken: Set<number>
  /** The clients that scripts address by name. They are kept across operations, although each operation has a new process id. */
  readonly named: Map<string, StepClient>
  /** The topics that are known to exist on a user's cluster. */
  readonly created: Set<string>
}

/** The shared state of each cluster. Servers outside containers have no cluster object, so the run's settings serve as their key. */
const SHARED = new WeakMap<LiveCluster | Settings, Shared>()

export function openClients(target: string, settings: Settings, cluster?: LiveCluster): AsyncClient {
  const plain = openClient(target, sessionOptions(settings, cluster), setting(settings, 'client') as LibraryName)
  const users = ACCESS.at(target)?.cluster
  const { prefix, taken, named, created } = sharedOf(settings, cluster ?? users)
  const group = `${prefix}ordeal`
  let number: number | undefined
  let own: StepClient | undefined
  const stepClient = (name: string | undefined): StepClient => {
    const library = libraryOf(target, settings, cluster)
    if (name !== undefined) {
      const transactions = () => ({ id: `${group}-${name}`, timeoutMs: TRANSACTION_MS.script })
      named.set(name, named.get(name) ?? new StepClient(library, { group, transactions, isGated: true }))
      return named.get(name) as StepClient
    }
    own ??= new StepClient(library, {
      group,
      transactions() {
        number ??= take(taken)
        return { id: `${group}-${number}`, timeoutMs: TRANSACTION_MS.workload }
      },
    })
    return own
  }
  const putAtomically = async ({ key = '', value }: ClientRequest, deadlineMs: number): Promise<Completion> => {
    const { records, ending, isLast } = value as TableTransaction
    const steps = [...records.map((record) => ['send', key, record]), ...(ending ? [[ending]] : [])]
    const completion = await stepClient(undefined).invoke({ f: 'txn', value: steps }, deadlineMs)
    // An id stays in use unless its transaction has ended, so that the next producer can fence an open one.
    if (isLast && (completion.type === 'ok' || completion.error?.code === 'ABORTED')) {
      void own?.close()
      own = number = undefined
    }
    if (completion.type !== 'ok') return { ...completion, value }
    return { type: 'ok', value: (completion.value as readonly Json[][]).map(([, , stored]) => stored as Json) }
  }
  const create = async (log: string, deadlineMs: number): Promise<void> => {
    await ensureTopic(brokerAt(target).host, log, settings, deadlineMs)
    created.add(log)
  }
  return {
    async invoke(request, wholeMs) {
      if (OBJECT_FUNCTIONS.includes(request.f)) return invokeOnTopic(target, settings, request, wholeMs)
      // Create missing topics on a user's cluster, where automatic topic creation may be off or may use other settings than the run's.
      const missing =
        users === undefined ? [] : [...new Set(logsOf(request, prefix))].filter((log) => !created.has(log))
      const deadlineMs = missing.length === 0 ? wholeMs : await timeLeftAfter(missing, create, wholeMs)
      if (typeof deadlineMs !== 'number') return { type: 'fail', value: request.value, error: deadlineMs }
      if (request.f === PUT_ATOMICALLY) return putAtomically(request, deadlineMs)
      if (!hasSteps(request)) return plain.invoke(request, deadlineMs)
      const value = renamed(request.value, (word) => (WORDS.includes(word) ? word : prefix + word))
      const completion = await stepClient(request.key).invoke({ f: request.f, value }, deadlineMs)
      return { ...completion, value: renamed(completion.value, (word) => word.replace(prefix, '')) }
    },
    async close() {
      if (number !== undefined) taken.delete(number)
      number = undefined
      await Promise.all([plain.close(), own?.close()])
    },
  }
}

/** Creates the topics, and returns what is left of `wholeMs`, or else the error. */
async function timeLeftAfter(
  logs: readonly string[],
  create: (log: string, deadlineMs: number) => Promise<void>,
  wholeMs: number,
): Promise<number | ReturnType<typeof errorOf>> {
  const endMs = performance.now() + wholeMs
  try {
    const made = await within(wholeMs, Promise.all(logs.map((log) => create(log, wholeMs))), undefined)
    const leftMs = Math.floor(endMs - performance.now())
    if (made === undefined || leftMs <= 0) throw new Error(`the topic was not created within ${wholeMs} ms`)
    return leftMs
  } catch (error) {
    return errorOf(error, 'NO_LEADER')
  }
}

function hasSteps({ f, value }: ClientRequest): boolean {
  if (f === 'send' || f === 'poll') return Array.isArray(value)
  return ['txn', 'commit', 'subscribe', 'assign', 'assign-from-beginning', 'crash', 'advance'].includes(f)
}

/** The keywords in a request's value. Every other string in the value is the name of a topic. */
const WORDS = ['send', 'poll', 'commit', 'abort', 'abandon']

function renamed(value: Json, rename: (word: string) => string): Json {
  if (typeof value === 'string') return rename(value)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map((each) => renamed(each, rename))
  return Object.fromEntries(Object.entries(value).map(([log, each]) => [rename(log), each]))
}

/** Returns the topics that a request would create by using them. */
function logsOf(request: ClientRequest, prefix: string): readonly string[] {
  if (!hasSteps(request)) return request.f === 'create' ? [] : [request.key ?? []].flat()
  const words: string[] =
    JSON.stringify(request.value)
      .match(/"[^"]+"/g)
      ?.map((word) => word.slice(1, -1)) ?? []
  return words.filter((word) => !WORDS.includes(word)).map((word) => prefix + word)
}

function take(taken: Set<number>): number {
  let number = 0
  while (taken.has(number)) number++
  taken.add(number)
  return number
}

function sharedOf(settings: Settings, cluster: (LiveCluster & { readonly keyPrefix?: string }) | undefined): Shared {
  const known = SHARED.get(cluster ?? settings)
  if (known !== undefined) return known
  const shared: Shared = {
    prefix: cluster ? (cluster.keyPrefix ?? '') : `ordeal-${randomUUID()}-`,
    taken: new Set(),
    named: new Map(),
    created: new Set(),
  }
  cluster?.stopped.addEventListener('abort', () => {
    for (const client of shared.named.values()) void client.close()
  })
  SHARED.set(cluster ?? settings, shared)
  return shared
}

function libraryOf(target: string, settings: Settings, cluster: LiveCluster | undefined): ClientMaker {
  const options = {
    target,
    readCommitted: setting(settings, 'isolation') === 'committed',
    recordKey: setting(settings, 'record-key') === 'zero' ? '\0\0\0\0' : undefined,
  }
  const name = setting(settings, 'client')
  if (name === 'java') {
    invariant(cluster?.clientProgram !== undefined, 'the Java client is started with its cluster')
    return javaLibrary(cluster.clientProgram, options, setting(settings, 'group-protocol'), settings)
  }
  const [producer, follow] =
    name === 'kafkajs' ? [kafkajsProducer, kafkajsFollow] : [platformaticProducer, platformaticFollow]
  const follows = setting(settings, 'polls') === 'library'
  return {
    producer: (transactions) => producer(options, transactions),
    consumer: () => (follows ? new FollowingConsumer(follow(options)) : new FetchingConsumer(options)),
  }
}

function sessionOptions(settings: Settings, cluster: LiveCluster | undefined): SessionOptions {
  const acks = setting(settings, 'acks')
  return {
    acks: acks === 'all' ? -1 : Number(acks),
    idempotent: setting(settings, 'idempotent') === 'on',
    retries: setting(settings, 'retries') === 'on',
    readCommitted: setting(settings, 'isolation') === 'committed',
    program: cluster?.clientProgram,
    settings,
  }
}
