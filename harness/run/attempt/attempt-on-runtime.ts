/**
 * Runs one attempt of a directed scenario on a running cluster. Containers and the simulator share these phases:
 *
 * 1. The main phase runs the scenario's script, and its workload if it has one. If the script stops early, the reason is noted and the attempt
 *    continues.
 * 2. The recovery phase heals all faults.
 * 3. The final phase makes the commit index durable, and reads from every node. A form from outside ends with closing-reads.ts.
 * 4. If nothing stopped early, the replicas must catch up.
 */

import { faultFamily, knownFamily, PLAN_FAMILIES } from '../../../nemesis/index.ts'
import { withParametersChecked } from '../../../nemesis/own-parameters.ts'
import type { Task } from '../../../nemesis/tasks/ask.ts'
import { ScriptConductor, type ScriptSetting } from '../../conductor/script-conductor.ts'
import type { FaultFamily } from '../../contracts/nemesis.ts'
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
import { acceptsAnyFunction } from '../../contracts/workload.ts'
import { RECOVERY_MS } from '../../core/defaults.ts'
import type { Op } from '../../core/history/op.ts'
import { checkedScript, refuseAsync } from '../../core/plan/checked-script.ts'
import { withClocksAt } from '../../core/plan/simulated-clocks.ts'
import { isUsersFile } from '../../core/plan/users-error.ts'
import { overdueWarnings } from '../../core/results/overdue-steps.ts'
import { accepts, EXITED, type Retrying, STALLED, type Stall } from '../../core/results/script-record.ts'
import type { StepRecord } from '../../core/results/step-record.ts'
import { nodesWithClients } from '../../core/roles.ts'
import type { ScriptNotes } from '../../core/script-notes.ts'
import { ServerWatch } from '../servers/server-watch.ts'
import {
  ATTEMPT_DEADLINE_MS,
  checksOf,
  hasClosingReads,
  isFromOutside,
  loadOf,
  nodesOfScript,
} from './attempt-clients.ts'
import type { AttemptFacts } from './attempt-files.ts'
import { type ClosingReads, closingReads } from './closing-reads.ts'
import { type HealAndReadParts, healAndRead, runPhase } from './heal-and-read.ts'
import { noteStall } from './stall.ts'
import { EVENTS_PER_SECOND_MAX, StallWatch } from './stall-watch.ts'

/** A black-box scenario may need ten elections, and each may take 20 s. Every one of its waits has a limit of its own. */
const OUTSIDE_DEADLINE_MS = 900_000
/** The top of the report lists at most this many steps. */
const STEPS_TOLD = 20

export type AttemptParts = HealAndReadParts & {
  /** The seed of the workload, and of the random choices in the script's fault steps. */
  readonly seed: number
  readonly record: (op: Op) => void
  /** This is false if the host cannot delay packets. */
  readonly canDelay?: boolean | undefined
  /** Returns true if the simulator has seen a violation. A stall would only follow from it, so none is looked for. */
  readonly isConvicted?: () => boolean
  /** This is called as soon as a stall of the script is proved, since the closing reads of such a store may take minutes. */
  readonly onStall?: (sentence: string) => void
}

export type AttemptTrace = {
  readonly notes: ScriptNotes
  /** Why the script, the healing or the final reads stopped early, with one line for each that did. */
  readonly reasons: readonly string[]
  readonly isScriptDone: boolean
  readonly retrying: Retrying
  readonly warnings: readonly string[]
  readonly conductor: ScriptConductor
  readonly closing: ClosingReads | undefined
  readonly stall: Stall | undefined
}

export function watchServers({
  scenario,
  spec,
  system,
  runtime,
}: Pick<AttemptParts, 'scenario' | 'spec' | 'system' | 'runtime'>): ServerWatch {
  const families = familiesOf(scenario, spec.form)
  const servers = new ServerWatch({ scenario: spec, system, families }, runtime.cluster.nodes, system.runtime !== 'sim')
  servers.noteEarlier(runtime.cluster.exitsAtStart)
  return servers
}

/** The caller can ask `servers` even if the attempt throws, and must end that watch before it stops the servers. */
export function* runAttemptOnRuntime(parts: AttemptParts, servers: ServerWatch): Steps<AttemptTrace> {
  const { scenario, system, spec, runtime, record, onStep } = parts
  const nodes = nodesOfScript(parts, runtime.cluster.nodes)
  // A family such as `lag` has a verb of its own, which a family of that name in this list would replace.
  const families = familiesOf(scenario, spec.form).filter((family) => !PLAN_FAMILIES.includes(family))
  const ops: Op[] = []
  const watch = hasClosingReads(parts) ? new StallWatch(runtime, parts) : undefined
  const conductor = new ScriptConductor({
    ...settingOf(parts, families),
    record(op) {
      if (watch !== undefined) ops.push(op)
      watch?.note(op)
      servers.noteOp(op)
      record(op)
    },
    performed: (...action) => servers.note(...action),
    patience: watch?.patience,
  })
  servers.begin(conductor.host)
  const { verbs, load } = conductor
  const { notes, tell } = newNotes(onStep)
  const context = contextOf({ nodes, form: spec.form, tell, cluster: abilitiesOf(parts) }, conductor, families)
  const stops: NotReached[] = []
  conductor.phase('main')
  onStep?.('the script')
  load?.start()
  const unused: UnusedSteps = new Map()
  const script = scriptOf(scenario, context)
  const members = () => nodesWithClients(verbs.commands.members, system.roles)
  const look = watch && (() => watch.look(members(), conductor))
  const isScriptDone = yield* runPhase('the script', conductor.runWithSteps(notingUnused(script, unused), look), stops)
  yield* verbs.stop()
  if (watch && stops.length > 0) stops.push(...(yield* noteStall({ conductor, watch, members: members(), ops })))
  if (watch?.stall?.status === 'found') parts.onStall?.(watch.stall.sentence)
  if (verbs.isArmed && notes.moments.every(({ sentence }) => sentence === undefined))
    tellSteps(verbs.runner.log.steps, tell)
  if (load !== undefined) yield* load.stop()
  yield* startAccepted(parts, conductor, servers)
  const isHealed = yield* healAndRead(parts, conductor, tell, stops)
  let closing: ClosingReads | undefined
  if (isHealed && watch?.hasServed && !stops[0]?.retrying.isHopeless) {
    closing = yield* closingReads({ conductor, watch, members: members(), ops })
    if (closing.reads?.length === 0 || closing.stall !== undefined)
      stops.push(new NotReached(`the closing reads: ${closing.stall?.sentence ?? closing.problem}`, { triesMax: 2 }))
  }
  if (stops.length === 0 && !parts.isConvicted?.()) {
    const withinMs = watch?.timeoutMs(STALLED) ?? spec.recoveryMs ?? RECOVERY_MS
    yield* runPhase('the replicas', awaitReplicas(parts, conductor, servers, withinMs), stops)
  }
  // Unexecuted steps cause no warning if the attempt stopped early, since it may not have reached them.
  const warnings = [
    ...(isScriptDone && stops.length === 0 ? unusedWarnings(unused) : []),
    ...overdueWarnings(verbs.runner.log.steps),
  ]
  return { notes, isScriptDone, conductor, closing, ...summaryOfStops(stops, warnings, closing, watch) }
}

function scriptOf(scenario: DirectedScenario, context: ScriptContext): Script {
  refuseAsync(scenario.script)
  return checkedScript(() => scenario.script(context))
}

/** Returns what a report needs of a user's own script: its failed assertions, and the steps whose lines it shows. */
export function usersScriptFacts({ verbs }: ScriptConductor): Pick<AttemptFacts, 'assertions' | 'steps' | 'waits'> {
  const { log } = verbs.runner
  const steps = log.steps.filter(({ place }) => place !== undefined && isUsersFile(place))
  return {
    ...(log.assertions.size > 0 && { assertions: [...log.assertions.keys()] }),
    ...(steps.length > 0 && { steps }),
    ...(log.waits.length > 0 && { waits: log.waits }),
  }
}

/** A real server does not come back by itself, so it would fail the attempt although its exit is accepted. */
function* startAccepted({ spec, system }: AttemptParts, { verbs }: ScriptConductor, servers: ServerWatch): Steps<void> {
  if (system.runtime === 'sim' || !accepts(spec, EXITED)) return
  const killed = verbs.commands.waitingFor('start')
  const nodes = verbs.commands.members.filter((node) => servers.isDown(node) && !killed.includes(node))
  function* start(): Task {
    yield { ask: 'perform', step: { port: 'process', do: 'start', nodes } }
  }
  if (nodes.length > 0) yield* verbs.complete(start())
}

function settingOf(parts: AttemptParts, families: readonly FaultFamily[]): Omit<ScriptSetting, 'record'> {
  const { scenario, system, spec, seed, runtime } = parts
  return {
    runtime,
    schema: checksOf(parts).facts.schema,
    deadlineMs: (isFromOutside(parts) ? OUTSIDE_DEADLINE_MS : ATTEMPT_DEADLINE_MS) + 3 * (spec.recoveryMs ?? 0),
    ...(scenario.object && { ready: scenario.object.ready }),
    load: loadOf(parts, seed),
    seed,
    roles: system.roles,
    family: (type) => families.map(withParametersChecked).find((family) => family.type === type) ?? knownFamily(type),
  }
}

/** Throws NotReached if simulated nodes flood each other meanwhile. */
function* awaitReplicas(
  { system, spec, runtime, onStep }: AttemptParts,
  { verbs }: ScriptConductor,
  servers: ServerWatch,
  withinMs: number,
): Steps<void> {
  onStep?.('the replicas')
  const seconds = Math.ceil(withinMs / 1000)
  const members = nodesWithClients(runtime.cluster.nodes, spec.roles ?? system.roles)
  const remaining = members.filter((node) => verbs.commands.members.includes(node))
  const lastEvent = (runtime.events ?? 0) + seconds * EVENTS_PER_SECOND_MAX
  const isFlooded = () => (runtime.events ?? 0) > lastEvent
  if (!(yield* verbs.completeUnless(servers.awaitReplicas(remaining, seconds * 1000), isFlooded)))
    throw new NotReached('the nodes flood each other with messages, and one stays behind', { triesMax: 1 })
}

function summaryOfStops(
  stops: readonly NotReached[],
  ofScript: readonly string[],
  closing?: ClosingReads,
  watch?: StallWatch,
): Pick<AttemptTrace, 'reasons' | 'retrying' | 'warnings' | 'stall'> {
  const [warnings, stall] = [[...ofScript, ...(watch?.warnings ?? [])], watch?.stall]
  if (stops.length === 0 && closing?.problem)
    warnings.push(`Not every member was seen to lead during the closing reads: ${closing.problem}.`)
  // A try on a new cluster would erase the stall.
  const retrying = { ...stops[0]?.retrying, ...(stall && { triesMax: 1 }) }
  return { reasons: stops.map(({ message }) => message), retrying, warnings, stall }
}

function abilitiesOf({ system, spec, runtime: { cluster }, canDelay = true }: AttemptParts): ClusterAbilities {
  return {
    members: nodesWithClients(cluster.nodes, system.roles),
    ...(!acceptsAnyFunction(system) && { functions: system.functions }),
    canDelay: canDelay && cluster.ports.names.includes('quality'),
    ...(cluster.terms && { reportsStatus: true }),
    ...(spec.weakReads && { hasWeakReads: true }),
    ...(spec.electionMs !== undefined && { electionMs: spec.electionMs }),
  }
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
      const step = `step ${moments.length + 1}, after “${sentence?.split(/[,.]/, 1)[0]}”`
      // The script calls this function, but the progress that it prints needs the real clocks.
      if (scene !== undefined) withClocksAt(undefined, () => onStep?.(step))
    },
  }
  return { notes: { roles, numbers, operations, moments }, tell }
}
