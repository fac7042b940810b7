/**
 * Counts operations and faults, and detects vacuous runs. If some type of operation (`f`) never succeeded, a requested
 * fault never took effect, or the final reads are missing, the run tested less than it claims, and the verdict is
 * unknown. (Jepsen's `checker/stats` likewise requires an ok for every `:f`.) This checker does not look at the values
 * that operations returned.
 */

import type { Checker, RunFacts } from '../harness/contracts/checker.ts'
import { because, type Doubt } from '../harness/core/doubts/doubt.ts'
import type { FaultPhase } from '../harness/core/faults/fault.ts'
import { type History, NEMESIS, NO_NAME, nemesisOps } from '../harness/core/history/history.ts'
import { isFaultOp, isPhaseOp } from '../harness/core/history/op.ts'
import { isProbe } from '../harness/core/probes.ts'
import type { OpCounts } from '../harness/core/results/record.ts'
import { type CheckResult, concluded } from '../harness/core/verdict.ts'

export const stats: Checker = {
  name: 'stats',
  summary: 'the run was not vacuous: every function succeeded, every fault was in force, final reads were made',
  anomalies: {},
  applies: () => true,
  check(history, run): CheckResult {
    const functions = countFunctions(history)
    const faults = countFaults(history)
    const doubts = [
      ...functionDoubts(functions, run),
      ...breachDoubts(history),
      ...run.requestedFaults.flatMap((family) => faultDoubt(family, faults.get(family), run)),
      ...(run.expectsFinalPhase ? finalPhaseDoubts(history) : []),
    ]
    const counted = {
      operations: [...functions.values()].reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0),
      functions: sorted(functions),
      faults: sorted(faults),
    }
    return { checker: 'stats', anomalies: [], stats: counted, ...concluded([], ...doubts) }
  },
}

/**
 * Counts ok, fail and info for each type of operation, such as read or write. An operation that never completed counts
 * as info. Probes are left out, because their success does not show that the workload tested anything.
 */
function countFunctions(history: History): Map<string, OpCounts> {
  const { f, functions } = history.columns
  const counts = new Map<string, { ok: number; fail: number; info: number }>()
  for (const { invocation, outcome } of history.operations()) {
    if (isProbe(history.columns.process[invocation] as number)) continue
    const name = functions[f[invocation] as number] as string
    const count = counts.get(name) ?? { ok: 0, fail: 0, info: 0 }
    count[outcome]++
    counts.set(name, count)
  }
  return counts
}

type PhaseCounts = { [phase in FaultPhase]?: number }

/**
 * Counts for each kind of fault, such as kill or partition, how often it was planned, applied, verified, healed and so
 * on.
 */
function countFaults(history: History): Map<string, PhaseCounts> {
  const counts = new Map<string, PhaseCounts>()
  for (const op of nemesisOps(history).filter(isFaultOp)) {
    const count = counts.get(op.f) ?? {}
    count[op.value.phase] = (count[op.value.phase] ?? 0) + 1
    counts.set(op.f, count)
  }
  return counts
}

function functionDoubts(functions: ReadonlyMap<string, OpCounts>, { schema }: RunFacts): readonly Doubt[] {
  if (functions.size === 0) return [because('too-few-operations', 'no client did anything')]
  const expected = Object.keys(schema)
  if (expected.length === 0) {
    return [...functions.values()].some(({ ok }) => ok > 0)
      ? []
      : [because('no-success', 'no operation ever succeeded')]
  }
  return expected.flatMap((f) => {
    const count = functions.get(f)
    // Accept that a type of operation was never invoked if the workload marks it as optional, because the client may
    // not implement it.
    if (count === undefined && schema[f]?.optional === true) return []
    if (count === undefined) return [because('too-few-operations', `'${f}' was never invoked`)]
    const doubt = count.info > 0 ? `no '${f}' is known to have succeeded` : `'${f}' never succeeded`
    return count.ok > 0
      ? []
      : [because('no-success', `${doubt} (${count.fail} failed, ${count.info} of unknown outcome)`)]
  })
}

/**
 * Returns the reason for an unknown verdict if any answer broke the client contract, since a run with such a client
 * proves nothing.
 */
function breachDoubts(history: History): readonly Doubt[] {
  const breaches = [...history.columns.error.values()].filter(({ code }) => code === 'contract-breach')
  const [first] = breaches
  return first === undefined
    ? []
    : [because('client-broken', `the client broke its contract ${breaches.length} times: ${first.message}`)]
}

/** If this many faults of a family were tried and none was confirmed, a longer run will not help. */
const TRIES_ENOUGH = 3

function faultDoubt(family: string, phases: PhaseCounts | undefined, run: RunFacts): readonly Doubt[] {
  if ((phases?.verified ?? 0) > 0) return []
  const seen = Object.entries(phases ?? {}).map(
    ([phase, count]) => `${count} ${phase === 'impugned' ? 'not confirmed' : phase}`,
  )
  const ifPossible = (phases?.planned ?? 0) >= TRIES_ENOUGH ? 'fault-unconfirmed' : 'fault-missing'
  const code = run.impossibleFaults?.includes(family) ? 'fault-impossible' : ifPossible
  return [because(code, `the fault '${family}' was never in force (${seen.join(', ') || 'never planned'})`)]
}

/**
 * Returns the reasons why the final phase is incomplete. Every key that was used before it must get at least one ok
 * answer within it.
 */
function finalPhaseDoubts(history: History): readonly Doubt[] {
  const start = finalPhaseStart(history)
  if (start === undefined) return [because('no-final-read', 'the final phase was never reached')]
  const { key, keys } = history.columns
  const touched = new Set<number>()
  const answered = new Set<number>()
  for (const { invocation, outcome } of history.operations()) {
    if (isProbe(history.columns.process[invocation] as number)) continue
    if (invocation < start) touched.add(key[invocation] as number)
    else if (outcome === 'ok') answered.add(key[invocation] as number)
  }
  if (answered.size === 0) return [because('no-final-read', 'no operation of the final phase succeeded')]
  const missing = [...touched].filter((id) => id !== NO_NAME && !answered.has(id)).map((id) => `'${keys[id]}'`)
  if (missing.length === 0) return []
  const some = missing.slice(0, 3).join(', ')
  return [
    because(
      'no-final-read',
      `${missing.length} of ${touched.size} keys were not read in the final phase (${some}${missing.length > 3 ? ', ...' : ''})`,
    ),
  ]
}

export function finalPhaseStart(history: History): number | undefined {
  for (let index = history.length - 1; index >= 0; index--) {
    if (history.columns.process[index] !== NEMESIS) continue
    const op = history.op(index)
    if (isPhaseOp(op) && op.value.phase === 'final') return index
  }
  return undefined
}

function sorted<Value>(counts: ReadonlyMap<string, Value>): { readonly [name: string]: Value } {
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)))
}
