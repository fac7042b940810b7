/** Describes the plans of a run and their steps, in the same words for the terminal and the page. */

import { placeText } from '../harness/core/plan/text.ts'
import { PLAN_CHECKER, type RunRecord } from '../harness/core/results/record.ts'
import type { StepRecord } from '../harness/core/results/step-record.ts'
import { count, counted, duration, listed, seconds } from './format.ts'
import { clipped } from './visible.ts'

const MOST_PLANS = 4
/** Timers are not more exact than this, so a step with less delay counts as on time. */
const ON_TIME_NS = 1e6

/** The short terminal report mentions that a step was late only if the delay is at least this many nanoseconds. */
export const NOTABLE_NS = 1e8

export function planNames({ scenario, steps = [] }: RunRecord): readonly string[] {
  return [
    ...new Set(
      (scenario.plans?.map(({ name }) => name) ?? steps.map(({ plan }) => plan)).map((name) => clipped(name, 40)),
    ),
  ]
}

/** Returns 'plan failover' or 'plans a and b', or undefined if the run had no plan. */
export function plansText(record: RunRecord): string | undefined {
  const names = planNames(record)
  // A plan without a name of its own would read 'plan plan'.
  if (names.join() === 'plan') return 'custom plan'
  if (names.length > MOST_PLANS) return counted(names.length, 'plan')
  return names.length === 0 ? undefined : `${names.length === 1 ? 'plan' : 'plans'} ${listed(names)}`
}

/** Returns true if a step did not happen as its plan says, or if a plan tested nothing. */
export function isPlanInDoubt({ results }: RunRecord): boolean {
  return results.some(({ checker, verdict }) => checker === PLAN_CHECKER && verdict === 'unknown')
}

/** Returns how late a step began, not counting a wait for a role such as leader. A trigger is an event, and is never late. */
export function latenessNs({ did, plannedNs, waitedNs = 0, beganNs }: StepRecord): number {
  return did === 'trigger' ? 0 : Math.max(0, beganNs - plannedNs - waitedNs)
}

function overdueNs({ overdue }: StepRecord): number {
  return overdue?.byNs ?? 0
}

export function latenessText(lateNs: number): string {
  return lateNs < ON_TIME_NS ? 'on time' : `${duration(lateNs)} late`
}

/** Returns the steps that were late, the worst first. */
export function lateSteps(steps: readonly StepRecord[]): readonly StepRecord[] {
  return steps.filter((step) => latenessNs(step) >= ON_TIME_NS).sort((a, b) => latenessNs(b) - latenessNs(a))
}

/** Returns 'failover.yaml:3'. A plan that was given as a value has only its name. */
export function placeOf({ place, plan }: StepRecord): string {
  if (place === undefined) return clipped(plan, 60)
  const file = clipped(place.file.replace(/^.*[/\\]/, ''), 60)
  return placeText({ ...place, file })
}

export function stepTitle({ did, text }: StepRecord): string {
  return `${did === 'trigger' ? 'trigger: ' : ''}${clipped(text, 120)}`
}

/** Returns the step with the nodes that it hit, such as 'kill leader (n2)', unless its text ends with them already. */
export function withNodes(text: string, nodes: string): string {
  const isNamed = text.replace(/ and | <?-> /g, ', ').endsWith(` ${nodes}`)
  return nodes === '' || isNamed ? text : `${text} (${nodes})`
}

/** Returns notes on a plan step: when its triggering event occurred, how long it waited for a target node, and how often it flapped. */
export function stepNotes({ did, plannedNs, beganNs, waitedNs = 0, flaps }: StepRecord): readonly string[] {
  return [
    ...(did === 'trigger' && beganNs - plannedNs >= ON_TIME_NS ? [`the event was at ${seconds(plannedNs)}`] : []),
    ...(waitedNs < ON_TIME_NS ? [] : [`waited ${duration(waitedNs)} for a node with its role`]),
    ...(flaps === undefined ? [] : [`${counted(flaps.count, 'flap')}, ${count(flaps.confirmed)} confirmed`]),
  ]
}

/** Returns a text such as 'injected 2 faults and healed 1; steps began at most 3.0 ms late (failover.yaml:2)'. It is absent without a plan. */
export function stepSummary(record: RunRecord, notableNs = 0): string | undefined {
  const { steps } = record
  // The plan's steps are missing if the run's results were rebuilt from its history file alone.
  if (steps === undefined) return undefined
  if (steps.length === 0) return 'no fault was injected and no trigger fired'
  const { inject = [], heal, trigger } = Object.groupBy(steps, ({ did }) => did)
  const kinds = [
    `injected ${counted(inject.length, 'fault')}`,
    ...(heal ? [`healed ${count(new Set(heal.map(({ fault }) => fault)).size)}`] : []),
    ...(trigger ? [`waited for ${counted(trigger.length, 'event')}`] : []),
  ]
  if (steps.every((step) => Math.max(latenessNs(step), overdueNs(step)) < notableNs)) return listed(kinds)
  const [worst] = lateSteps(steps)
  const [oldest] = steps.filter((step) => overdueNs(step) > 0).sort((a, b) => overdueNs(b) - overdueNs(a))
  if (oldest !== undefined && (worst === undefined || overdueNs(oldest) > latenessNs(worst)))
    return `${listed(kinds)}; a step was reached ${latenessText(overdueNs(oldest))} for its event (${placeOf(oldest)})`
  if (worst !== undefined)
    return `${listed(kinds)}; steps began at most ${latenessText(latenessNs(worst))} (${placeOf(worst)})`
  return `${listed(kinds)}${steps.every(({ did }) => did === 'trigger') ? '' : `; ${steps.length === 1 ? 'it' : 'all'} began on time`}`
}

/** Counts the events that faults were timed to hit, as in 'leader elected (3) and node started (1)', if the run had such faults. */
export function momentsText({ results }: RunRecord): string | undefined {
  const moments = results.find(({ checker }) => checker === PLAN_CHECKER)?.stats['moments']
  if (typeof moments !== 'object' || moments === null) return undefined
  return (
    listed(Object.entries(moments).map(([name, hits]) => `${clipped(name, 60)} (${count(Number(hits))})`)) || 'none'
  )
}

/** Returns true if the run had faults that plan.yaml can replay. It cannot replay crash points or a service's steps, which wait for traffic. */
export function hasFaults({ faults, crashPoints, app }: RunRecord): boolean {
  if (app?.steps.some(({ name }) => name !== 'faults')) return false
  return crashPoints === undefined && faults.some(({ phases }) => phases.applied !== undefined)
}
