/**
 * The final phase of the workload `eventually`. A consumer that backs off looks as quiet as one that has finished, so
 * this sends fresh requests (probes) through every node and key. It then polls every node's lists of handled requests
 * until the probes appear and nothing changes any more. It always ends, and the checker decides from the history alone
 * whether the wait was enough.
 */
import { DONE, type Generator, type GeneratorEvent, type OpRequest } from '../../contracts/generator.ts'
import type { EffectRules } from '../../core/eventually.ts'
import type { Json } from '../../core/json.ts'
import { pending } from '../../generator/steps.ts'
import { type InputLog, learn, NO_INPUTS } from './inputs.ts'

/** The minimum number of final requests that test if consumers have caught up. It should suffice to hit each of a few partitions. */
const PROBES_MIN = 24
const PAUSE_NS = 500e6
/** The longer pause between rounds of reads while the run only waits for a redelivery timer. Each read returns a whole list. */
const WATCH_PAUSE_NS = 2e9
/** How long the final phase retries rejected adds. It gives up if the reads stay unchanged this much longer than the allowed wait. */
const TIMEOUT_NS = 60e9
/** If the reads keep changing, the final phase gives up after this long plus `quietMs` and the user's limit `withinMs`. */
const LONGEST_NS = 600e9

export type EffectsWait = {
  readonly rules: EffectRules
  /** One worker for each node to which `add` requests can be sent. */
  readonly writers: readonly number[]
  readonly keys: readonly string[]
  /** The read requests that each round of polling sends. */
  readonly reads: readonly OpRequest[]
  /** Returns the time of the last fault. Without this function, the last fault counts as having ended when the final phase began. */
  readonly lastFaultNs: (() => number) | undefined
}

type Round = {
  readonly beginsNs: number
  /** The operations still to be sent in this round of polling. An `add` gets its unique value only when it is sent. */
  readonly left: readonly OpRequest[]
  readonly isAnswered: boolean
  readonly showsProbes: boolean
  readonly showsAll: boolean
}

type Progress = InputLog & {
  readonly startNs: number
  readonly acceptedNs: number
  readonly changedNs: number
  /** The earliest time at which the last round of reads may begin. */
  readonly watchUntilNs: number
  /** The fresh requests that test whether consumers have caught up, and that the application has not accepted yet. */
  readonly probes: readonly OpRequest[]
  /** For each read request that is polled, the length of the list that it last returned. */
  readonly lengths: ReadonlyMap<OpRequest, number>
  readonly round: Round
  readonly isBusy: boolean
}

export function awaitEffects(wait: EffectsWait, inputs: InputLog = NO_INPUTS): Generator {
  return {
    next(context) {
      const { timeNs } = context
      const paths = wait.writers.flatMap((worker) => wait.keys.map((key) => ({ worker, f: 'add', value: null, key })))
      const times = paths.length === 0 ? 0 : Math.ceil(PROBES_MIN / paths.length)
      const probes = Array.from({ length: times }, () => paths.map((path) => ({ ...path }))).flat()
      const watchUntilNs = (wait.lastFaultNs?.() ?? timeNs) + (wait.rules.watchMs ?? 0) * 1e6
      const clock = { startNs: timeNs, acceptedNs: timeNs, changedNs: timeNs, watchUntilNs }
      const round = roundOf(wait, probes, timeNs)
      return waiting(wait, { ...inputs, ...clock, probes, lengths: new Map(), round, isBusy: false }).next(context)
    },
    update(event) {
      return event.f === 'add' ? awaitEffects(wait, learn(inputs, event, false)) : this
    },
  }
}

function roundOf({ reads }: EffectsWait, probes: readonly OpRequest[], beginsNs: number): Round {
  return { beginsNs, left: [...probes, ...reads], isAnswered: true, showsProbes: true, showsAll: true }
}

function waiting(wait: EffectsWait, progress: Progress): Generator {
  const { round, isBusy, highest } = progress
  const [request] = round.left
  return {
    next({ timeNs, free }) {
      if (request === undefined) return DONE
      if (isBusy || !free.includes(request.worker)) return pending(this, undefined)
      if (timeNs < round.beginsNs) return pending(this, round.beginsNs)
      const op = request.f === 'add' ? { ...request, value: highest + 1 } : request
      return { type: 'op', op, next: waiting(wait, { ...progress, isBusy: true }) }
    },
    update(event) {
      if (!isBusy || event.worker !== request?.worker) return this
      const known = event.f === 'add' ? { ...progress, ...learn(progress, event, true) } : progress
      if (event.type === 'invoke') return waiting(wait, known)
      const rest = { ...known, isBusy: false, round: { ...round, left: round.left.slice(1) } }
      const after = event.f === 'add' ? afterProbe(rest, request, event) : afterRead(wait, rest, request, event)
      if (after.round.left.length > 0) return waiting(wait, after)
      const isIdle = isSettled(wait.rules, after) || hasTimedOut(wait.rules, after, event.timeNs)
      if (isIdle && round.beginsNs >= after.watchUntilNs) return waiting(wait, after)
      const nextNs = event.timeNs + (isIdle ? WATCH_PAUSE_NS : PAUSE_NS)
      const probes = event.timeNs < after.startNs + TIMEOUT_NS ? after.probes : []
      return waiting(wait, { ...after, probes, round: roundOf(wait, probes, nextNs) })
    },
  }
}

function afterProbe(progress: Progress, probe: OpRequest, { type, timeNs }: GeneratorEvent): Progress {
  const { probes, round } = progress
  if (type === 'ok')
    return { ...progress, probes: probes.filter((each) => each !== probe), acceptedNs: timeNs, changedNs: timeNs }
  // Each failed `add` may take a whole timeout, so this node's remaining adds wait for the next round of polling.
  const left = round.left.filter(({ f, worker }) => f !== 'add' || worker !== probe.worker)
  return { ...progress, round: { ...round, left } }
}

function afterRead({ rules }: EffectsWait, progress: Progress, read: OpRequest, event: GeneratorEvent): Progress {
  const { round, lengths } = progress
  const { type, value, timeNs } = event
  if (type !== 'ok' || !Array.isArray(value)) return { ...progress, round: { ...round, isAnswered: false } }
  const shown = new Set<Json>(value)
  const probes: boolean[] = []
  let { showsAll } = round
  for (let each = progress.accepted; each !== undefined; each = each.before) {
    if (each.key !== read.key) continue
    if (each.isProbe) probes.push(shown.has(each.input))
    showsAll &&= shown.has(each.input)
  }
  const showsProbes = rules.each === 'at-most-once' ? probes.includes(true) : !probes.includes(false)
  const after = { ...progress, round: { ...round, showsAll, showsProbes: round.showsProbes && showsProbes } }
  if (lengths.get(read) === value.length) return after
  return { ...after, lengths: new Map(lengths).set(read, value.length), changedNs: timeNs }
}

/** Returns true if every read succeeded, the results have not changed for `quietMs`, and no request is still being waited for. */
function isSettled({ each, quietMs, withinMs }: EffectRules, progress: Progress): boolean {
  const { round, probes, acceptedNs, changedNs } = progress
  if (!round.isAnswered || round.beginsNs - changedNs < quietMs * 1e6) return false
  const lacksEffects = each !== 'at-most-once' && !round.showsAll
  if (lacksEffects && withinMs !== undefined) return round.beginsNs >= acceptedNs + withinMs * 1e6
  return probes.length === 0 && round.showsProbes
}

function hasTimedOut(rules: EffectRules, { round, startNs, changedNs }: Progress, nowNs: number): boolean {
  const allowedNs = (rules.quietMs + (rules.withinMs ?? 0)) * 1e6
  return round.beginsNs - changedNs >= allowedNs + TIMEOUT_NS || nowNs - startNs >= allowedNs + LONGEST_NS
}
