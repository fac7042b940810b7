/** The steps of a life line that ends with the state of each replica. */
import type { Anomaly } from '../../harness/core/verdict.ts'
import { fewest, type LifeStep } from './life-line.ts'
import type { LifeOperation } from './operation.ts'

const MOST_WRITES = 4

export function writeStep(
  { outcome, invocation, startNs, endNs = startNs }: LifeOperation,
  description: string,
): LifeStep {
  const tone = outcome === 'ok' ? 'good' : outcome === 'info' ? 'doubtful' : 'plain'
  const toNs = outcome === 'info' ? startNs : endNs
  return { kind: 'sent', tone, operation: invocation, fromNs: startNs, toNs, description }
}

export function stateStep(
  { invocation, startNs, endNs = startNs }: LifeOperation,
  anomaly: Anomaly,
  description: string,
): LifeStep {
  const tone = anomaly.wrongReads?.includes(invocation) ? 'bad' : 'plain'
  return { kind: 'state', tone, operation: invocation, fromNs: startNs, toNs: endNs, description }
}

/** Keeps the writes of the witness, and then the latest. */
export function latestWrites(writes: readonly LifeStep[], witness: ReadonlySet<number>): ReturnType<typeof fewest> {
  return fewest(
    writes,
    ({ operation }) => (witness.has(operation) ? -Number.MAX_SAFE_INTEGER : -operation),
    MOST_WRITES,
  )
}
