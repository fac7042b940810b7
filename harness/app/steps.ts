/** Carries out `--nemesis service-steps`. The service must work again after each step, so each loss has one step to blame. */

import type { ServiceSteps } from '../../nemesis/interpreter/runner.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ServiceSupport } from '../contracts/service-support.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { parseDurationMs } from '../core/duration.ts'
import type { TriedStep } from '../core/results/service.ts'
import { STEP_TITLES, type StepName, USUAL_OUTAGE } from '../core/service.ts'
import type { App } from './app.ts'
import { STEP_FAULTS } from './step-faults.ts'
import { asTask, type StepStage } from './step-stage.ts'
import type { Recovery } from './waits.ts'

/** A service that waits for one of its library's long timeouts is not stuck, but its authors should know. */
const SLOW_RECOVERY_S = 60

/** A step whose damage is not known yet. Each of its points lists as lost all inputs that had no result at its kill. */
export type BegunStep = {
  -readonly [field in keyof Omit<TriedStep, 'lost' | 'twice' | 'mistake' | 'causes'>]: TriedStep[field]
}

/** Waits until the service works again after the step with this index. */
export type AwaitRecovery = (step: number, signal: AbortSignal) => Promise<Recovery>

export class StepRunner implements ServiceSteps {
  readonly tried: BegunStep[] = []
  readonly warnings: string[] = []
  readonly notChecked: string[] = []
  /** Why the service does not work, once that is so. */
  failure: Doubt | undefined
  /** A text for the status line. */
  doing: string | undefined
  /** The step `refuse-outputs` lasts this long. */
  outageMs: number
  readonly #app: App
  readonly #support: ServiceSupport
  readonly #cluster: Pick<AsyncCluster, 'leader'>
  readonly #awaitRecovery: AwaitRecovery
  readonly #limitText: string | undefined

  /** `limitText` tells the user how long `awaitRecovery` may take. */
  constructor(
    app: App,
    support: ServiceSupport,
    cluster: Pick<AsyncCluster, 'leader'>,
    awaitRecovery: AwaitRecovery,
    limitText?: string,
  ) {
    this.#limitText = limitText
    this.#app = app
    this.#support = support
    this.#cluster = cluster
    this.#awaitRecovery = awaitRecovery
    this.outageMs = parseDurationMs(app.scenario.settings['outage'] ?? USUAL_OUTAGE) ?? 0
  }

  readonly taskOf: ServiceSteps['taskOf'] = (plan, ...rest) =>
    asTask((stage) => this.run(plan.serviceSteps ?? [], stage), plan, ...rest)

  async run(names: readonly StepName[], given: StepStage): Promise<void> {
    const over = AbortSignal.any([this.#app.signal, given.over])
    const act: StepStage['act'] = async (action) => {
      if (action.do === 'fault' && this.#app.stranded.isDue) await this.#awaitStranded(over, given.onWait)
      return given.act(action)
    }
    const stage = { ...given, act, over }
    const steps = names.map(
      (name): BegunStep => ({
        name,
        outcome: 'not-tried',
        why: 'the run ended first',
        commitsPassed: 0,
        overtaking: 0,
      }),
    )
    this.tried.push(...steps)
    this.#app.learnPoints()
    const commitGapMs = Math.max(0, ...this.#app.instances.map(({ gate }) => gate.longestCommitGapMs))
    try {
      for (const [i, step] of steps.entries()) {
        this.doing = `step ${i + 1} of ${steps.length}: ${STEP_TITLES[step.name as StepName]}`
        if (this.failure !== undefined) step.why = 'the service had stopped working'
        else await this.#try(step, stage, commitGapMs)
      }
    } catch (error) {
      if (!given.over.aborted) throw error
    }
    this.doing = undefined
  }

  /** Waits for the service after the last fault, also after the faults of the user's own plan. */
  async finish(nowNs: () => number): Promise<void> {
    if (this.tried.length === 0)
      this.tried.push({ name: 'faults', outcome: 'reached', beganNs: 0, ...passedIn(this.#app) })
    const last = this.tried[this.lastIndex]
    if (this.failure === undefined && last !== undefined) await this.#recover(last, { nowNs, over: this.#app.signal })
  }

  /** True while a random fault must wait for the service's earlier inputs. */
  get hasWorkLeft(): boolean {
    return this.#app.stranded.isDue
  }

  get lastIndex(): number {
    return this.tried.findLastIndex(({ beganNs }) => beganNs !== undefined)
  }

  /** If no step could inject a fault into this service, this is the sentence that tells the user so. */
  get misfit(): string | undefined {
    const fitsNone = this.tried.length > 0 && this.tried.every(({ outcome }) => outcome === 'not-checked')
    return fitsNone ? 'no fault was injected, because no chosen step fits this service' : undefined
  }

  get doubts(): readonly Doubt[] {
    if (this.misfit !== undefined) return [because('fault-impossible', this.misfit)]
    const missed = this.tried.filter(({ why }) => why !== undefined)
    const [first] = missed
    if (first === undefined || this.failure !== undefined) return [this.failure ?? []].flat()
    const which = missed.length === 1 ? `the step ${first.name} was` : `${missed.length} steps were`
    return [
      because(
        'plan-not-followed',
        `${which} not reached, because ${first.why}`,
        'See the table of steps for what was tested',
      ),
    ]
  }

  async #awaitStranded(signal: AbortSignal, onWait: StepStage['onWait']): Promise<void> {
    const title = this.doing
    this.doing = this.#waitingText('the service to finish its earlier inputs')
    const progress = onWait && { text: this.doing, show: onWait }
    await this.#app.stranded.awaitResults({ signal, ...(progress && { progress }) })
    this.doing = title
  }

  #waitingText(awaited: string): string {
    return `waiting for ${awaited}${this.#limitText === undefined ? '' : ` (${this.#limitText})`}`
  }

  async #try(step: BegunStep, stage: StepStage, commitGapMs: number): Promise<void> {
    const before = passedIn(this.#app)
    const title = this.doing
    const healAndRecover = async () => {
      await stage.act({ do: 'heal', what: 'all' })
      this.doing = this.#waitingText(`the service to work after step ${this.lastIndex + 1}`)
      if (this.failure === undefined) await this.#recover(step, stage)
      this.doing = title
      return this.failure === undefined
    }
    Object.assign(step, { outcome: 'not-reached', beganNs: stage.nowNs() })
    const why = await STEP_FAULTS[step.name as StepName]({
      app: this.#app,
      support: this.#support,
      cluster: this.#cluster,
      stage,
      step,
      commitGapMs,
      outageMs: this.outageMs,
      notChecked: this.notChecked,
      recover: () => healAndRecover().finally(() => delete step.recoveredNs),
      announce: (detail) => {
        this.doing = `${title} (${detail})`
      },
    })
    const after = passedIn(this.#app)
    step.commitsPassed = after.commitsPassed - before.commitsPassed
    step.overtaking = after.overtaking - before.overtaking
    stage.over.throwIfAborted()
    if (why !== undefined) Object.assign(step, { outcome: 'not-reached', why })
    else {
      if (step.outcome === 'not-reached') step.outcome = 'reached'
      delete step.why
    }
    // The service has worked since the last step, and this one has done nothing to it.
    if (step.outcome === 'not-checked' && step !== this.tried[0]) step.recoveredNs = stage.nowNs()
    else await healAndRecover()
  }

  async #recover(step: BegunStep, { nowNs, over }: Pick<StepStage, 'nowNs' | 'over'>): Promise<void> {
    const beganMs = performance.now()
    const { wasStuck, doubt } = await this.#awaitRecovery(this.lastIndex, over)
    this.failure = doubt
    // The time in which the brokers took no inputs, or showed no results, is not the service's.
    const sinceMs = Math.max(beganMs, ...this.#app.feeds.map(({ hinderedMs }) => hinderedMs))
    const seconds = Math.floor((performance.now() - sinceMs) / 1000)
    if (seconds >= SLOW_RECOVERY_S && doubt === undefined && !wasStuck)
      this.warnings.push(
        `After ${step.name === 'faults' ? 'the faults' : `the step ${step.name}`}, the service needed ${seconds} s to catch up.`,
      )
    if (doubt === undefined) step.recoveredNs ??= nowNs()
    if (wasStuck)
      step.stuckNs ??= nowNs() - Math.round((performance.now() - (this.#app.instances[0]?.startedMs ?? 0)) * 1e6)
  }
}

function passedIn(app: App): Pick<BegunStep, 'commitsPassed' | 'overtaking'> {
  return { commitsPassed: app.count('commitsPassed'), overtaking: app.count('overtaking') }
}
