/** Injects one fault, verifies that it took effect, heals it, and records each in the history. Random and scripted faults share this. */
import type { AppliedFault, FaultFamily, FaultStep } from '../../harness/contracts/nemesis.ts'
import type { Measurement, PortStep } from '../../harness/contracts/ports.ts'
import type { AppliedDetail } from '../../harness/core/faults/applied-detail.ts'
import type { FaultPhase } from '../../harness/core/faults/fault.ts'
import type { Json } from '../../harness/core/json.ts'
import type { Ask, Task } from './ask.ts'

/** The steps of these fault mechanisms are slow, because they wait for a server or a command to finish. */
const SLOW_PORTS: readonly PortStep['port'][] = ['shutdown', 'data', 'inside']

export type Measured = readonly (Measurement | undefined)[]

/** A fault in force whose heal has not begun. */
export type Holder = { readonly family: FaultFamily; readonly applied: AppliedFault }

/** The fields that all ops of one fault share. */
export type FaultLabel = { readonly family: string; readonly fault: number; readonly target: string }

export function recordOf(
  { family, fault, target }: FaultLabel,
  phase: FaultPhase,
  nodes: readonly string[],
  detail: Json = null,
): Ask {
  return { ask: 'record', family, value: { fault, phase, target, nodes, detail } }
}

/**
 * Performs the actions that inject or heal a fault, and returns the results of any checks among them. It does not
 * restart or resume a node that another active fault (`others`) has killed or paused, since that would end both faults.
 */
export function* performAll(steps: readonly FaultStep[], others: () => readonly Holder[] = () => []): Task<Measured> {
  const measured: (Measurement | undefined)[] = []
  for (const step of steps) {
    if ('port' in step) for (const free of withoutHeld(step, others)) yield { ask: 'perform', step: free }
    else if (step.do === 'wait') yield { ask: 'wait', ms: step.ms }
    else if (step.do === 'measure') measured.push((yield { ask: 'measure', check: step.check }).measurement)
    else measured.push(yield* awaitReady(step.withinMs))
  }
  return measured
}

function withoutHeld(step: PortStep, others: () => readonly Holder[]): readonly PortStep[] {
  if (step.port !== 'process' || (step.do !== 'start' && step.do !== 'resume')) return [step]
  const heals = others().flatMap(({ family, applied }) => family.heal(applied))
  const held = heals.flatMap((heal) => (heal.port === 'process' && heal.do === step.do ? heal.nodes : []))
  if (held.length === 0) return [step]
  const nodes = step.nodes.filter((node) => !held.includes(node))
  return nodes.length === 0 ? [] : [{ ...step, nodes }]
}

/** A wait for the nodes to answer that times out is noted, but does not make the fault unconfirmed. */
function* awaitReady(withinMs: number): Task<Measurement> {
  const { failure } = yield { ask: 'ready', withinMs }
  // Keep only the first line of the error. The rest is the unresponsive node's log, which the run stores anyway.
  const [why] = failure?.split('\n', 1) ?? []
  return { holds: true, detail: why === undefined ? 'all answer' : `not all answer: ${why}` }
}

export function* measureAll(family: FaultFamily, applied: AppliedFault): Task<Measured> {
  const measured: (Measurement | undefined)[] = []
  for (const check of family.verify(applied)) measured.push((yield { ask: 'measure', check }).measurement)
  return measured
}

export function isConfirmed(measured: Measured): boolean {
  return measured.length > 0 && measured.every((measurement) => measurement?.holds === true)
}

export function recordMeasured(label: FaultLabel, nodes: readonly string[], measured: Measured): Ask {
  const details = measured.map((measurement) => measurement?.detail ?? 'not measured')
  return recordOf(label, isConfirmed(measured) ? 'verified' : 'impugned', nodes, details)
}

/** Returns true if these steps wait for a server, a command or a time, so that they may last for seconds. */
export function takesTime(steps: readonly FaultStep[]): boolean {
  return steps.some((step) => ('port' in step ? SLOW_PORTS.includes(step.port) : step.do !== 'measure'))
}

/**
 * Returns the detail of a fault's `applied` op. The op is recorded after the injection, so the detail says when a slow one
 * began. It also lists the chosen nodes if the fault hit others, because a plan that replays the run must choose the same ones.
 */
export function appliedDetail(
  steps: readonly FaultStep[],
  [beganNs, doneNs]: readonly [number, number],
  chosen: readonly string[],
  hit: readonly string[],
): AppliedDetail | null {
  const differs = chosen.join() !== hit.join()
  const began = takesTime(steps) ? { beganNs } : doneNs > beganNs && { firstStepNs: beganNs }
  return began || differs ? { ...began, ...(differs && { chosen }) } : null
}
