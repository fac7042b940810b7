/** Runs forms on real clusters, several at once if there is room, so that the first bug comes first and overload changes no verdict. */
import { type FormAttempts, formOf, type Tries } from '../../../reports/form-attempts.ts'
import { formName } from '../../../reports/guarantee-cases.ts'
import type { ScenarioForm } from '../../contracts/script.ts'
import { isLocal } from '../../contracts/system.ts'
import { invariant, messageOf } from '../../core/errors.ts'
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
import { isFromOutside } from '../../run/directed/attempt-clients.ts'
import type { ClusterImages } from '../../runtime/docker/images/cluster-images.ts'
import { watchBusyShare } from '../../runtime/host/busy-share.ts'
import { SpareSites } from '../../runtime/spare-sites.ts'
import { wasRunning } from '../../scenario/possible-families.ts'
import { checkWithoutServer } from '../check-new-client.ts'
import type { Observer } from '../observer.ts'
import { getImages } from '../prepare-cluster.ts'
import { executeAttempt, type RealAttempt } from './container-attempts.ts'
import type { PreparedAttempt } from './prepare-attempts.ts'
import type { SimulatedOptions } from './simulated-attempts.ts'

/** If the processors were in use for more than this share of an attempt, its races and measurements are not to be trusted. */
const BUSY_SHARE = 0.85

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

/** An attempt's turn in a job. If it has `missed` its situation beside other jobs, these were its tries, and it now runs alone. */
type Turn = { readonly open: OpenForm; readonly label: string; readonly missed?: Tries }
type EndedTurn = { readonly turn: Turn; readonly tries: Tries; readonly wasBusy: boolean }

function traitsOf({ scenario, spec }: PreparedAttempt): ScenarioForm | undefined {
  return scenario.forms.find(({ name }) => name === spec.form)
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
  readonly #toRunAlone: Turn[] = []
  readonly #ended: EndedTurn[] = []
  readonly #checked = new Set<string>()
  readonly #images = new Map<string, ClusterImages | undefined>()
  /** How many clusters of each system fit on the engine. A system counts as heavy until its first cluster is weighed. */
  readonly #room = new Map<string, number>()
  #hasMoreRoom = Promise.withResolvers<undefined>()
  #latest: OpenForm | undefined
  #isStopped = false

  /** The forms are taken out of `waiting` as they begin, and the caller may take out others meanwhile. */
  constructor(waiting: Set<PreparedAttempt>, options: RealOptions, observer: Observer) {
    this.#waiting = waiting
    this.#options = options
    this.#observer = observer
  }

  /** Yields each form when its last attempt has ended. */
  async *run(): AsyncGenerator<FormResult> {
    const spares = new SpareSites()
    try {
      for (;;) {
        for (let turn = await this.#nextTurn(); turn !== undefined; turn = await this.#nextTurn())
          this.#begin(turn, spares)
        if (this.#running.size === 0) break
        const ended = await Promise.race([...this.#running.values(), this.#hasMoreRoom.promise])
        if (ended === undefined) this.#hasMoreRoom = Promise.withResolvers()
        else yield* this.#end(ended)
      }
      for (const { open, missed = [] } of this.#toRunAlone) yield* this.#conclude(open, missed)
    } finally {
      await spares.close().catch((error: unknown) => this.#observer.onMessage?.(`not removed: ${messageOf(error)}`))
    }
  }

  async #nextTurn(): Promise<Turn | undefined> {
    if (this.#isStopped) return undefined
    const { repeat } = this.#options
    const unfinished = this.#latest && this.#latest.begun < repeat ? this.#latest : undefined
    const waiting = [...this.#waiting]
    const next = unfinished?.form ?? waiting.find((form) => traitsOf(form)?.runsEarly) ?? waiting[0]
    if (next === undefined) return this.#running.size === 0 ? this.#toRunAlone.shift() : undefined
    if (!this.#hasRoomFor(next)) return undefined
    const open = unfinished ?? (await this.#open(next))
    this.#latest = open
    open.begun += 1
    return { open, label: `${formName(next.spec)}${repeat === 1 ? '' : ` ${open.begun}/${repeat}`}` }
  }

  #hasRoomFor(next: PreparedAttempt): boolean {
    const forms = [next, ...this.#running.keys().map(({ open }) => open.form)]
    // An optional form gives up after few tries, so it first tries its luck beside the others.
    const jobsOf = (form: PreparedAttempt) =>
      runsAlone(form) && !traitsOf(form)?.isOptional ? 1 : (this.#options.jobs ?? this.#room.get(form.spec.system) ?? 1)
    return forms.every((form) => forms.length <= jobsOf(form))
  }

  async #open(next: PreparedAttempt): Promise<OpenForm> {
    const { system, spec, scenario } = next
    invariant(system.runtime === 'containers', 'the simulated forms have all run')
    this.#waiting.delete(next)
    if (isFromOutside(next) && !this.#checked.has(system.name)) {
      this.#checked.add(system.name)
      await checkWithoutServer(system, spec.settings, scenario.functions)
    }
    // All forms test the same build, even if the user compiles another one meanwhile.
    const key = JSON.stringify([spec.system, spec.version, spec.image, spec.settings])
    if (!this.#images.has(key)) this.#images.set(key, await getImages(system, spec, this.#observer))
    return { form: { ...next, system, images: this.#images.get(key) }, attempts: [], begun: 0 }
  }

  #begin(turn: Turn, spares: SpareSites): void {
    const { out, attemptInJob } = this.#options
    const { form } = turn.open
    const ofSystem = this.#ended.filter(({ turn }) => turn.open.form.spec.system === form.spec.system)
    const attempt: RealAttempt = {
      ...form,
      spec: { ...form.spec, ...learntFrom(ofSystem) },
      ...(turn.missed ? { triesBefore: turn.missed.length } : { yieldsIfShared: attemptInJob !== undefined }),
      ...(attemptInJob === undefined && { spares }),
    }
    const observer = { ...this.#observer, onStarted: (prefix: string) => void this.#weigh(form, prefix) }
    const busyShare = watchBusyShare()
    const ended = (attemptInJob ?? executeAttempt)(attempt, turn.label, out, observer).then((tries) => ({
      turn,
      tries,
      wasBusy: busyShare() > BUSY_SHARE,
    }))
    ended.catch(() => {}) // The race in `run` rethrows the error.
    this.#running.set(turn, ended)
    if (this.#running.size > 1) for (const each of this.#running.keys()) this.#shared.add(each)
  }

  async #weigh(form: PreparedAttempt, prefix: string): Promise<void> {
    const { jobs, attemptInJob } = this.#options
    const { system } = form.spec
    if (jobs !== undefined || attemptInJob === undefined || this.#room.has(system) || !hasOwnCluster(form)) return
    this.#room.set(system, 1)
    const { roomFor } = await import('../../runtime/docker/room.ts')
    const room = await roomFor(prefix).catch(() => 1)
    if (room === 1) return
    this.#observer.onMessage?.(`running up to ${room} clusters of ${system} at once; --jobs sets another number`)
    this.#room.set(system, room)
    this.#hasMoreRoom.resolve(undefined)
  }

  *#end(ended: EndedTurn): Generator<FormResult> {
    const { turn, tries } = ended
    this.#running.delete(turn)
    this.#ended.push(ended)
    if (this.#shared.has(turn) && mayOweMissToLoad(ended)) {
      this.#observer.onMessage?.(`${turn.label} missed its situation beside other jobs, so it will run again alone`)
      this.#toRunAlone.push({ ...turn, missed: tries })
    } else yield* this.#conclude(turn.open, [...(turn.missed ?? []), ...tries])
  }

  *#conclude({ form, attempts, begun }: OpenForm, tries: Tries): Generator<FormResult> {
    const { repeat, stopOnViolation } = this.#options
    attempts.push(tries)
    if (stopOnViolation && tries.at(-1)?.record.verdict === 'invalid') this.#isStopped = true
    if (attempts.length === begun && (begun === repeat || this.#isStopped))
      yield { attempts: formOf(form.spec, attempts), json: attempts.map((each) => each.map(({ record }) => record)) }
  }
}

/** A script that expects nothing of another try, as on a store that never reaches its situation, gets one only after a busy time. */
function mayOweMissToLoad({ tries, wasBusy }: EndedTurn): boolean {
  const record = tries.at(-1)?.record
  if (record?.verdict !== 'unknown' || hasServerFinding(record) || record.isHopeless) return false
  if (record.stall !== undefined) return record.stall.status === 'doubted'
  return wasBusy || isRetried(record, tries.length)
}

/** Returns what later attempts need not wait for or measure again. */
function learntFrom(ended: readonly EndedTurn[]): Pick<AttemptSpec, 'earlierStalls' | 'electionMs'> {
  const recordsOf = (turns: readonly EndedTurn[]) => turns.flatMap(({ tries }) => tries.map(({ record }) => record))
  const hasWaitedOut = (name: StallName, { stall, violations }: ScriptRecord) =>
    name === STALLED ? stall?.status === 'found' && stall.sign !== 'exit' : violations?.includes(name)
  const earlierStalls = STALL_NAMES.filter((name) => recordsOf(ended).some((record) => hasWaitedOut(name, record)))
  const calm = recordsOf(ended.filter(({ wasBusy }) => !wasBusy))
  const [electionMs] = calm.flatMap(({ story }) => story?.numbers?.[ELECTION_MS] ?? [])
  return { ...(earlierStalls.length > 0 && { earlierStalls }), ...(electionMs !== undefined && { electionMs }) }
}
