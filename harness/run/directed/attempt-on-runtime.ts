/**
 * One play of a directed scenario on a running cluster, the same on both runtimes:
 *   main      the scenario's own script; if it stops short, that is noted and the play continues
 *   recovery  everything is healed
 *   final     what is known is made durable, and every node is read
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

/** For all parts of a play together; the longest takes a third of it. */
const PLAY_DEADLINE_MS = 180_000
const READY_MS = 60_000
/** A key of its own, so that the script's keeps what the script wrote. */
const FLUSH_KEY = 'flush'

export type AttemptParts = {
  readonly scenario: DirectedScenario
  readonly form: string
  readonly runtime: ScriptRuntime
  readonly record: (op: Op) => void
  readonly onStep?: (text: string) => void
}

export type AttemptTrace = {
  readonly story: ScriptNotes
  /** Why parts of it stopped short. */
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
    deadlineMs: PLAY_DEADLINE_MS,
    ...(object === undefined ? {} : { ready: object.ready }),
  })
  const { story, tell } = newNotes()
  const context = { nodes, form, tell }
  const reasons: string[] = []
  conductor.phase('main')
  onStep?.('the script')
  yield* play('the script', scenario.script(context), conductor, reasons)
  conductor.phase('recovery')
  onStep?.('healing')
  const { members } = conductor.faults
  const isHealed = yield* play('healing', heal(members, conductor.faults, messages !== undefined), conductor, reasons)
  conductor.phase('final')
  // Even where the script stopped short: what clients see in the end may show a violation that stands by itself.
  if (isHealed) {
    onStep?.('the closing reads')
    yield* play(
      'the closing reads',
      (object?.closing ?? (scenario.workload === undefined ? closingReads : finalReads))({
        ...context,
        nodes: members,
      }),
      conductor,
      reasons,
    )
  }
  return { story, reasons, conductor }
}

/**
 * Whether the script came to its end; if not, the reason is added. No closure: V8 keeps what a generator's closure refers to,
 * here a whole simulated cluster, until its next full collection.
 */
function* play(step: string, script: Script, conductor: ScriptConductor, reasons: string[]): Steps<boolean> {
  try {
    yield* conductor.play(script)
    return true
  } catch (error) {
    if (!(error instanceof NotReached)) throw error
    reasons.push(`${step}: ${error.message}`)
    return false
  }
}

/** A story and who tells it. It can be kept also where the script stopped short. */
function newNotes(): { readonly story: ScriptNotes; readonly tell: NoteRecorder } {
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
  return { story: { roles, numbers, operations, moments }, tell }
}

/** `byMessages`: the cluster knows message rules. `dead` and `paused`: nodes that are so still. */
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
 * Two writes, one after the other: a member writes what it knows to be committed to its log, but syncs that only with the
 * next entries (etcd: server/storage/wal Save, MustSync), so the second makes the first one's commit durable everywhere.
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
