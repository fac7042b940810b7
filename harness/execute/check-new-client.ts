/**
 * Checks a user's client before a run, because every verdict relies on the client's answers:
 *
 * - Before the cluster starts, no operation may be ok at an address where no server listens.
 * - Once the cluster answers, a read should return the value that was written. Otherwise a warning is printed.
 *
 * The check uses a key that belongs to this run alone. It finds the worst mistakes, mostly within a second, and `ordeal
 * client-check` finds the others.
 */

import { basename } from 'node:path'
import { ask, type TimedAnswer } from '../client-check/ask.ts'
import { LossyProxy } from '../client-check/lossy-proxy.ts'
import type { AsyncClient, ClientRequest } from '../contracts/client.ts'
import { closeClient } from '../contracts/close-client.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ContainerSystem, RunChoices } from '../contracts/container-system.ts'
import type { Settings } from '../contracts/options.ts'
import { isLocal } from '../contracts/system.ts'
import { until } from '../contracts/until.ts'
import type { Workload } from '../contracts/workload.ts'
import { PluginError } from '../core/errors.ts'
import { EVENTUALLY } from '../core/eventually.ts'
import { TRANSACTION } from '../core/history/op.ts'
import { type OpSchema, schemaProblem, withAbsentValue } from '../core/history/op-schema.ts'
import type { Statement } from '../core/isolation.ts'
import type { Json } from '../core/json.ts'
import { nodesWithClients } from '../core/roles.ts'
import type { BegunRun } from '../run/run-scenario.ts'

/** Each pair has a function that writes a value, and the function that reads the value back. */
const PAIRS: readonly (readonly [string, string])[] = [
  ['write', 'read'],
  ['add', 'read'],
  ['append', 'read'],
  ['enqueue', 'dequeue'],
  ['push', 'pop'],
]
/** The value that the client check writes. Every workload allows it, even counters, which add only 1. */
const VALUE = 1
/** Transactions use this key because no workload reaches it, and it fits a 32-bit column. */
const STATEMENT_KEY = 2 ** 31 - 1
/**
 * The deadline of one request of the client check. For a client that is a command, it includes the start of the
 * process.
 */
const DEADLINE_MS = 2_000
/** All nodes refuse requests during an election, so a workload is given up only after this long. */
const THROUGH_ELECTION = { withinMs: 8_000, everyMs: 500 }
const HINT = 'See docs/reference/checking-a-client.md. `ordeal client-check` tests the client alone.'
const ONE_ADDRESS =
  'Does the client connect to the address in ORDEAL_TARGET? To call a second service, name it in --port SERVICE:PORT,... and use ORDEAL_TARGET_SERVICE.'

type Trial = { readonly write: ClientRequest; readonly read: ClientRequest }

/**
 * Makes the first half of the check, and returns the second, which gives `onMessage` one line with the result. Both reject with
 * PluginError CLIENT_FALSE_OK, CLIENT_THREW or CLIENT_BREACH. Built-in clients have tests of their own, and are not checked.
 */
export async function beginClientCheck(
  system: ContainerSystem,
  { scenario, workload: { schema, checkers }, store }: Pick<BegunRun, 'scenario' | 'workload' | 'store'>,
  onMessage?: (line: string) => void,
): Promise<{ finish(cluster: AsyncCluster): Promise<void> } | undefined> {
  const trial = trialOf(schema, `client-check-${basename(store.directory)}-${process.pid}`)
  if (!hasUsersClient(system) || trial === undefined) return undefined
  const answers = await askWithoutServer(system, scenario, trial)
  // If a test write became visible late, a client that ignores keys would show it to the workload.
  const requests = checkers.includes(EVENTUALLY) ? [trial.read] : [trial.write, trial.read]
  return {
    async finish(cluster) {
      const nodes = nodesWithClients(cluster.nodes, scenario.roles)
      const { doubt, aside = '' } = await askInTurn(cluster, nodes, requests, schema)
      onMessage?.(
        doubt === undefined
          ? `client     checked: ${answers + requests.length} answers are as documented${aside} (ordeal client-check finds more)`
          : `client     doubtful: without any fault, ${doubt} (ordeal client-check tests the client alone)`,
      )
    },
  }
}

export function hasUsersClient(system: ContainerSystem): boolean {
  return system.ownImage !== undefined || (isLocal(system) && system.versions.length === 0)
}

/**
 * Reads an absent key, writes it and reads it again, and resolves with the reason if the client cannot serve this workload. Each
 * `number` has keys of its own, since a key that one workload has made a list is no counter.
 */
export async function whyNotServed(
  cluster: Pick<AsyncCluster, 'open'>,
  nodes: readonly string[],
  { schema }: Workload,
  number: number,
): Promise<string | undefined> {
  const trial = trialOf(schema, `trial-of-workload-${number}`, STATEMENT_KEY - number)
  if (trial === undefined) return undefined
  try {
    await askInTurn(cluster, nodes, [trial.read], schema)
    let found: Finding = {}
    await until(THROUGH_ELECTION, async () => {
      found = await askInTurn(cluster, nodes, [trial.write, trial.read], schema)
      return !found.isRefused
    })
    return found.isRefused && found.doubt
  } catch (error) {
    if (error instanceof PluginError) return error.message
    throw error
  }
}

/**
 * Checks that a script's client reports no success when no server listens. A client that ignores its address would
 * make a node that is cut off seem to acknowledge writes. Rejects with PluginError CLIENT_FALSE_OK or CLIENT_THREW.
 */
export async function checkWithoutServer(
  system: ContainerSystem,
  settings: Settings,
  functions: readonly string[],
): Promise<void> {
  const trial = pairTrial(functions, `client-check-${process.pid}`)
  if (system.ownImage !== undefined && trial !== undefined) await askWithoutServer(system, { settings }, trial)
}

function pairTrial(functions: readonly string[], key: string): Trial | undefined {
  const pair = PAIRS.find((both) => both.every((f) => functions.includes(f)))
  return pair && { write: { f: pair[0], key, value: VALUE }, read: { f: pair[1], key, value: null } }
}

function trialOf(schema: OpSchema, key: string, statementKey = STATEMENT_KEY): Trial | undefined {
  const ofPair = pairTrial(Object.keys(schema), key)
  if (ofPair !== undefined) return ofPair
  const transaction = (f: string, value: Json) => ({ f: TRANSACTION, value: [[f, statementKey, value]] })
  const write = ['w', 'append', 'inc']
    .map((f) => transaction(f, VALUE))
    .find(({ f, value }) => schemaProblem(schema, f, 'invoke', value) === undefined)
  return write && { write, read: transaction('r', null) }
}

/** Returns an address on this machine where no server listens. */
async function closedAddress(): Promise<string> {
  // The proxy only reserves a free port. It never connects to its target.
  const closed = await LossyProxy.open('127.0.0.1:1')
  await closed.close()
  return closed.address
}

/**
 * Sends a read and a write to an address without a server, and throws if either is ok. Resolves with the number of fail
 * and info answers. The read goes first, so that a client that wrongly calls another server is caught before it writes
 * there.
 */
async function askWithoutServer(system: ContainerSystem, run: RunChoices, { read, write }: Trial): Promise<number> {
  const address = await closedAddress()
  const client = system.open({ name: 'none', address }, run.settings, undefined, undefined, run.workload)
  let answers = 0
  try {
    for (const request of [read, write]) {
      const { said } = await answerOf(client, request)
      if (said === 'ok')
        throw new PluginError(
          'CLIENT_FALSE_OK',
          `the client answered ok to a ${request.f} at ${address}, where no server listens`,
          { hint: `Expected: fail or info. ${ONE_ADDRESS} ${HINT}` },
        )
      if (said === 'fail' || said === 'info') answers += 1
    }
  } finally {
    await closeClient(client)
  }
  return answers
}

type Finding = { readonly doubt?: string; readonly isRefused?: true; readonly aside?: string }

/** Tries each node until one serves, since followers may refuse. Each node gets its own key, as a failed write may have happened. */
async function askInTurn(
  cluster: Pick<AsyncCluster, 'open'>,
  [first = '', ...others]: readonly string[],
  requests: readonly ClientRequest[],
  schema: OpSchema,
): Promise<Finding> {
  const found = await askCluster(cluster.open(first), requests, schema)
  for (const [i, node] of found.isRefused ? others.entries() : []) {
    const own = requests.map((request) =>
      request.key === undefined ? request : { ...request, key: `${request.key}-${i}` },
    )
    const next = await askCluster(cluster.open(node), own, schema)
    if (!next.isRefused) return { ...next, aside: ` with ${node}, but on ${first} ${found.doubt}` }
  }
  return found
}

/**
 * Sends a write and a read, or only a read. Returns a description of the problem if a request is not ok or the read misses the
 * value. That does not end the run, because the system may be at fault.
 */
async function askCluster(client: AsyncClient, requests: readonly ClientRequest[], schema: OpSchema): Promise<Finding> {
  try {
    let seen: Json = null
    for (const { f, ...request } of requests) {
      const { said, value = null, error = '' } = await answerOf(client, { f, ...request })
      if (said !== 'ok') return { doubt: `a ${f} ended with ${said} ${error}`.trimEnd(), isRefused: true }
      const problem = schemaProblem(schema, f, 'ok', withAbsentValue(schema, f, { type: said, value }).value)
      if (problem !== undefined)
        throw new PluginError('CLIENT_BREACH', `the client broke its contract: ${problem}`, { hint: HINT })
      seen = f === TRANSACTION ? ((value as readonly Statement[])[0]?.[2] ?? null) : value
    }
    const [write, read] = requests
    if (write === undefined || read === undefined) return {}
    // Accept the written value by itself or inside an array, as a read of a set or a list returns it.
    if ([seen].flat().includes(VALUE)) return {}
    return { doubt: missedText(write, read, seen) }
  } finally {
    await closeClient(client)
  }
}

function missedText(write: ClientRequest, read: ClientRequest, seen: Json): string {
  const [sent, got] = [JSON.stringify(write.value), JSON.stringify(seen)]
  if (write.f === TRANSACTION)
    return `a transaction read ${got} from the key that the transaction ${sent} had just written; the client must return each 'r' with the value that it read`
  const advice =
    write.f === 'add' && Array.isArray(seen) ? '; if an add may show only later, use --workload eventually' : ''
  return `a ${read.f} returned ${got} after the ${write.f} of ${sent}${advice}`
}

async function answerOf(client: AsyncClient, request: ClientRequest): Promise<TimedAnswer> {
  const answer = await ask(client, request, DEADLINE_MS)
  if (answer.said !== 'threw') return answer
  throw new PluginError('CLIENT_THREW', `the client threw at a ${request.f}: ${answer.error}`, {
    hint: `Expected: an answer with the type ok, fail or info. ${HINT}`,
  })
}
