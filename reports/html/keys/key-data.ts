/**
 * Compresses the operations on each key, queue or log for the page. Space is limited, so keys with an anomaly are
 * packed first.
 */
import { gzipSync } from 'node:zlib'
import type { History } from '../../../harness/core/history/history.ts'
import type { Anomaly } from '../../../harness/core/verdict.ts'
import { invocationOf, isInvocation } from '../../operation-view.ts'
import { type KeyRows, keyRows } from './key-rows.ts'

const MOST_OPERATIONS = 100_000
const MOST_KEYS = 2000
/** This limit on the packed operations keeps a page below 4 MB. */
const MOST_BYTES = 2_000_000

export type PackedKey = {
  /** The name of the key. It is undefined for the group of operations that have no key. */
  readonly key: string | undefined
  readonly total: number
  readonly hasAnomaly: boolean
  readonly held: number
  /** The key's `KeyRows`, serialized as JSON, gzipped and encoded in base64. */
  readonly packed: string
}

/**
 * `anomalies` must be ordered with the most important first. The returned `total` counts all keys, including those that
 * did not fit.
 */
export function packKeys(
  history: History,
  anomalies: readonly Anomaly[],
): { readonly keys: readonly PackedKey[]; readonly total: number } {
  const byKey = invocationsByKey(history)
  const violated = Map.groupBy(
    anomalies.filter(({ ops }) => ops.length > 0),
    ({ key }) => key,
  )
  const names = [...new Set([...violated.keys(), ...byKey.keys()])].filter((key) => byKey.has(key))
  const keys: PackedKey[] = []
  let [operations, bytes] = [MOST_OPERATIONS, MOST_BYTES]
  for (const key of names.slice(0, MOST_KEYS)) {
    const all = byKey.get(key) ?? []
    const found = violated.get(key) ?? []
    const at = all.indexOf(invocationOf(history, found[0]?.ops[0] ?? -1) ?? -1)
    const pack = (most: number) => compressed(keyRows(history, around(all, at, most), found))
    let held = Math.min(all.length, operations)
    let packed = pack(held)
    while (packed.length > bytes && held > 0) {
      held = Math.floor(held / 2)
      packed = pack(held)
    }
    if (held === 0) break
    keys.push({ key, total: all.length, hasAnomaly: found.length > 0, held, packed })
    operations -= held
    bytes -= packed.length
  }
  return { keys, total: names.length }
}

function invocationsByKey(history: History): ReadonlyMap<string | undefined, readonly number[]> {
  const { key, keys } = history.columns
  const invocations: number[] = []
  for (let index = 0; index < history.length; index++) if (isInvocation(history, index)) invocations.push(index)
  return Map.groupBy(invocations, (index) => keys[key[index] as number])
}

function around(all: readonly number[], at: number, most: number): readonly number[] {
  const from = Math.max(0, Math.min(at - Math.floor(most / 2), all.length - most))
  return all.slice(from, from + most)
}

function compressed(rows: KeyRows): string {
  return gzipSync(JSON.stringify(rows)).toString('base64')
}
