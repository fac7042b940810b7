/**
 * Checks the client of a user before a run, because every verdict relies on its answers:
 *
 *     before the cluster starts   at an address where no server listens, no operation may be ok
 *     when the cluster answers    a read returns the value that was written, since no fault is in force yet
 *
 * It uses a key of this run only. It finds the worst mistakes, mostly within a second; `ordeal client-check` finds the others.
 */

import { type Answer, ask } from '../client-check/ask.ts'
import { LossyProxy } from '../client-check/lossy-proxy.ts'
import type { AsyncClient, ClientRequest } from '../contracts/client.ts'
import { isLocal, type System } from '../contracts/system.ts'
import { PluginError } from '../core/errors.ts'
import { type OpSchema, schemaProblem } from '../core/history/op-schema.ts'
import { type Statement, TRANSACTION } from '../core/isolation.ts'
import type { Json } from '../core/json.ts'
import { nodesWithClients } from '../core/roles.ts'
import type { Scenario } from '../core/scenario.ts'
import type { RunRuntime } from '../run/run-scenario.ts'

/** Functions that write a value, each with the one that returns it. */
const PAIRS: readonly (readonly [string, string])[] = [
  ['write', 'read'],
  ['add', 'read'],
  ['append', 'read'],
  ['enqueue', 'dequeue'],
  ['push', 'pop'],
]
/** Every workload allows it: counters add nothing else. */
const VALUE = 1
/** No workload reaches this key, and it fits a 32-bit column. */
const STATEMENT_KEY = 2 ** 31 - 1
/** A command also has to start within it. */
const DEADLINE_MS = 2_000
const HINT = 'See docs/guide/checking-a-client.md. `ordeal client-check` tests the client alone.'

export type NewClient = {
  readonly system: System
  readonly schema: OpSchema
  readonly settings: Scenario['settings']
  readonly roles?: Scenario['roles']
  /** A key that no other run uses. */
  readonly key: string
  /** Gets one line, which says whether the client can be trusted. */
  readonly onChecked: (line: string) => void
}

type Trial = { readonly write: ClientRequest; readonly read: ClientRequest }

/**
 * The same runtime, but its start checks the client, if it is a user's. The start then also rejects with PluginError
 * CLIENT_FALSE_OK, CLIENT_THREW or CLIENT_BREACH, and leaves no cluster behind.
 */
export function withClientChecked(runtime: RunRuntime, client: NewClient): RunRuntime {
  const { system, schema, settings, roles, key, onChecked } = client
  if (runtime.kind !== 'containers' || system.runtime !== 'containers') return runtime
  const trial = trialOf(schema, key)
  const isOfUser = system.ownImage !== undefined || (isLocal(system) && system.versions.length === 0)
  if (!isOfUser || trial === undefined) return runtime // ordeal's own clients are tested as such
  return {
    ...runtime,
    start: async (ports) => {
      const address = await closedAddress()
      const answers = await askWithoutServer(system.open({ name: 'none', address }, settings), trial, address)
      const cluster = await runtime.start(ports)
      try {
        const [first = ''] = nodesWithClients(cluster.nodes, roles)
        const doubt = await askCluster(cluster.open(first), trial, schema)
        onChecked(
          doubt === undefined
            ? `client     checked: ${answers + 2} answers are as documented (ordeal client-check finds more)`
            : `client     doubtful: ${doubt}, without any fault (ordeal client-check tests the client alone)`,
        )
      } catch (error) {
        await cluster.stop()
        throw error
      }
      return cluster
    },
  }
}

function trialOf(schema: OpSchema, key: string): Trial | undefined {
  const pair = PAIRS.find((functions) => functions.every((f) => Object.hasOwn(schema, f)))
  if (pair !== undefined) return { write: { f: pair[0], key, value: VALUE }, read: { f: pair[1], key, value: null } }
  const transaction = (f: string, value: Json) => ({ f: TRANSACTION, value: [[f, STATEMENT_KEY, value]] })
  const write = ['w', 'append', 'inc']
    .map((f) => transaction(f, VALUE))
    .find(({ f, value }) => schemaProblem(schema, f, 'invoke', value) === undefined)
  return write && { write, read: transaction('r', null) }
}

/** An address of this machine where no server listens. */
async function closedAddress(): Promise<string> {
  const closed = await LossyProxy.open('127.0.0.1:1') // it connects there only when somebody connects to it
  await closed.close()
  return closed.address
}

/** Resolves with the number of answers. The read comes first: a client that asks another server has written nothing there. */
async function askWithoutServer(client: AsyncClient, { read, write }: Trial, address: string): Promise<number> {
  let answers = 0
  try {
    for (const request of [read, write]) {
      const { said } = await answerOf(client, request)
      if (said === 'ok')
        throw new PluginError(
          'CLIENT_FALSE_OK',
          `the client answered ok to a ${request.f} at ${address}, where no server listens`,
          { hint: `Expected: fail or info. Does the client connect to the address in ORDEAL_TARGET? ${HINT}` },
        )
      if (said === 'fail' || said === 'info') answers += 1
    }
  } finally {
    await client.close()
  }
  return answers
}

/** What is doubtful. It may be the system's mistake, which the run will find, so the run continues. */
async function askCluster(client: AsyncClient, { write, read }: Trial, schema: OpSchema): Promise<string | undefined> {
  try {
    let seen: Json = null
    for (const { f, ...request } of [write, read]) {
      const { said, value = null, error = '' } = await answerOf(client, { f, ...request })
      if (said !== 'ok') return `a ${f} ended with ${said} ${error}`.trimEnd()
      const problem = schemaProblem(schema, f, 'ok', value)
      if (problem !== undefined)
        throw new PluginError('CLIENT_BREACH', `the client broke its contract: ${problem}`, { hint: HINT })
      seen = f === TRANSACTION ? ((value as readonly Statement[])[0]?.[2] ?? null) : value
    }
    if ([seen].flat().includes(VALUE)) return undefined // sets and lists return all their elements
    return `a ${read.f} returned ${JSON.stringify(seen)} after the ${write.f} of ${VALUE}`
  } finally {
    await client.close()
  }
}

async function answerOf(client: AsyncClient, request: ClientRequest): Promise<Answer> {
  const answer = await ask(client, request, DEADLINE_MS)
  if (answer.said !== 'threw') return answer
  throw new PluginError('CLIENT_THREW', `the client threw at a ${request.f}: ${answer.error}`, {
    hint: `Expected: an answer with the type ok, fail or info. ${HINT}`,
  })
}
