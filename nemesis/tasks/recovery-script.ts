/**
 * The nemesis script for recovery after the last fault is healed. It first waits for the system to recover by itself.
 * If that fails, it restarts the stuck nodes one at a time, each at most once, and waits again. Their data can then be
 * read, but the run does not pass.
 */
import { listed } from '../../harness/core/listed.ts'
import type { Liveness, RecoveryStep } from '../../harness/core/results/liveness.ts'
import type { Standing, Task } from './ask.ts'

/**
 * `failure` is the reason why the system did not recover. `liveness` is absent if the system cannot report stuck nodes.
 */
export type Recovered = { readonly failure?: string; readonly liveness?: Liveness }

/** `givenMs` is the user's limit on each wait. */
export function* recoverySteps(givenMs?: number): Task<Recovered> {
  const limit = givenMs === undefined ? {} : { withinMs: givenMs }
  const steps: RecoveryStep[] = []
  let healedNs: number | undefined
  for (;;) {
    const { standing } = yield { ask: 'available', ...limit }
    if (standing === undefined) return yield* allAnswer(limit)
    const { stuck, crashed, withinMs, askedNs, nowNs } = standing
    healedNs ??= askedNs
    if (stuck.length === 0) return { liveness: { healedNs, withinMs, steps, backNs: nowNs } }
    // The others may only be waiting for a server that has crashed, and their restarts cannot bring it back.
    const next = (crashed ?? stuck).find(({ node }) => steps.every((step) => step.node !== node))
    if (next === undefined) return { failure: failureText(standing, steps), liveness: { healedNs, withinMs, steps } }
    const nodes = [next.node]
    yield { ask: 'perform', step: { port: 'process', do: 'kill', nodes } }
    yield { ask: 'perform', step: { port: 'process', do: 'start', nodes } }
    steps.push({ do: 'restart', ...next, timeNs: nowNs })
  }
}

function* allAnswer(limit: { readonly withinMs?: number }): Task<Recovered> {
  const { failure } = yield { ask: 'ready', ...limit }
  return failure === undefined ? {} : { failure }
}

function failureText({ stuck, crashed, withinMs }: Standing, steps: readonly RecoveryStep[]): string {
  if (crashed !== undefined)
    return `${listed(crashed.map(({ node }) => node))} exited after ordeal had restarted ${crashed.length === 1 ? 'it' : 'them'}`
  const restarted = steps.map(({ node }) => node).join(', ')
  const were = steps.length === 1 ? 'was restarted' : 'were restarted one after another'
  const reasons = stuck.map(({ node, reason }) => `${node}: ${reason}`).join('; ')
  return `not available within ${withinMs / 1000} s, though ${restarted} ${were}: ${reasons}`
}
