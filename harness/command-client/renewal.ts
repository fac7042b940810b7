/**
 * A renewal replaces a client by a new one, for calls that must not use old connections. The pool of client programs must know about that,
 * but a user's definition may stand between it and the caller. So the flag travels in the asynchronous context.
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
