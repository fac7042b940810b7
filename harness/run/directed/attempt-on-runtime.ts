/**
 * Runs one attempt of a directed scenario on a running cluster. Containers and the simulator share these phases:
 *
 * 1. The main phase runs the scenario's script, and its workload if it has one. If the script stops early, the reason is noted and the attempt
 *    continues.
 * 2. The recovery phase heals all faults.
 * 3. The final phase makes the commit index durable, and reads from every node. A form from outside ends with closing-reads.ts.
 */

import { faultFamily, knownFamily, PLAN_FAMILIES } from '../../../nemesis/index.ts'
import { withParametersChecked } from '../../../nemesis/own-parameters.ts'
import type { Task } from '../../conductor/ask.ts'
import { type HostingRuntime, ScriptConductor } from '../../conductor/script-conductor.ts'
import type { FaultFamily } from '../../contracts/nemesis.ts'
import { firstToServe } from '../../contracts/outside-steps.ts'
import { verbsFor } from '../../contracts/plan.ts'
import {
  type ClusterAbilities,
  type DirectedScenario,
  type NoteRecorder,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../contracts/script.ts'
import { notingUnused, type UnusedSteps, unusedWarnings } from '../../contracts/script-calls.ts'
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
import { acceptsAnyFunction } from '../../contracts/workload.ts'
import type { Op } from '../../core/history/op.ts'
import { type OpSchema, schemaProblem } from '../../core/history/op-schema.ts'
import { checkedScript } from '../../core/plan/checked-script.ts'
import { overdueWarnings } from '../../core/results/overdue-steps.ts'
import type { Retrying, Stall } from '../../core/results/script-record.ts'
import type { StepRecord } from '../../core/results/step-record.ts'
import { nodesWithClients } from '../../core/roles.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import {
  ATTEMPT_DEADLINE_MS,
  type Attempted,
  checksOf,
  hasClosingReads,
  hasReleasedSeeds,
  isFromOutside,
  loadOf,
  readsRaftLogs,
} from './attempt-clients.ts'
import { type Closing, closingReads } from './closing-reads.ts'
import { ServiceWatch } from './service-watch.ts'
import { noteStall } from './stall.ts'

/** A black-box scenario may need ten elections, and each may take 20 s. Every one of its waits has a limit of its own. */
const OUTSIDE_DEADLINE_MS = 900_000
const READY_MS = 60_000
const CLOSING_MS = 10_000
/** Nodes whose logs contradict each other may never agree again, and a long wait for them cannot change the verdict. */
const CLOSING_AFTER_VIOLATION_MS = 500
/**
 * The key of the two writes that make the commit index durable before the final reads. It is separate, so that they do
 * not overwrite what the script wrote.
 */
const FLUSH_KEY = 'flush'
/** The top of the report lists at most this many steps. */
const STEPS_TOLD = 20

export type AttemptParts = Attempted & {
  /** The seed of the workload, and of the random choices in the script's fault steps. */
  readonly seed: number
  readonly runtime: HostingRuntime
  readonly record: (op: Op) => void
  readonly onStep?: (text: string) => void
  /** This is false if the host cannot delay packets. */
  readonly canDelay?: boolean | undefined
  /** Returns true if the members' logs contradict each other. Only the simulator can read the logs while the nodes run. */
  readonly areLogsContradictory?: () => boolean
  /** Returns true if the simulator has seen a violation. A stall would only follow from it, so none is looked for. */
  readonly isConvicted?: () => boolean
  /** This is called before the closing reads of a form from outside. */
  readonly onClosing?: () => void
}

export type AttemptTrace = {
  readonly notes: ScriptNotes
  /** Why the script, the healing or the final reads stopped early, with one line for each that did. */
  readonly reasons: readonly string[]
  readonly isScriptDone: boolean
  readonly retrying: Retrying
  readonly warnings: readonly string[]
  readonly conductor: ScriptConductor
  readonly closing: Closing | undefined
  readonly stall: Stall | undefined
  readonly hasProbed: boolean
}

export function* runAttemptOnRuntime(parts: AttemptParts): Steps<AttemptTrace> {
  const { scenario, spec, seed, runtime, record, onStep } = parts
  const { object } = scenario
  const nodes = nodesOfScript(parts, runtime.cluster.nodes)
  const { schema } = checksOf(parts).facts
  // A family such as `lag` has a verb of its own, which a family of that name in this list would replace.
  const families = familiesOf(scenario, spec.form).filter((family) => !PLAN_FAMILIES.includes(family))
  const ops: Op[] = []
  const watch = hasClosingReads(parts) ? new ServiceWatch(runtime, parts) : undefined
  const conductor = new ScriptConductor({
    runtime,
    schema,
    record(op) {
      if (watch !== undefined) ops.push(op)
      watch?.note(op)
      record(op)
    },
    deadlineMs: (isFromOutside(parts) ? OUTSIDE_DEADLINE_MS : ATTEMPT_DEADLINE_MS) + 3 * (spec.recoveryMs ?? 0),
    patience: watch?.patience,
    ...(object === undefined ? {} : { ready: object.ready }),
    load: loadOf(parts, seed),
    seed,
    roles: parts.system.roles,
    family: (type) => families.map(withParametersChecked).find((family) => family.type === type) ?? knownFamily(type),
  })
  const { verbs, load } = conductor
  const { notes, tell } = newNotes(onStep)
  const context = contextOf({ nodes, form: spec.form, tell, cluster: abilitiesOf(parts) }, conductor, families)
  const stops: NotReached[] = []
  conductor.phase('main')
  onStep?.('the script')
  load?.start()
  const unused: UnusedSteps = new Map()
  const script = checkedScript(() => scenario.script(context))
  const members = () => nodesWithClients(verbs.commands.members, parts.system.roles)
  const look = hasReleasedSeeds(parts) ? undefined : watch && (() => watch.look(members(), conductor))
  const isScriptDone = yield* runPhase('the script', conductor.runWithSteps(notingUnused(script, unused), look), stops)
  yield* verbs.stop()
  if (watch && !isScriptDone) yield* noteStall({ conductor, watch, members: members(), ops }, stops)
  if (verbs.isArmed && notes.moments.every(({ sentence }) => sentence === undefined))
    tellSteps(verbs.runner.log.steps, tell)
  if (load !== undefined) yield* load.stop()
  const isHealed = yield* healAndRead(parts, conductor, tell, stops)
  let closing: Closing | undefined
  if (isHealed && watch?.hasServed && !stops[0]?.retrying.isHopeless) {
    parts.onClosing?.()
    closing = yield* closingReads({ conductor, watch, members: members(), ops })
    if (closing.reads?.length === 0 || closing.isUnserved !== undefined)
      stops.push(new NotReached(`the closing reads: ${closing.problem}`, { triesMax: 2 }))
  }
  // Unexecuted steps cause no warning if the attempt stopped early, since it may not have reached them.
  const warnings = [...(stops.length === 0 ? unusedWarnings(unused) : []), ...overdueWarnings(verbs.runner.log.steps)]
  return { notes, isScriptDone, conductor, closing, ...endingOf(stops, warnings, closing, watch) }
}

function endingOf(
  stops: readonly NotReached[],
  ofScript: readonly string[],
  closing?: Closing,
  watch?: ServiceWatch,
): Pick<AttemptTrace, 'reasons' | 'retrying' | 'warnings' | 'stall' | 'hasProbed'> {
  const [warnings, stall] = [[...ofScript, ...(watch?.warnings ?? [])], watch?.stall]
  if (stops.length === 0 && closing?.problem)
    warnings.push(`Not every member was seen to lead during the closing reads: ${closing.problem}.`)
  // A try on a new cluster would erase the stall.
  const retrying = { ...stops[0]?.retrying, ...(stall && { triesMax: 1 }) }
  return {
    reasons: stops.map(({ message }) => message),
    retrying,
    warnings,
    stall,
    hasProbed: watch?.hasProbed === true,
  }
}

/** A scenario about one system expects each node to be a server, but a compose project may have other services too. */
function nodesOfScript({ scenario, spec }: Attempted, nodes: readonly string[]): readonly string[] {
  return spec.attached && scenario.systems ? nodesWithClients(nodes, spec.roles) : nodes
}

function abilitiesOf({ system, spec, runtime: { cluster }, canDelay = true }: AttemptParts): ClusterAbilities {
  return {
    members: nodesWithClients(cluster.nodes, system.roles),
    ...(!acceptsAnyFunction(system) && { functions: system.functions }),
    isSimulated: system.runtime === 'sim',
    canDelay: canDelay && cluster.ports.names.includes('quality'),
    ...(cluster.terms && { reportsStatus: true }),
    ...(spec.weakReads && { hasWeakReads: true }),
  }
}

/** Returns true if every fault was healed. */
function* healAndRead(
  parts: AttemptParts,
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

/** Returns the fault families that the scenario and its variant declare in `uses`. Throws UsageError UNKNOWN_NEMESIS. */
export function familiesOf({ uses = [], forms }: DirectedScenario, form?: string): readonly FaultFamily[] {
  const ofForm = forms.find(({ name }) => name === form)?.uses ?? []
  return [...uses, ...ofForm].map((family) =>
    typeof family === 'string' ? (knownFamily(family) ?? faultFamily(family)) : family,
  )
}

/**
 * Starts watching for the events that trigger fault steps only when the script first accesses the plan API (`t`), usually in its
 * first line. Polling for the leader costs many requests a second, which scripts without such steps should not pay.
 */
function contextOf(
  known: Omit<ScriptContext, 't'>,
  { verbs }: ScriptConductor,
  families: FaultFamily[],
): ScriptContext {
  const t = verbsFor(families)
  return {
    ...known,
    get t() {
      verbs.arm()
      return t
    },
  }
}

/** Gives the report a sequence of events for a script that has not described its own. */
function tellSteps(steps: readonly StepRecord[], tell: NoteRecorder): void {
  for (const [i, { text, nodes, beganNs }] of steps.slice(0, STEPS_TOLD).entries()) {
    const where = text.endsWith(nodes.join(', ')) ? '' : ` (${nodes.join(', ')})`
    const more = i === STEPS_TOLD - 1 && steps.length > STEPS_TOLD ? `; ${steps.length - STEPS_TOLD} more followed` : ''
    tell.moment(text, beganNs, `At ${(beganNs / 1e9).toFixed(3)} s: ${text}${where}${more}.`)
  }
}

/**
 * Runs a phase and returns true if it finished. Otherwise it adds the reason to `stops`. This is not a closure,
 * because V8 would keep the captured simulated cluster alive until its next full garbage collection.
 */
function* runPhase(step: string, phase: Steps<void>, stops: NotReached[]): Steps<boolean> {
  try {
    yield* phase
    return true
  } catch (error) {
    if (!(error instanceof NotReached)) throw error
    stops.push(new NotReached(`${step}: ${error.message}`, error.retrying))
    return false
  }
}

/**
 * Creates the notes in which a script records its nodes' roles, key operations and times for the later checks, and the
 * recorder that fills them. The notes survive a script that stops early.
 */
function newNotes(onStep: AttemptParts['onStep']): { readonly notes: ScriptNotes; readonly tell: NoteRecorder } {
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
    moment(name, timeNs, sentence, scene) {
      moments.push({ name, timeNs, ...(sentence !== undefined && { sentence }), ...(scene && { scene }) })
      if (scene !== undefined) onStep?.(`step ${moments.length + 1}, after “${sentence?.split(/[,.]/, 1)[0]}”`)
    },
  }
  return { notes: { roles, numbers, operations, moments }, tell }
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
  // The closing reads include SCRIPT_KEY. Only a released seed also reads it here, which keeps its history.
  if (hasClosingReads(attempted) && scenario.facts && !hasReleasedSeeds(attempted)) return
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
