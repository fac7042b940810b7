/**
 * Expands the short valid and invalid examples that a checker declares for each of its anomalies into full histories.
 */
import * as v from 'valibot'
import type { Checker, RunFacts, SampleHistory } from '../contracts/checker.ts'
import type { History } from '../core/history/history.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import { historyFrom } from '../vitest/given-ops.ts'

export type DeclaredSample = {
  readonly name: string
  readonly anomaly: string
  readonly verdict: 'invalid' | 'valid'
  readonly history: History
  readonly facts: RunFacts
  /**
   * This is true if the example's verdict depends on the nodes' Raft logs, terms or state hashes. Only its verdict is then
   * tested, because the other conformance tests alter the history, which would no longer match that evidence.
   */
  readonly isWhiteBox: boolean
}

export function declaredSamples({ anomalies = {} }: Checker): readonly DeclaredSample[] {
  const all = Object.entries(anomalies).flatMap(([anomaly, { samples }]) =>
    samples.map((sample) => ({ anomaly, ...sample })),
  )
  const schema = schemaOf(all.flatMap(({ invalid, valid }) => [...invalid, ...valid]))
  return all.flatMap(({ anomaly, facts, inside, terms, ...histories }) =>
    (['invalid', 'valid'] as const).map((verdict) => ({
      name: `the ${verdict} sample of ${anomaly}`,
      anomaly,
      verdict,
      history: historyOf(histories[verdict]),
      facts: {
        schema,
        requestedFaults: [],
        expectsFinalPhase: histories[verdict].includes('final'),
        ...facts,
        ...(inside && { inside: inside[verdict] }),
        ...(terms && { terms: terms[verdict] }),
      },
      isWhiteBox: (inside ?? terms) !== undefined,
    })),
  )
}

function schemaOf(sample: SampleHistory): OpSchema {
  const operations = sample.filter((step) => step !== 'final')
  return Object.fromEntries(operations.map(({ f, key }) => [f, { invoke: v.any(), ok: v.any(), keyed: key !== null }]))
}

export function historyOf(sample: SampleHistory): History {
  let waitedNs = 0
  const ops = sample.map((step, i) => {
    if (step === 'final') return [{ process: 'nemesis', type: 'info', f: 'phase', value: { phase: step } }] as const
    const { f, value = null, returns = value, type = 'ok', process = 0, key = 'k', error, afterMs = 0 } = step
    waitedNs += Math.round(afterMs * 1e6)
    const op = { process, f, ...(key !== null && { key }) }
    return [
      { ...op, type: 'invoke', value, ...(afterMs > 0 && { time: waitedNs + 2 * i }) },
      { ...op, type, value: returns, ...(error && { error }) },
    ] as const
  })
  return historyFrom(ops.flat())
}
