/**
 * The steps that the scripts of directed scenarios are written with; `ordeal` exports them as `steps`. A script calls
 * each step with `yield*`. A step that cannot do its job throws NotReached, and the attempt is reported as not reached.
 */
import type { Grudge } from '../core/faults/fault.ts'
import type { MessageRule } from '../core/faults/message-rule.ts'
import type { NodeStatus } from '../core/raft/evidence.ts'
import type { MessagePattern, TraceRecord } from '../core/raft/message.ts'
import type { ClientRequest, Completion } from './client.ts'
import { conditionText } from './condition-text.ts'
import { type Condition, NotReached, type ScriptAnswer } from './script.ts'
import { checkedStep, type Step } from './script-calls.ts'

/** The key of the register that scripts write and read. */
export const SCRIPT_KEY = 'k'

export type { Step }

export type Finished = { readonly operation: number; readonly completion: Completion }

/**
 * Sends an operation without waiting for it, and returns the index of its invocation. Pass that index to `finish`.
 * Each operation has a client of its own, unless `client` names one to share with other operations at this node.
 * @example
 * const operation = yield* steps.begin('n1', { f: 'write', key: 'k', value: 1 }, 5_000)
 */
export function begin(node: string, request: ClientRequest, deadlineMs: number, client?: string): Step<number> {
  return checkedStep(begin, { nodes: [node], deadlineMs }, function* (): Step<number> {
    const { operation } = yield { do: 'begin', node, request, deadlineMs, ...(client !== undefined && { client }) }
    if (operation === undefined) throw new NotReached(`the operation on ${node} was not begun`)
    return operation
  })
}

/**
 * Waits for an operation that `begin` sent, and returns its outcome.
 * @example
 * const operation = yield* steps.begin('n1', { f: 'write', key: 'k', value: 1 }, 5_000)
 * yield* steps.kill('n1')
 * const { type } = yield* steps.finish(operation) // 'ok', 'fail' or 'info'
 */
export function finish(operation: number): Step<Completion> {
  return checkedStep(finish, {}, function* (): Step<Completion> {
    const { completion } = yield { do: 'await', operation }
    if (completion === undefined) throw new NotReached(`operation ${operation} was not completed`)
    return completion
  })
}

/**
 * Sends an operation, waits for it, and returns its outcome, whether that is ok, fail or info.
 * @example
 * const { completion } = yield* steps.invoke('n2', { f: 'read', key: 'k', value: null }, 2_000)
 */
export function invoke(node: string, request: ClientRequest, deadlineMs: number): Step<Finished> {
  return checkedStep(invoke, { nodes: [node], deadlineMs }, function* () {
    const operation = yield* begin(node, request, deadlineMs)
    return { operation, completion: yield* finish(operation) }
  })
}

/**
 * Sends an operation and waits for it. Throws NotReached unless its outcome is ok.
 * @example
 * const { operation } = yield* steps.succeed('n1', { f: 'write', key: 'k', value: 1 }, 5_000)
 * tell.operation('first write', operation)
 */
export function succeed(node: string, request: ClientRequest, deadlineMs: number): Step<Finished> {
  return checkedStep(succeed, { nodes: [node], deadlineMs }, function* () {
    const finished = yield* invoke(node, request, deadlineMs)
    const { type, error } = finished.completion
    if (type !== 'ok')
      throw new NotReached(`${request.f} at ${node} ended ${type}: ${error?.message ?? 'no reason given'}`)
    return finished
  })
}

/**
 * Kills the servers as SIGKILL does. Returns the time at which they were confirmed dead, in ns since the run's start.
 * @example
 * tell.moment('killed', yield* steps.kill('n1', 'n2'), 'n1 and n2 are killed.')
 */
export function kill(...nodes: readonly string[]): Step<number> {
  return checkedStep(kill, { nodes }, function* () {
    return required(yield { do: 'kill', nodes }, `the kill of ${nodes.join(', ')}`)
  })
}

/**
 * Cuts the nodes' power, which loses an arbitrary part of their unsynced data, and returns the time in ns. On
 * containers, the scenario's `uses` must name `power`.
 * @example
 * yield* steps.powerOff('n1', 'n2', 'n3')
 */
export function powerOff(...nodes: readonly string[]): Step<number> {
  return checkedStep(powerOff, { nodes }, function* () {
    return required(yield { do: 'power', nodes }, `the power loss of ${nodes.join(', ')}`)
  })
}

/**
 * Freezes the servers as SIGSTOP does, until `resume`. Returns the time in ns.
 * @example
 * yield* steps.pause('n1')
 */
export function pause(...nodes: readonly string[]): Step<number> {
  return checkedStep(pause, { nodes }, function* () {
    return required(yield { do: 'pause', nodes }, `the pause of ${nodes.join(', ')}`)
  })
}

/**
 * Resumes paused servers, and returns the time in ns.
 * @example
 * yield* steps.pause('n1')
 * yield* steps.sleep(3_000)
 * yield* steps.resume('n1')
 */
export function resume(...nodes: readonly string[]): Step<number> {
  return checkedStep(resume, { nodes }, function* () {
    return required(yield { do: 'resume', nodes }, `the resuming of ${nodes.join(', ')}`)
  })
}

/**
 * Makes the nodes' monotonic clocks run faster by `ratePpm` parts per million, or slower if it is negative. Returns the
 * time in ns.
 * @example
 * yield* steps.clockRate(-500_000, 'n1') // n1's clock now runs at half speed.
 */
export function clockRate(ratePpm: number, ...nodes: readonly string[]): Step<number> {
  return checkedStep(clockRate, { nodes }, function* () {
    return required(yield { do: 'clock', nodes, ratePpm }, `the clock rate of ${nodes.join(', ')}`)
  })
}

/**
 * Restarts dead servers on their data, and returns the time in ns. It does not wait until they answer.
 * @example
 * yield* steps.start('n1')
 * yield* steps.ready(['n1'], 30_000)
 */
export function start(...nodes: readonly string[]): Step<number> {
  return checkedStep(start, { nodes }, function* () {
    return required(yield { do: 'start', nodes }, `the start of ${nodes.join(', ')}`)
  })
}

/**
 * Removes members from the cluster permanently, and returns the time in ns. The end of the attempt neither waits for
 * them nor reads from them.
 * @example
 * yield* steps.remove('n3')
 */
export function remove(...nodes: readonly string[]): Step<number> {
  return checkedStep(remove, { nodes }, function* () {
    return required(yield { do: 'remove', nodes }, `the removal of ${nodes.join(', ')}`)
  })
}

/**
 * Replaces the previous cut with this grudge, which maps each node to the nodes whose packets it drops. Returns the
 * time in ns.
 * @example
 * yield* steps.cut({ n1: ['n2', 'n3'], n2: ['n1'], n3: ['n1'] }) // This isolates n1.
 * yield* steps.cut({}) // This heals the network.
 */
export function cut(grudge: Grudge): Step<number> {
  return checkedStep(cut, { nodes: Object.entries(grudge).flat(2) }, function* () {
    return required(yield { do: 'cut', grudge }, 'the cut')
  })
}

/**
 * Replaces the rules for messages between nodes, and returns the time in ns. The first matching rule decides. On
 * containers this needs a peer proxy.
 * @example
 * yield* steps.rules({ from: ['n1'], to: ['n3'], action: { do: 'hold' } })
 * yield* steps.rules() // This releases the held messages.
 */
export function rules(...list: readonly MessageRule[]): Step<number> {
  return checkedStep(rules, {}, function* () {
    return required(yield { do: 'rules', rules: list }, 'the message rules')
  })
}

/**
 * Waits for this many milliseconds. In the simulator they are simulated time.
 * @example
 * yield* steps.sleep(500)
 */
export function sleep(ms: number): Step<void> {
  return checkedStep(sleep, { ms }, function* () {
    yield { do: 'sleep', ms }
  })
}

/**
 * Returns the current time, in ns since the run's start.
 * @example
 * const sinceNs = yield* steps.now()
 */
export function now(): Step<number> {
  return checkedStep(now, {}, function* () {
    return (yield { do: 'sleep', ms: 0 }).timeNs
  })
}

/**
 * Waits until one of these nodes leads a term above `termAbove`, and returns its status. Throws NotReached after the
 * deadline.
 * @example
 * const { node: leader, term } = yield* steps.leaderAmong(['n1', 'n2', 'n3'], 0, 15_000)
 */
export function leaderAmong(among: readonly string[], termAbove: number, deadlineMs: number): Step<NodeStatus> {
  return checkedStep(leaderAmong, { nodes: among, deadlineMs }, function* () {
    const { leader } = yield* waitFor({ is: 'leader', among, termAbove }, deadlineMs)
    if (leader === undefined) throw new NotReached('the leader was not named')
    return leader
  })
}

/**
 * Waits until each pattern matches a message between nodes, and returns the first match of each. Throws NotReached
 * after the deadline.
 * @example
 * yield* steps.messages([{ type: 'append', to: ['n2'] }, { type: 'append', to: ['n3'] }], 5_000)
 */
export function messages(all: readonly MessagePattern[], deadlineMs: number): Step<readonly TraceRecord[]> {
  return checkedStep(messages, { deadlineMs }, function* () {
    const { records } = yield* waitFor({ is: 'messages', all }, deadlineMs)
    if (records === undefined) throw new NotReached('the messages were not named')
    return records
  })
}

/**
 * Waits until the pattern matches a message between nodes, and returns the first match. Throws NotReached after the
 * deadline.
 * @example
 * const sinceNs = yield* steps.now()
 * const record = yield* steps.message({ type: 'append', from: ['n1'], withEntries: true, sinceNs }, 5_000)
 */
export function message(pattern: MessagePattern, deadlineMs: number): Step<TraceRecord> {
  return checkedStep(message, { deadlineMs }, function* () {
    const [record] = yield* messages([pattern], deadlineMs)
    if (record === undefined) throw new NotReached('the message was not named')
    return record
  })
}

/**
 * Waits until each of these nodes answers a client call that needs the cluster. Throws NotReached after the deadline.
 * @example
 * yield* steps.ready(['n1', 'n2', 'n3'], 30_000)
 */
export function ready(nodes: readonly string[], deadlineMs: number): Step<void> {
  return checkedStep(ready, { nodes, deadlineMs }, function* () {
    yield* waitFor({ is: 'ready', nodes }, deadlineMs)
  })
}

/**
 * Waits until these nodes have all applied the same index, which is at least `indexAtLeast`. Throws NotReached after
 * the deadline.
 * @example
 * const { lastIndex } = yield* steps.statusOf('n1')
 * yield* steps.caughtUp(['n1', 'n2', 'n3'], lastIndex, 5_000)
 */
export function caughtUp(nodes: readonly string[], indexAtLeast: number, deadlineMs: number): Step<void> {
  return checkedStep(caughtUp, { nodes, deadlineMs }, function* () {
    yield* waitFor({ is: 'caught-up', nodes, indexAtLeast }, deadlineMs)
  })
}

/**
 * Returns the leader, term and indexes that the node reports. Throws NotReached if the node does not answer.
 * @example
 * const { term, lastIndex } = yield* steps.statusOf('n1')
 */
export function statusOf(node: string): Step<NodeStatus> {
  return checkedStep(statusOf, { nodes: [node] }, function* (): Step<NodeStatus> {
    const { statuses } = yield { do: 'status' }
    const status = statuses?.find((each) => each.node === node)
    if (status === undefined) throw new NotReached(`${node} does not say how it stands`)
    return status
  })
}

function* waitFor(condition: Condition, deadlineMs: number): Step<NonNullable<ScriptAnswer['met']>> {
  const { met, seen } = yield { do: 'wait-for', condition, deadlineMs }
  if (met === undefined)
    throw new NotReached(
      `ordeal waited ${deadlineMs} ms in vain for ${conditionText(condition)} (${seen ?? 'nothing was seen'})`,
    )
  return met
}

function required({ timeNs, impugned }: ScriptAnswer, what: string): number {
  if (impugned === undefined) return timeNs
  // A measurement that is no text means little in a sentence, and the history has it.
  throw new NotReached(`a measurement did not confirm ${what}${impugned.startsWith('"') ? `: ${impugned}` : ''}`)
}
