/** Runs forms on real clusters, several at once if there is room, so that the first bug comes first and overload changes no verdict. */

import { type FormAttempts, formOf, type Tries } from '../../../reports/form-attempts.ts'
import { formName } from '../../../reports/guarantee-cases.ts'
import { writeJunitOfEarlierTry } from '../../../reports/write.ts'
import type { ScenarioForm } from '../../contracts/script.ts'
import { isLocal } from '../../contracts/system.ts'
import { sleep } from '../../contracts/until.ts'
import { EnvironmentError, HarnessError, invariant, messageOf } from '../../core/errors.ts'
import {
  type AttemptSpec,
  ELECTION_MS,
  hasServerFinding,
  isRetried,
  type ScriptRecord,
  STALL_NAMES,
  STALLED,
  type StallName,
} from '../../core/results/script-record.ts'
import { isFromOutside } from '../../run/attempt/attempt-clients.ts'
import { isAfterDeath } from '../../run/servers/server-death.ts'
import type { ClusterImages } from '../../runtime/docker/images/cluster-images.ts'
import { SpareSite } from '../../runtime/docker/spare-site.ts'
import { LoadWatch, watchBusyShare } from '../../runtime/host/busy-share.ts'
import { wasRunning } from '../../scenario/possible-families.ts'
import { checkWithoutServer } from '../check-new-client.ts'
import type { Observer } from '../observer.ts'
import { getImages } from '../prepare-cluster.ts'
import { warnOfUnwritten } from '../write-reports.ts'
import { executeAttempt, type RealAttempt } from './container-attempts.ts'
import { withHiddenInKept } from './hidden-in-attempts.ts'
import type { PreparedAttempt } from './prepare-attempts.ts'
import type { SimulatedOptions } from './simulated-attempts.ts'

/** If the processors were in use for more than this share of an attempt, its races are not to be trusted. */
const BUSY_SHARE = 0.85
/** A further cluster starts only if the processors had room in a period of this length. */
const LOAD_PERIOD_MS = 500
/** While a form that depends on timing runs, ordeal starts only this share of the clusters that would fit on the machine. */
const IDLE_SHARE = 0.8
/** These errors end a long wait for the store, which a second try would repeat. Other jobs are blamed only if the machine was busy. */
const ERRORS_OF_WAITS = ['CLIENT_DOES_NOT_WORK', 'NOT_JOINED']

export type FormResult = {
  readonly attempts: FormAttempts
  /** The data that `--json` prints for this form (one variant of a directed scenario). */
  readonly json: unknown
}

export type RealOptions = SimulatedOptions & {
  /** Runs an attempt in another process, which several jobs need. Without `jobs`, there are then as many as the engine has room for. */
  readonly attemptInJob?: typeof executeAttempt
  readonly stopOnViolation?: boolean | undefined
}

/** A form whose first attempt has begun. `begun` counts its attempts, and `attempts` has those that have ended. */
type OpenForm = { readonly form: RealAttempt; readonly attempts: Tries[]; begun: number }

/** In a turn, one job works on one attempt. If an `earlier` turn reached no result beside other jobs, this one runs alone. */
type Turn = { readonly open: OpenForm; readonly label: string; readonly earlier?: EndedTurn }
/** A turn that has failed with an `error` has no tries. */
type EndedTurn = { readonly turn: Turn; readonly tries: Tries; readonly wasBusy: boolean; readonly error?: unknown }

export function traitsOf({ scenario, spec }: PreparedAttempt): ScenarioForm | undefined {
  return scenario.forms.find(({ name }) => name === spec.form)
}

/**
 * Returns true if the form should run beside fewer clusters. That is cheaper than the second try after a miss on a busy machine.
 * A form with a rank takes that risk, so that the first bug comes early, and one that runs alone is repeated after any miss.
 */
function needsIdleMachine(form: PreparedAttempt): boolean {
  const { isOptional = false, rank } = traitsOf(form) ?? {}
  return isOptional && rank === undefined && !runsAlone(form)
}

/** The forms with a rank begin first. Those that depend on timing come next, because they may take minutes, which the rest can overlap. */
function inStartingOrder(a: PreparedAttempt, b: PreparedAttempt): number {
  const rankOf = (form: PreparedAttempt) => traitsOf(form)?.rank ?? Number.MAX_SAFE_INTEGER
  return rankOf(a) - rankOf(b) || Number(needsIdleMachine(b)) - Number(needsIdleMachine(a))
}

export function runsAlone(form: PreparedAttempt): boolean {
  return form.system.runtime !== 'sim' && traitsOf(form)?.runsAlone === true
}

/** Returns true if two clusters of this form cannot be in each other's way. The user's own command may take a fixed port or file. */
export function hasOwnCluster({ system, spec: { attached } }: PreparedAttempt): boolean {
  return system.runtime === 'containers' && !isLocal(system) && !wasRunning(attached) && attached?.before === undefined
}

export class RealForms {
  readonly #waiting: Set<PreparedAttempt>
  readonly #options: RealOptions
  readonly #observer: Observer
  readonly #running = new Map<Turn, Promise<EndedTurn>>()
  /** The turns that ran beside another one at some time. */
  readonly #shared = new Set<Turn>()
  readonly #toRepeatAlone: EndedTurn[] = []
  readonly #ended: EndedTurn[] = []
  /** The forms of which some attempts have ended, but not all. An error or a violation may keep the rest from running. */
  readonly #unreported = new Set<OpenForm>()
  readonly #checked = new Set<string>()
  readonly #images = new Map<string, ClusterImages | undefined>()
  /** How many clusters of each system fit on the engine. A system counts as heavy until its first cluster is weighed. */
  readonly #capacity = new Map<string, number>()
  readonly #load = new LoadWatch(LOAD_PERIOD_MS)
  #latest: OpenForm | undefined
  #isStopped = false
  #firstError: unknown

  /** The forms are taken out of `waiting` as they begin, and the caller may take out others meanwhile. */
  constructor(waiting: Set<PreparedAttempt>, options: RealOptions, observer: Observer) {
    this.#waiting = waiting
    this.#options = options
    this.#observer = observer
  }

  /** Yields each form when its last attempt has ended. After an error, the other jobs finish first, so that their findings count. */
  async *run(): AsyncGenerator<FormResult> {
    const spare = new SpareSite()
    try {
      for (;;) {
        for (let turn = await this.#nextTurn(); turn !== undefined; turn = await this.#nextTurn())
          this.#begin(turn, spare)
        if (this.#running.size === 0) break
        const nextLook = sleep(LOAD_PERIOD_MS, undefined, { inBackground: true }).then(() => undefined)
        const ended = await Promise.race([...this.#running.values(), nextLook])
        if (ended !== undefined) yield* this.#end(ended)
      }
      for (const ended of this.#toRepeatAlone) yield* this.#conclude(ended)
      for (const open of this.#unreported) yield resultOf(open)
      if (this.#firstError !== undefined) throw this.#firstError
    } finally {
      await spare.close().catch((error: unknown) => this.#observer.onMessage?.(`not removed: ${messageOf(error)}`))
    }
  }

  async #nextTurn(): Promise<Turn | undefined> {
    if (this.#isStopped) return undefined
    const { repeat } = this.#options
    const unfinished = this.#latest && this.#latest.begun < repeat ? this.#latest : undefined
    const [first] = [...this.#waiting].sort(inStartingOrder)
    const next = unfinished?.form ?? first
    if (next === undefined || this.#toRepeatAlone.some(mayBefallAll)) return this.#nextAlone()
    if (!this.#hasCapacityFor(next)) return undefined
    const open = unfinished ?? (await this.#open(next).catch((error: unknown) => this.#stopWith(error)))
    if (open === undefined) return undefined
    this.#latest = open
    open.begun += 1
    return { open, label: `${formName(next.spec)}${repeat === 1 ? '' : ` ${open.begun}/${repeat}`}` }
  }

  /** No further attempt begins, and `run` throws the error once those under way have ended. */
  #stopWith(error: unknown): undefined {
    this.#firstError ??= error
    this.#isStopped = true
  }

  #nextAlone(): Turn | undefined {
    const earlier = this.#running.size === 0 ? this.#toRepeatAlone.shift() : undefined
    if (earlier === undefined) return undefined
    this.#observer.onMessage?.(`${earlier.turn.label} reached no result beside other jobs, so it now runs alone`)
    return { ...earlier.turn, earlier }
  }

  #hasCapacityFor(next: PreparedAttempt): boolean {
    if (this.#running.keys().some(({ earlier }) => earlier !== undefined)) return false
    const { share = 1 } = this.#load.look(this.#running.size) ?? {}
    if (this.#options.jobs === undefined && this.#running.size > 0 && share > BUSY_SHARE) return false
    const forms = [next, ...this.#running.keys().map(({ open }) => open.form)]
    return forms.every((form) => forms.length <= this.#jobsWith(form))
  }

  /** Returns how many clusters may run while this form does. */
  #jobsWith(form: PreparedAttempt): number {
    // An optional form may be out of reach anyway, so the others do not wait for its first try.
    if (runsAlone(form) && !form.spec.isOptional) return 1
    if (this.#options.jobs !== undefined) return this.#options.jobs
    const capacity = this.#capacity.get(form.spec.system) ?? 1
    return needsIdleMachine(form) ? Math.max(1, Math.floor(IDLE_SHARE * capacity)) : capacity
  }

  async #open(next: PreparedAttempt): Promise<OpenForm> {
    const { system, spec, scenario } = next
    invariant(system.runtime === 'containers', 'the simulated forms have all run')
    this.#waiting.delete(next)
    if (isFromOutside(next) && !this.#checked.has(system.name)) {
      this.#checked.add(system.name)
      await checkWithoutServer(system, spec.settings, scenario.functions)
    }
    // The forms share one build of the user's Dockerfile, even if the user compiles another one meanwhile.
    const key = JSON.stringify([spec.system, spec.version, spec.image, spec.settings])
    if (!this.#images.has(key)) this.#images.set(key, await getImages(system, spec, this.#observer))
    return { form: { ...next, system, images: this.#images.get(key) }, attempts: [], begun: 0 }
  }

  #begin(turn: Turn, spare: SpareSite): void {
    const { out, attemptInJob } = this.#options
    const { form } = turn.open
    const ofSystem = this.#ended.filter(({ turn }) => turn.open.form.spec.system === form.spec.system)
    const attempt: RealAttempt = {
      ...form,
      spec: { ...form.spec, ...stallsIn(ofSystem), ...(turn.earlier === undefined && electionIn(ofSystem)) },
      ...(turn.earlier ? { triesBefore: turn.earlier.tries.length } : { yieldsIfShared: attemptInJob !== undefined }),
      ...(attemptInJob === undefined && { spare }),
    }
    const onStarted = (prefix: string): void => {
      this.#observer.onStarted?.(prefix)
      void this.#weigh(form, prefix)
    }
    const observer = { ...this.#observer, onStarted }
    const busyShare = watchBusyShare()
    const ended = (attemptInJob ?? executeAttempt)(attempt, turn.label, out, observer)
      .then(
        (tries) => ({ tries }),
        (error: unknown) => ({ tries: [], error }),
      )
      .then((outcome) => ({ ...outcome, turn, wasBusy: busyShare() > BUSY_SHARE }))
    this.#running.set(turn, ended)
    if (this.#running.size > 1) for (const each of this.#running.keys()) this.#shared.add(each)
  }

  async #weigh(form: PreparedAttempt, prefix: string): Promise<void> {
    const { jobs, attemptInJob } = this.#options
    const { system } = form.spec
    if (jobs !== undefined || attemptInJob === undefined || this.#capacity.has(system) || !hasOwnCluster(form)) return
    this.#capacity.set(system, 1)
    const { capacityFor } = await import('../../runtime/docker/capacity.ts')
    const capacity = await capacityFor(prefix).catch(() => 1)
    if (capacity === 1) return
    this.#observer.onMessage?.(
      `running up to ${capacity} clusters of ${system} at once, while the processors have room; --jobs sets another number`,
    )
    this.#capacity.set(system, capacity)
  }

  *#end(ended: EndedTurn): Generator<FormResult> {
    if (ended.error !== undefined && this.#observer.signal?.aborted) throw ended.error
    this.#running.delete(ended.turn)
    this.#ended.push(ended)
    if (this.#shared.has(ended.turn) && mayBeDueToLoad(ended)) this.#toRepeatAlone.push(ended)
    else yield* this.#conclude(ended)
  }

  *#conclude({ turn, tries: last, error }: EndedTurn): Generator<FormResult> {
    const { repeat, stopOnViolation, findsHidden } = this.#options
    const { attempts, begun } = turn.open
    if (error !== undefined) return this.#stopWith(error)
    const tries = [...(turn.earlier?.tries ?? []), ...last]
    // A try's own file would otherwise fail a build that collects every junit.xml.
    for (const { folder, record } of turn.earlier === undefined ? [] : tries.slice(0, -1))
      warnOfUnwritten(folder, writeJunitOfEarlierTry(folder, record), this.#observer)
    attempts.push(findsHidden ? tries.map((each) => withHiddenInKept(each, turn.open.form)) : tries)
    if (stopOnViolation && tries.at(-1)?.record.verdict === 'invalid') this.#isStopped = true
    this.#unreported.add(turn.open)
    if (attempts.length < begun || (begun < repeat && !this.#isStopped)) return
    this.#unreported.delete(turn.open)
    yield resultOf(turn.open)
  }
}

function resultOf({ form, attempts }: OpenForm): FormResult {
  return { attempts: formOf(form.spec, attempts), json: attempts.map((each) => each.map(({ record }) => record)) }
}

/** Some forms never reach their situation on a correct store. Load is blamed for such a miss only if the machine was busy. */
function mayBeDueToLoad({ turn, tries, wasBusy, error }: EndedTurn): boolean {
  if (isAfterDeath(error)) return false
  if (error instanceof HarnessError && ERRORS_OF_WAITS.includes(error.code)) return wasBusy
  if (error !== undefined) return error instanceof EnvironmentError
  const record = tries.at(-1)?.record
  if (record?.verdict !== 'unknown' || hasServerFinding(record)) return false
  if (record.stall !== undefined) return record.stall.status === 'doubted'
  return wasBusy || runsAlone(turn.open.form) || isRetried(record, tries.length)
}

/** An error, a stall or the lack of a leader may end every later form too, so no other begins until that is settled. */
function mayBefallAll({ tries, error }: EndedTurn): boolean {
  return error !== undefined || tries.some(({ record }) => record.stall !== undefined || record.isHopeless)
}

function recordsOf(ended: readonly EndedTurn[]): readonly ScriptRecord[] {
  return ended.flatMap(({ tries }) => tries.map(({ record }) => record))
}

function stallsIn(ended: readonly EndedTurn[]): Pick<AttemptSpec, 'earlierStalls'> {
  const hasWaitedOut = (name: StallName, { stall, violations }: ScriptRecord) =>
    name === STALLED ? stall?.status === 'found' && stall.sign !== 'exit' : violations?.includes(name)
  const earlierStalls = STALL_NAMES.filter((name) => recordsOf(ended).some((record) => hasWaitedOut(name, record)))
  return earlierStalls.length === 0 ? {} : { earlierStalls }
}

/** Load and split votes only make an election seem longer than it is, so the shortest one counts. */
function electionIn(ended: readonly EndedTurn[]): Pick<AttemptSpec, 'electionMs'> {
  const timed = recordsOf(ended).flatMap(({ story }) => story?.numbers?.[ELECTION_MS] ?? [])
  return timed.length === 0 ? {} : { electionMs: Math.min(...timed) }
}
