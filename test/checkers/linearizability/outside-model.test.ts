import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { compose } from '../../../checkers/compose.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import type { OpSchema } from '../../../harness/core/history/op-schema.ts'
import type { Json } from '../../../harness/core/json.ts'
import { DIRECTED_SCHEMA } from '../../../harness/workloads/directed.ts'

/** Checks a history of sequential operations, each given as its function, argument and result. */
function judged(operations: readonly (readonly [f: string, argument: Json, seen: Json])[], schema: OpSchema) {
  const builder = new HistoryBuilder()
  for (const [process, [f, value, seen]] of operations.entries()) {
    const op = { process, f, key: 'k', node: 'n1' }
    builder.add({ ...op, index: builder.length, time: builder.length, type: 'invoke', value })
    builder.add({ ...op, index: builder.length, time: builder.length, type: 'ok', value: seen })
  }
  const [result] = compose(['linearizability'], builder.finish(), {
    schema,
    model: 'versioned-register',
    requestedFaults: [],
    expectsFinalPhase: false,
  })
  return { verdict: result?.verdict, leftOut: result?.stats['operationsLeftOut'] }
}

const WRITES = [
  ['write', 1, [1, 1]],
  ['write', 2, [2, 2]],
] as const
const STALE: Json = [1, 1]

describe('operations whose function is marked as outside the model', () => {
  it('are skipped and counted, so a local read may be stale', () => {
    const operations = [...WRITES, ['read-local', null, STALE], ['read', null, [2, 2]]] as const
    expect(judged(operations, DIRECTED_SCHEMA)).toEqual({ verdict: 'valid', leftOut: 1 })
  })

  it('do not hide an ordinary read that is stale', () => {
    const operations = [...WRITES, ['read-local', null, STALE], ['read', null, STALE]] as const
    expect(judged(operations, DIRECTED_SCHEMA)).toEqual({ verdict: 'invalid', leftOut: 1 })
  })

  it('are not listed in the statistics if there are none', () => {
    expect(judged(WRITES, DIRECTED_SCHEMA)).toEqual({ verdict: 'valid', leftOut: undefined })
  })

  it('are only those that the schema marks, so without the mark the same function gives the verdict unknown', () => {
    const inside = { ...DIRECTED_SCHEMA, 'read-local': { invoke: v.null(), ok: v.any(), keyed: true } }
    expect(judged([...WRITES, ['read-local', null, STALE]], inside).verdict).toBe('unknown')
  })
})

describe('a write-after-range operation', () => {
  it('counts as a write, so its value may be read', () => {
    const operations = [WRITES[0], ['write-after-range', 2, [2, 2]], ['read', null, [2, 2]]] as const
    expect(judged(operations, DIRECTED_SCHEMA).verdict).toBe('valid')
  })

  it('counts as a write, so a later read must not miss it', () => {
    const operations = [WRITES[0], ['write-after-range', 2, [2, 2]], ['read', null, STALE]] as const
    expect(judged(operations, DIRECTED_SCHEMA).verdict).toBe('invalid')
  })
})
