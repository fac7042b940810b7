/** These steps let a script act and look at the right moment. Where a cluster may lack the means, they say so instead of giving up. */
import type { Grudge } from '../core/faults/fault.ts'
import type { Completion } from './client.ts'
import { NotReached, type ScriptAnswer, type ScriptCall } from './script.ts'
import { checkedStep, type Step } from './script-calls.ts'
import { type Finished, finish } from './script-steps.ts'

/**
 * Returns the outcome of an operation if it has ended, and does not wait.
 * @example const isOpen = (yield* steps.peek(operation)) === undefined
 */
export function peek(operation: number): Step<Completion | undefined> {
  return checkedStep(peek, {}, function* (): ReturnType<typeof peek> {
    return (yield { do: 'peek', operation }).completion
  })
}

/**
 * Replaces the previous delay of packets, and returns whether a measurement confirmed it. `links` maps receivers to senders.
 * @example yield* steps.delay({ n1: ['n2', 'n3'] }, 50)
 */
export function delay(links: Grudge, ms: number): Step<boolean> {
  return checkedStep(delay, { nodes: Object.entries(links).flat(2), ms }, function* (): Step<boolean> {
    return (yield { do: 'delay', links, ms }).impugned === undefined
  })
}

/**
 * Cuts as `cut` does, and begins the calls before it measures the cut. Returns their operations.
 * @example yield* steps.cutAndBegin({ n2: ['n1'] }, [{ node: 'n1', request, deadlineMs: 500 }])
 */
export function cutAndBegin(grudge: Grudge, calls: readonly ScriptCall[]): Step<readonly number[]> {
  return checkedStep(cutAndBegin, { nodes: Object.entries(grudge).flat(2) }, function* (): Step<readonly number[]> {
    const { operations = [], impugned } = yield { do: 'cut', grudge, calls }
    if (impugned !== undefined) throw new NotReached('a measurement did not confirm the cut')
    return operations
  })
}

/**
 * Calls the client's function `f`, which it may lack, and waits for the outcome. If the client throws, the outcome is unknown.
 * @example const { completion } = yield* steps.probe('append', { node: 'n1', request, deadlineMs: 500 })
 */
export function probe(f: string, call: ScriptCall): Step<Finished> {
  return checkedStep(probe, { nodes: [call.node], deadlineMs: call.deadlineMs }, function* (): Step<Finished> {
    const { operation = 0 } = yield { do: 'begin', ...call, probes: f }
    return { operation, completion: yield* finish(operation) }
  })
}

/**
 * Asks once for the leader. With `isInferred`, the answer is only ordeal's guess.
 * @example const { leader } = yield* steps.knownLeader()
 */
export function knownLeader(): Step<Pick<ScriptAnswer, 'leader' | 'isInferred'>> {
  return checkedStep(knownLeader, {}, function* (): ReturnType<typeof knownLeader> {
    return yield { do: 'leader' }
  })
}

/**
 * Searches the nodes' files for several values, as `holders` does for one. If they cannot be searched, `seen` says why.
 * With `nodes`, it searches only those, which is faster.
 * @example const { found = [] } = yield* steps.find([1_928_374_655, 1_837_465_928])
 */
export function find(
  values: readonly (number | string)[],
  nodes?: readonly string[],
): Step<Pick<ScriptAnswer, 'found' | 'seen'>> {
  return checkedStep(find, { ...(nodes && { nodes }) }, function* (): ReturnType<typeof find> {
    return yield { do: 'find', values, ...(nodes && { nodes }) }
  })
}
