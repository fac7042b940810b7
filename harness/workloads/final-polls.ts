/**
 * The final reads of the log workload, for one worker. It polls each log from the beginning until it has reached every
 * offset that any operation reported, and has seen each worker's last record that was acknowledged without one. Wrap it in
 * `eachWorker`, so that every client reads every log.
 *
 * It always terminates: polls that fail or return nothing new are retried after a pause, a limited number of times. The
 * checker reports any records that are still missing.
 */

import { DONE, type Generator, type GeneratorEvent, type Worker } from '../contracts/generator.ts'
import type { Json } from '../core/json.ts'
import { pending } from '../generator/steps.ts'

/** The worker gives up on a log after this many consecutive polls that return nothing new. */
const EMPTY_POLLS_MAX = 20
const PAUSE_NS = 500_000_000

type Goal = {
  /** The offset after the highest one that any operation reported. */
  readonly end: number
  /** By worker, the last value that was acknowledged without an offset. The worker's earlier ones precede it in the log. */
  readonly withoutOffset: { readonly [worker: string]: Json }
}

const NOTHING: Goal = { end: 0, withoutOffset: {} }

/** For each log by name, the offset that the final polls must reach and the values that they must see. */
type Goals = ReadonlyMap<string, Goal>

type Progress = {
  readonly log: number
  /** The offset at which the next poll continues. At 0, the poll seeks to the beginning first. */
  readonly next: number
  /**
   * The values that were acknowledged without an offset and that no final poll has returned yet. It is absent before
   * the first poll of a log.
   */
  readonly unseen?: readonly Json[]
  /** True once a poll of this log has succeeded. Even a log without acknowledged records must be polled once. */
  readonly isAnswered?: boolean
  readonly emptyPolls: number
  readonly notBeforeNs: number
  readonly polling?: Worker
}

/** Polls the logs that the run has used, or only those of them that are among `logs`. */
export function finalPolls(logs?: ReadonlySet<string | undefined>, goals: Goals = new Map()): Generator {
  return {
    next: (context) => pollOn(goals, { log: 0, next: 0, emptyPolls: 0, notBeforeNs: context.timeNs }).next(context),
    update(event) {
      const learnt = logs?.has(event.key) === false ? goals : learn(goals, event)
      return learnt === goals ? this : finalPolls(logs, learnt)
    },
  }
}

function pollOn(goals: Goals, progress: Progress): Generator {
  return {
    next(context) {
      if (progress.polling !== undefined) return pending(this, undefined)
      const [key, goal] = [...goals.entries()].sort(([a], [b]) => (a < b ? -1 : 1))[progress.log] ?? []
      if (key === undefined || goal === undefined) return DONE
      const { unseen = Object.values(goal.withoutOffset) } = progress
      const isRead = progress.isAnswered === true && progress.next >= goal.end && unseen.length === 0
      if (isRead || progress.emptyPolls >= EMPTY_POLLS_MAX)
        return pollOn(goals, { log: progress.log + 1, next: 0, emptyPolls: 0, notBeforeNs: context.timeNs }).next(
          context,
        )
      if (context.timeNs < progress.notBeforeNs) return pending(this, progress.notBeforeNs)
      const worker = context.free[0]
      if (worker === undefined) return pending(this, undefined)
      const op = { worker, f: 'poll', value: progress.next === 0 ? 'beginning' : 'next', key }
      return { type: 'op', op, next: pollOn(goals, { ...progress, unseen, polling: worker }) }
    },
    update(event) {
      if (event.type === 'invoke' || event.worker !== progress.polling) return this
      return pollOn(goals, polled(progress, event))
    },
  }
}

function polled({ polling: _, ...before }: Progress, { type, value, timeNs }: GeneratorEvent): Progress {
  const progress = type === 'ok' ? { ...before, isAnswered: true } : before
  const next = type === 'ok' ? nextOf(value) : undefined
  if (next === undefined || next <= progress.next)
    return { ...progress, emptyPolls: progress.emptyPolls + 1, notBeforeNs: timeNs + PAUSE_NS }
  const shown = shownBy(value)
  return { ...progress, next, unseen: (progress.unseen ?? []).filter((each) => !shown.has(each)), emptyPolls: 0 }
}

function learn(goals: Goals, { type, f, key, value, worker }: GeneratorEvent): Goals {
  if (key === undefined) return goals
  const known = goals.get(key)
  if (type !== 'ok') return known === undefined ? new Map(goals).set(key, NOTHING) : goals
  const goal = f === 'send' ? afterSend(known ?? NOTHING, value, worker) : upTo(known ?? NOTHING, nextOf(value))
  return goal === known ? goals : new Map(goals).set(key, goal)
}

function afterSend(goal: Goal, answer: Json, worker: Worker): Goal {
  const [offset, value] = Array.isArray(answer) ? (answer as readonly Json[]) : []
  if (typeof offset === 'number') return upTo(goal, offset + 1)
  return value === undefined ? goal : { ...goal, withoutOffset: { ...goal.withoutOffset, [worker]: value } }
}

function upTo(goal: Goal, end = 0): Goal {
  return end > goal.end ? { ...goal, end } : goal
}

export function nextOf(value: Json): number | undefined {
  const next = (value as { readonly next?: Json } | null)?.next
  return typeof next === 'number' ? next : undefined
}

function shownBy(value: Json): ReadonlySet<Json | undefined> {
  const { records = [] } = value as { readonly records?: readonly (readonly Json[])[] }
  return new Set(records.map(([, shown]) => shown))
}
