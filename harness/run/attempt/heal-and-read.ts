/** After an attempt's script, the recovery phase heals all faults, and the final phase reads from every node. */

import type { Task } from '../../../nemesis/tasks/ask.ts'
import type { HostingRuntime, ScriptConductor } from '../../conductor/script-conductor.ts'
import { StoppedByAssertion } from '../../conductor/script-verbs.ts'
import { firstToServe } from '../../contracts/outside-steps.ts'
import { type NoteRecorder, NotReached, type Script, type ScriptContext } from '../../contracts/script.ts'
import type { Steps } from '../../contracts/script-runtime.ts'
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
import { type OpSchema, schemaProblem } from '../../core/history/op-schema.ts'
import { nodesWithClients } from '../../core/roles.ts'
import {
  type Attempted,
  checksOf,
  hasClosingReads,
  isFromOutside,
  nodesOfScript,
  readsRaftLogs,
} from './attempt-clients.ts'

const READY_MS = 60_000
const CLOSING_MS = 10_000
/** Nodes whose logs contradict each other may never agree again, and a long wait for them cannot change the verdict. */
const CLOSING_AFTER_VIOLATION_MS = 500
/**
 * The key of the two writes that make the commit index durable before the final reads. It is separate, so that they do
 * not overwrite what the script wrote.
 */
const FLUSH_KEY = 'flush'

export type HealAndReadParts = Attempted & {
  readonly runtime: HostingRuntime
  readonly onStep?: (text: string) => void
  /** Returns true if the members' logs contradict each other. Only the simulator can read the logs while the nodes run. */
  readonly areLogsContradictory?: () => boolean
}

/** Returns true if every fault was healed. */
export function* healAndRead(
  parts: HealAndReadParts,
  conductor: ScriptConductor,
  tell: NoteRecorder,
  stops: NotReached[],
): Steps<boolean> {
  const { scenario, spec, runtime, onStep } = parts
  const { verbs, load } = conductor
  conductor.phase('recovery')
  onStep?.('healing')
  // If the workload has no register to read as a readiness probe, the system's own probe is used.
  const canRead = load === undefined || hasRegisters(checksOf(parts).facts.schema)
  const probe = canRead || scenario.object !== undefined ? 'clients' : 'system'
  const isHealed = yield* runPhase(
    'healing',
    heal(
      parts,
      conductor,
      runtime.cluster.messages !== undefined,
      isFromOutside(parts) && load === undefined ? 'none' : probe,
    ),
    stops,
  )
  conductor.phase('final')
  // Make the final reads if the cluster was healed. They happen even if the script stopped early, because they may show
  // a violation by themselves.
  if (isHealed) {
    onStep?.('the closing reads')
    runtime.renewClients?.()
    if (load !== undefined) yield* load.finalReads()
    const closing = closingOf(parts, canRead ? conductor.keys : [], {
      nodes: nodesOfScript(parts, verbs.commands.members),
      form: spec.form,
      tell,
      deadlineMs: parts.areLogsContradictory?.() === true ? CLOSING_AFTER_VIOLATION_MS : CLOSING_MS,
    })
    yield* runPhase('the closing reads', conductor.run(closing), stops)
  }
  return isHealed
}

function hasRegisters(schema: OpSchema): boolean {
  return schema['read']?.keyed === true && schemaProblem(schema, 'read', 'invoke', null) === undefined
}

/**
 * Runs a phase and returns true if it finished. Otherwise it adds the reason to `stops`. This is not a closure,
 * because V8 would keep the captured simulated cluster alive until its next full garbage collection.
 */
export function* runPhase(step: string, phase: Steps<void>, stops: NotReached[]): Steps<boolean> {
  try {
    yield* phase
    return true
  } catch (error) {
    if (!(error instanceof NotReached)) throw error
    // A failed assertion is a result of its own, and no reason for another try.
    if (!(error instanceof StoppedByAssertion)) stops.push(new NotReached(`${step}: ${error.message}`, error.retrying))
    return false
  }
}

/**
 * Heals every fault, and waits until the nodes are ready. `byMessages` also clears the rules that intercept messages between nodes. `probe`
 * picks the readiness test: a client's request, the system's own test, or none, which leaves the waiting to the final reads.
 */
function* heal(
  parts: Attempted,
  conductor: ScriptConductor,
  byMessages: boolean,
  probe: 'clients' | 'system' | 'none',
): Steps<void> {
  const { verbs } = conductor
  const { commands } = verbs
  yield* verbs.heal()
  yield* conductor.run(undo(commands.waitingFor('resume'), commands.waitingFor('start'), byMessages))
  if (probe === 'none') return
  if (probe === 'clients')
    return yield* conductor.run(ready(nodesOfScript(parts, commands.members), parts.spec.recoveryMs ?? READY_MS))
  const failure = yield* verbs.complete(whyNotReady())
  if (failure !== undefined) throw new NotReached(failure)
}

/** A clock that `steps.clockRate` has changed stays so until the end of the attempt. */
function* undo(paused: readonly string[], dead: readonly string[], byMessages: boolean): Step<void> {
  if (byMessages) yield* rules()
  if (paused.length > 0) yield* resume(...paused)
  yield* cut({})
  if (dead.length > 0) yield* start(...dead)
}

function* whyNotReady(): Task<string | undefined> {
  return (yield { ask: 'ready' }).failure?.split('\n', 1)[0]
}

type FinalPhase = Omit<ScriptContext, 't'> & { readonly deadlineMs: number }

/** The final phase reads all `keys` that the script used, for the checkers. The scenario's own checks need only SCRIPT_KEY. */
function closingKeys({ scenario, spec }: Attempted, keys: readonly string[]): readonly string[] {
  return scenario.facts === undefined || spec.load !== undefined ? [...keys] : [SCRIPT_KEY]
}

function* closingOf(attempted: Attempted, keys: readonly string[], closing: FinalPhase): Script {
  const {
    scenario,
    system,
    spec: { load },
  } = attempted
  if (scenario.object !== undefined) return yield* scenario.object.closing(closing)
  // The closing reads include SCRIPT_KEY.
  if (hasClosingReads(attempted) && scenario.facts) return
  const isFlushed = readsRaftLogs(scenario, load?.workload)
  if (isFlushed) yield* flush(closing)
  for (const key of closingKeys(attempted, isFlushed ? [...keys, FLUSH_KEY] : keys))
    if (isFromOutside(attempted))
      yield* firstToServe(nodesWithClients(closing.nodes, system.roles), { f: 'read', key, value: null }, READY_MS)
    else yield* finalReads(key, closing)
}

/**
 * Writes twice before the final reads. A member logs its commit index, but syncs it only with the next entries (etcd:
 * server/storage/wal Save, MustSync). So the second write makes the first one's commit durable everywhere.
 */
function* flush({ nodes, deadlineMs }: FinalPhase): Step<void> {
  const [first = ''] = nodes
  for (const value of [1, 2]) yield* succeed(first, { f: 'write', key: FLUSH_KEY, value }, deadlineMs)
  const { lastIndex } = yield* statusOf(first)
  yield* caughtUp(nodes, lastIndex, 2 * deadlineMs)
}

function* finalReads(key: string, { nodes, tell, deadlineMs }: FinalPhase): Step<void> {
  for (const node of nodes) {
    const { operation } = yield* succeed(node, { f: 'read', key, value: null }, deadlineMs)
    if (key === SCRIPT_KEY) tell.operation(`final-${node}`, operation)
  }
}
