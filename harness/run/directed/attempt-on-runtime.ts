/**
 * Runs one attempt of a directed scenario on a running cluster. Containers and the simulator share these phases:
 *
 * 1. The main phase runs the scenario's script. If the script stops early, the reason is noted and the attempt
 *    continues.
 * 2. The recovery phase heals all faults.
 * 3. The final phase makes the commit index durable, and reads from every node.
 */

import { ScriptConductor } from '../../conductor/script-conductor.ts'
import {
  type DirectedScenario,
  type NoteRecorder,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../contracts/script.ts'
import type { ScriptRuntime, Steps } from '../../contracts/script-runtime.ts'
import {
  caughtUp,
  cut,
  ready,
  resume,
  rules,
  SCRIPT_KEY,
  type Step,
  start,
  statusOf,
  succeed,
} from '../../contracts/script-steps.ts'
import type { Op } from '../../core/history/op.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import { directedObject } from '../../workloads/directed.ts'

/** This deadline covers all phases of an attempt. The longest scenario needs a third of it. */
const ATTEMPT_DEADLINE_MS = 180_000
const READY_MS = 60_000
/**
 * The key of the two writes that make the commit index durable before the final reads. It is separate, so that they do
 * not overwrite what the script wrote.
 */
const FLUSH_KEY = 'flush'

export type AttemptParts = {
  readonly scenario: DirectedScenario
  readonly form: string
  readonly runtime: ScriptRuntime
  readonly record: (op: Op) => void
  readonly onStep?: (text: string) => void
}

export type AttemptTrace = {
  readonly notes: ScriptNotes
  /** Why the script, the healing or the final reads stopped early, with one line for each that did. */
  readonly reasons: readonly string[]
  readonly conductor: ScriptConductor
}

export function* runAttemptOnRuntime({ scenario, form, runtime, record, onStep }: AttemptParts): Steps<AttemptTrace> {
  const { object } = scenario
  const { nodes, messages } = runtime.cluster
  const conductor = new ScriptConductor({
    runtime,
    schema: directedObject(scenario).schema,
    record,
    deadlineMs: ATTEMPT_DEADLINE_MS,
    ...(object === undefined ? {} : { ready: object.ready }),
  })
  const { notes, tell } = newNotes()
  const context = { nodes, form, tell }
  const reasons: string[] = []
  conductor.phase('main')
  onStep?.('the script')
  yield* runPhase('the script', scenario.script(context), conductor, reasons)
  conductor.phase('recovery')
  onStep?.('healing')
  const { members } = conductor.faults
  const isHealed = yield* runPhase(
    'healing',
    heal(members, conductor.faults, messages !== undefined),
    conductor,
    reasons,
  )
  conductor.phase('final')
  // Make the final reads if the cluster was healed. They happen even if the script stopped early, because they may show
  // a violation by themselves.
  if (isHealed) {
    onStep?.('the closing reads')
    yield* runPhase(
      'the closing reads',
      (object?.closing ?? (scenario.workload === undefined ? closingReads : finalReads))({
        ...context,
        nodes: members,
      }),
      conductor,
      reasons,
    )
  }
  return { notes, reasons, conductor }
}

/**
 * Runs a script and returns true if it finished. Otherwise it adds the reason to `reasons`. This is not a closure,
 * because V8 would keep the captured simulated cluster alive until its next full garbage collection.
 */
function* runPhase(step: string, script: Script, conductor: ScriptConductor, reasons: string[]): Steps<boolean> {
  try {
    yield* conductor.run(script)
    return true
  } catch (error) {
    if (!(error instanceof NotReached)) throw error
    reasons.push(`${step}: ${error.message}`)
    return false
  }
}

/**
 * Creates the notes in which a script records its nodes' roles, key operations and times for the later checks, and the
 * recorder that fills them. The notes survive a script that stops early.
 */
function newNotes(): { readonly notes: ScriptNotes; readonly tell: NoteRecorder } {
  const roles: Record<string, string> = {}
  const numbers: Record<string, number> = {}
  const operations: Record<string, number> = {}
  const moments: ScriptNotes['moments'][number][] = []
  const tell: NoteRecorder = {
    role(name, node) {
      roles[name] = node
    },
    number(name, value) {
      numbers[name] = value
    },
    operation(name, index) {
      operations[name] = index
    },
    moment(name, timeNs, sentence) {
      moments.push({ name, timeNs, ...(sentence !== undefined && { sentence }) })
    },
  }
  return { notes: { roles, numbers, operations, moments }, tell }
}

/**
 * Heals every fault, and waits until the nodes are ready. `byMessages` is true if the cluster has message rules to
 * clear.
 */
function* heal(
  nodes: readonly string[],
  { dead, paused }: { readonly dead: readonly string[]; readonly paused: readonly string[] },
  byMessages: boolean,
): Step<void> {
  if (byMessages) yield* rules()
  if (paused.length > 0) yield* resume(...paused)
  yield* cut({})
  if (dead.length > 0) yield* start(...dead)
  yield* ready(nodes, READY_MS)
}

/**
 * Writes twice before the final reads. A member logs its commit index, but syncs it only with the next entries (etcd:
 * server/storage/wal Save, MustSync). So the second write makes the first one's commit durable everywhere.
 */
function* closingReads({ nodes, tell }: Pick<ScriptContext, 'nodes' | 'tell'>): Step<void> {
  const [first = ''] = nodes
  for (const value of [1, 2]) yield* succeed(first, { f: 'write', key: FLUSH_KEY, value }, 10_000)
  const { lastIndex } = yield* statusOf(first)
  yield* caughtUp(nodes, lastIndex, 20_000)
  yield* finalReads({ nodes, tell })
}

function* finalReads({ nodes, tell }: Pick<ScriptContext, 'nodes' | 'tell'>): Step<void> {
  for (const node of nodes) {
    const { operation } = yield* succeed(node, { f: 'read', key: SCRIPT_KEY, value: null }, 10_000)
    tell.operation(`final-${node}`, operation)
  }
}
