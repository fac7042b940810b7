/**
 * The shared code of generators that work on many independent keys: a finite or endless sequence of keys, with one
 * generator for each key. It follows jepsen.independent, but an operation has a `key` field instead of a [key, value]
 * pair as its value.
 */

import type { Context, Generator, GeneratorEvent, GeneratorStep } from '../contracts/generator.ts'
import { PluginError } from '../core/errors.ts'

/** A sequence of keys and the generator for each key. Both functions must be pure. */
export type Keys = {
  /** Returns the n-th key, counted from 0, or undefined after the last key. No key may occur twice. */
  keyAt(n: number): string | undefined
  /**
   * Returns the generator for a key. Its operations have no key, and it receives only this key's events, with the key
   * removed.
   */
  generatorFor(key: string): Generator
}

/** A key that is in use, with the current state of its generator. */
export type ActiveKey = { readonly key: string; readonly generator: Generator }

/**
 * The limit on consecutive keys without an operation. Without it, an endless sequence of such keys would loop forever.
 */
const IDLE_KEYS_MAX = 10_000

/**
 * What a key's generator returned, which is an operation or pending. It comes with the key that is in use afterwards,
 * and the number of the next unused key.
 */
export type KeyStep = {
  readonly step: Exclude<GeneratorStep, { readonly type: 'done' }>
  readonly active: ActiveKey
  readonly nextKey: number
}

/**
 * Asks the generator of the key in use for an operation. If that generator is done or no key is in use, it tries the
 * keys from `nextKey` on. Returns undefined when the keys are used up. Throws PluginError KEYS_WITHOUT_OPERATIONS after
 * 10 000 keys in a row whose generators were done at once.
 */
export function askKeys(
  keys: Keys,
  active: ActiveKey | undefined,
  nextKey: number,
  context: Context,
): KeyStep | undefined {
  let current = active
  for (let n = nextKey; n - nextKey <= IDLE_KEYS_MAX; n++) {
    const step = current?.generator.next(context)
    if (current !== undefined && step !== undefined && step.type !== 'done') {
      const keyed = step.type === 'op' ? { ...step, op: { ...step.op, key: current.key } } : step
      return { step: keyed, active: { key: current.key, generator: step.next }, nextKey: n }
    }
    const key = keys.keyAt(n)
    if (key === undefined) return undefined
    current = { key, generator: keys.generatorFor(key) }
  }
  throw new PluginError('KEYS_WITHOUT_OPERATIONS', `${IDLE_KEYS_MAX} keys in a row had nothing to do`, {
    hint: 'The generator of a key is done before it asked for anything. Let it yield at least one operation.',
  })
}

/** Passes an event to the generator of the active key, if the event concerns that key. */
export function updateKey(active: ActiveKey, event: GeneratorEvent): ActiveKey {
  const { key, ...bare } = event
  if (key !== active.key) return active
  const generator = active.generator.update(bare)
  return generator === active.generator ? active : { key, generator }
}
