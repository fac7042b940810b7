/**
 * This is the entry point 'ordeal/client-check'. It lets a test do what `ordeal client-check` does: run a user's client
 * against a correct server while messages are dropped and delayed.
 */

import { checkedClientOf, checkedSystems } from '../systems/checked-clients.ts'
import { addressed } from './client-check/addressed.ts'
import { requireServer } from './client-check/reachable.ts'
import { checkHonesty, type HonestyOptions, type HonestyReport } from './client-check/suite.ts'
import { honestyOf, honestyText } from './client-check/text.ts'
import type { CheckedFunction, ServerView } from './contracts/checked-client.ts'
import type { AsyncClient } from './contracts/client.ts'
import { resolveSettings } from './contracts/options.ts'
import { requireVersion } from './contracts/require-version.ts'
import { UsageError } from './core/errors.ts'
import { refuseUnknown, unknownName } from './core/nearest.ts'
import { prepareCluster } from './execute/prepare-cluster.ts'
import { inLines } from './runtime/start.ts'

export type { Finding } from './client-check/judge.ts'
export type { Observation } from './client-check/observation.ts'
export type { HonestyReport } from './client-check/suite.ts'
export { honestyOf, honestyText, isHonest } from './client-check/text.ts'
export type { AsyncClient, ClientRequest, Completion } from './contracts/client.ts'

/** The types of register operation that the client check can test. */
const FUNCTIONS: readonly CheckedFunction[] = [
  { f: 'read', effect: 'none' },
  { f: 'write', effect: 'counted' },
  { f: 'cas', effect: 'counted' },
]

export type ClientCheckOptions = Omit<HonestyOptions, 'onTrial'> & {
  /**
   * This function opens a new client of the server at `target` (host:port). The client must use keys exactly as given.
   */
  readonly open: (target: string) => AsyncClient | Promise<AsyncClient>
  /** The name of a built-in system. The check starts one node of it, whose data shows which writes were applied. */
  readonly system?: string
  readonly version?: string
  /** A container image to use instead of the one that ordeal builds. */
  readonly image?: string
  /** The host:port of the user's own server, to use instead of `system`. The check can then only count requests. */
  readonly target?: string
  /** The types of operation to test, chosen from read, write and cas. The default is read and write. */
  readonly functions?: readonly string[]
  /**
   * This callback receives progress texts, such as 'write, reply-lost' when a write is about to be tested with a lost
   * reply.
   */
  readonly onProgress?: (text: string) => void
}

const OPTIONS: { readonly [name in keyof ClientCheckOptions]-?: 1 } = {
  open: 1,
  system: 1,
  version: 1,
  image: 1,
  target: 1,
  functions: 1,
  onProgress: 1,
  firstOkMs: 1,
  deadlineMs: 1,
  slackMs: 1,
  signal: 1,
}

/**
 * Tests each type of operation under each kind of network failure, which takes half a minute for read and write. Throws
 * UsageError if the options are wrong or the client cannot be judged (CLIENT_DOES_NOT_WORK, OTHER_KEY). Throws
 * EnvironmentError NO_ENGINE, IMAGE_MISSING or NO_SERVER.
 */
export async function checkClient(options: ClientCheckOptions): Promise<HonestyReport> {
  refuseUnknown('checkClient()', options, OPTIONS)
  const functions = (options.functions ?? ['read', 'write']).map(functionNamed)
  const server = await serverOf(options)
  const { view, lost } = server
  const signal = AbortSignal.any([options.signal ?? [], lost ?? []].flat())
  // If the route to the server is lost, the client's errors say nothing about the client.
  try {
    return await checkHonesty(
      { server: server.address, functions, open: options.open, ...(view !== undefined && { view }) },
      { ...options, signal, onTrial: (f, mode) => options.onProgress?.(`${f}, ${mode}`) },
    ).finally(() => lost?.throwIfAborted())
  } finally {
    await server.stop()
  }
}

/**
 * Calls `checkClient` for a test. Throws an Error with the whole report if the client reported a wrong outcome, or if
 * the check was inconclusive.
 */
export async function expectHonest(options: ClientCheckOptions): Promise<void> {
  const report = await checkClient(options)
  const verdict = honestyOf(report)
  if (verdict === 'honest') return
  const headline = verdict === 'unknown' ? 'whether the client is honest could not be seen' : 'the client is not honest'
  throw new Error(`${headline}\n${honestyText(report)}`)
}

function functionNamed(name: string): CheckedFunction {
  const found = FUNCTIONS.find(({ f }) => f === name)
  if (found !== undefined) return found
  const valid = FUNCTIONS.map(({ f }) => f)
  throw unknownName('UNKNOWN_FUNCTION', 'function', name, valid)
}

type Server = {
  readonly address: string
  readonly view?: ServerView
  readonly lost?: AbortSignal | undefined
  stop(): Promise<void>
}

async function serverOf(options: ClientCheckOptions): Promise<Server> {
  if ((options.system === undefined) === (options.target === undefined))
    throw new UsageError('WHICH_SERVER', 'either a system or the address of a server must be named', {
      hint: '--system etcd starts a server; --target 127.0.0.1:6379 uses one',
    })
  if (options.target === undefined) return startServer(options.system ?? '', options)
  await requireServer(options.target)
  return { address: options.target, stop: async () => {} }
}

/** Throws unless the system has read, write and cas. The client check cannot see the effect of a `write` on a broker or SQL system. */
function requireRegisters(name: string): void {
  const systems = checkedSystems()
  const valid = systems
    .filter((each) => FUNCTIONS.every(({ f }) => each.functions.includes(f)))
    .map((each) => each.name)
  if (valid.includes(name)) return
  if (!systems.some((each) => each.name === name))
    throw unknownName('UNKNOWN_SYSTEM', 'system in containers:', name, valid)
  throw new UsageError('NOT_ON_SYSTEM', `the client check tests read, write and cas, which ${name} does not have`, {
    hint: `Name one of ${valid.join(', ')}, or give your own server with --target.`,
  })
}

async function startServer(name: string, { version, image, signal, onProgress }: ClientCheckOptions): Promise<Server> {
  requireRegisters(name)
  const { system, plainView } = await checkedClientOf(name)
  const one = addressed(system)
  if (version !== undefined && image === undefined) requireVersion(system, version)
  const wanted = {
    nodes: 1,
    settings: resolveSettings(system.options, {}),
    ...(version !== undefined && { version }),
    ...(image !== undefined && { image }),
  }
  const report = onProgress ?? (() => {})
  const prepared = await prepareCluster(one.system, wanted, {}, { ...inLines(report, signal), onStep: report })
  const cluster = await prepared.start(`client-check-${name}`)
  const view = plainView(one.address())
  return {
    address: one.address(),
    view,
    lost: cluster.lost,
    stop: async () => {
      view.close()
      await cluster.stop()
    },
  }
}
