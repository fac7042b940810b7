/** Fixed shapes of transactions on fresh keys. Each aims at one anomaly, so a report shows that one and no weaker one. */
import type { Generator, GeneratorEvent } from '../../contracts/generator.ts'
import type { SettingOption } from '../../contracts/options.ts'
import { TRANSACTION } from '../../core/history/op.ts'
import type { Statement } from '../../core/isolation.ts'
import type { Random } from '../../core/random.ts'
import { source } from '../../generator/source.ts'
import { pending } from '../../generator/steps.ts'

type Writes = 'append' | 'w'

export const PATTERN: SettingOption = {
  summary:
    'random: as the other settings say; lost-update: pairs read a fresh key and write it; ' +
    'write-skew: each of a pair reads the key that the other writes; long-write-skew: one such pair at a time, among blind writes',
  values: ['random', 'lost-update', 'write-skew', 'long-write-skew'],
  default: 'random',
}

/**
 * In the long write-skew pattern, this many other transactions begin between the two that conflict. By then the first
 * of the two has done its read.
 */
const PARTNER_AFTER = 10
const BLIND_WRITES_PER_KEY = 32

const read = (key: number): Statement => ['r', key, null]
const transaction = (...value: Statement[]) => ({ f: TRANSACTION, value })

/** Returns the generator for a pattern, or undefined for the pattern `random`. */
export function patternNamed(name: string | undefined, writes: Writes, random: Random): Generator | undefined {
  if (name === 'lost-update') return pairs(random, writes, (pair, side) => [read(pair), [writes, pair, side + 1]])
  if (name === 'write-skew')
    return pairs(random, writes, (pair, side) => [read(2 * pair + side), [writes, 2 * pair + 1 - side, 1]])
  return name === 'long-write-skew' ? longWriteSkew(writes, random) : undefined
}

/** A new value in a register would hide the loss of the old one, so the workload resumes with fresh keys after the last heal. */
function needsFreshKeys(writes: Writes, { f }: GeneratorEvent): boolean {
  return writes === 'w' && f === 'heal-all'
}

function pairs(random: Random, writes: Writes, statements: (pair: number, side: number) => Statement[]): Generator {
  const draw = (count: number) => ({
    request: transaction(...statements(Math.floor(count / 2), count % 2)),
    state: count + 1,
  })
  const observe = (count: number, event: GeneratorEvent) => count + (needsFreshKeys(writes, event) ? count % 2 : 0)
  return together(source({ random, state: 0, draw, observe }), writes, true)
}

/** Makes transactions start in pairs: the first of a pair waits until a worker is free for the second one too. */
function together(inner: Generator, writes: Writes, isFirst: boolean): Generator {
  return {
    next(context) {
      if (isFirst && context.free.length < Math.min(2, context.workers.length)) return pending(this, undefined)
      const step = inner.next(context)
      return step.type === 'op' ? { ...step, next: together(step.next, writes, !isFirst) } : pending(this, undefined)
    },
    update(event) {
      return needsFreshKeys(writes, event) ? together(inner.update(event), writes, true) : this
    },
  }
}

type LongState = {
  readonly nextKey: number
  /**
   * The unfinished first transaction of a write-skew pair: it read `key`, and `since` other transactions have begun
   * after it.
   */
  readonly open?: { readonly worker: number; readonly key: number; readonly since: number } | undefined
  /**
   * The key and value of each worker's latest write-only transaction. These transactions fill the time between the two
   * of a write-skew pair.
   */
  readonly blind: { readonly [worker: number]: { readonly key: number; readonly value: number } }
}

/**
 * Generates write-skew pairs with other transactions between the two. Only the first of a pair begins with a read, so a
 * client can recognise it and keep it open (PostgreSQL's `hold`).
 */
function longWriteSkew(writes: Writes, random: Random): Generator {
  return source<LongState>({
    random,
    state: { nextKey: 0, blind: {} },
    draw({ nextKey, open, blind }, _random, worker) {
      if (open === undefined) {
        const state = { nextKey: nextKey + 2, open: { worker, key: nextKey, since: 0 }, blind }
        return { request: transaction(read(nextKey), [writes, nextKey + 1, 1]), state }
      }
      const state = { nextKey, open: { ...open, since: open.since + 1 }, blind }
      if (open.since === PARTNER_AFTER)
        return { request: transaction([writes, open.key, 1], read(open.key + 1)), state }
      const last = blind[worker]
      const isFresh = last === undefined || last.value === BLIND_WRITES_PER_KEY
      const write = isFresh ? { key: nextKey, value: 1 } : { key: last.key, value: last.value + 1 }
      return {
        request: transaction([writes, write.key, write.value]),
        state: { ...state, nextKey: isFresh ? nextKey + 1 : nextKey, blind: { ...blind, [worker]: write } },
      }
    },
    observe(state, event) {
      if (needsFreshKeys(writes, event)) return { ...state, blind: {} }
      return event.type !== 'invoke' && event.worker === state.open?.worker ? { ...state, open: undefined } : state
    },
  })
}
