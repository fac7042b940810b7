/**
 * Tells a client program that it is opened for the final reads, which must not trust old connections. The program may be started deep
 * inside a user's definition, so it learns this through the asynchronous context.
 */
import { AsyncLocalStorage } from 'node:async_hooks'

/** The context is global because a plugin may import another copy of ordeal than the one that runs it. */
const shared = globalThis as { [key: symbol]: AsyncLocalStorage<true> | undefined }
const KEY = Symbol.for('ordeal.renewal')
shared[KEY] ??= new AsyncLocalStorage()
const context = shared[KEY]

export function asRenewal<Opened>(open: () => Opened): Opened {
  return context.run(true, open)
}

export function isRenewal(): boolean {
  return context.getStore() === true
}
