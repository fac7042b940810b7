/**
 * Support for the tests of the etcd client. Each test gets a fake etcd, and whatever it opened is closed afterwards in
 * reverse order.
 */
import { afterEach, beforeEach } from 'vitest'
import { LossyProxy } from '../../../harness/client-check/lossy-proxy.ts'
import type { AsyncClient, ClientRequest, Completion } from '../../../harness/contracts/client.ts'
import { openClient, type ReadMode } from '../../../systems/etcd/client.ts'
import { FakeEtcd } from './fake-etcd.ts'

/** This deadline is too long to expire even on a slow machine. A test that waits for a deadline sets its own. */
export const DEADLINE_MS = 20_000

/** The fake etcd of the current test. */
export let etcd: FakeEtcd
let opened: (() => Promise<void> | void)[]

/** Call this at the top of a test file. Hooks at the top of this module would only apply to the first file that imports it. */
export function useFakeEtcd(): void {
  beforeEach(async () => {
    etcd = await FakeEtcd.start()
    opened = [() => etcd.stop()]
  })
  afterEach(async () => {
    for (const close of opened.reverse()) await close()
  })
}

/** Registers a function that is called when the current test ends. */
export function closeLater(close: () => Promise<void> | void): void {
  opened.push(close)
}

export function client(target: string = etcd.target, reads: ReadMode = 'linearizable'): AsyncClient {
  const made = openClient(target, reads)
  closeLater(() => made.close())
  return made
}

export async function lossyProxy(): Promise<LossyProxy> {
  const proxy = await LossyProxy.open(etcd.target)
  closeLater(() => proxy.close())
  return proxy
}

/** Sends the requests in sequence through one client, and returns their completions. */
export async function all(requests: readonly ClientRequest[]): Promise<readonly Completion[]> {
  const worker = client()
  const completions: Completion[] = []
  for (const request of requests) completions.push(await worker.invoke(request, DEADLINE_MS))
  return completions
}
