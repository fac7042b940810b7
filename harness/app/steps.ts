/** Carries out `--nemesis service-steps`. The service must work again after each step, so each loss has one step to blame. */

import type { ServiceSteps } from '../conductor/plan/runner.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { ServiceSupport } from '../contracts/service-support.ts'
import { sleep, until } from '../contracts/until.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import type { HeldRequests } from '../core/faults/requests.ts'
import type { TriedStep } from '../core/results/service.ts'
import { APP, STEP_TITLES, type StepName } from '../core/service.ts'
import type { App } from './app.ts'
import { asTask, type StepStage } from './step-stage.ts'
import type { Recovery } from './waits.ts'

const SHORT_HOLD_MS = 1_000
/** A service that waits for one of its library's long timeouts is not stuck, but its authors should know. */
const SLOW_RECOVERY_S = 60
const TIMER_MARGIN = 1.3
/** A killed leader stays dead until another broker leads, but for no longer than this. */
const FAILOVER = { everyMs: 500, withinMs: 20_000 }

const PARTLY_RELAYED =
  'no relayed request had the id of an input, and the service has other connections ' +
  '(give each database as {relay:HOST:PORT}, and a replica set of MongoDB with directConnection=true)'

const HELD: { readonly [name in TriedStep['name']]?: HeldRequests } = {
  disconnect: 'outputs',
  'kill-before-output': 'outputs',
  'kill-before-commit': 'commits',
}

/** A step whose damage is not known yet. */
export type BegunStep = {
  -readonly [field in keyof Omit<TriedStep, 'lost' | 'twice' | 'mistake' | 'causes'>]: TriedStep[field]
}

/** Waits until the service works again after the step with this index. */
export type AwaitRecovery = (step: number, signal: AbortSignal) => Promise<Recovery>

export class StepRunner implements ServiceSteps {
  readonly tried: BegunStep[] = []
  readonly warnings: string[] = []
  /** Why the service does not work, once that is so. */
  failure: Doubt | undefined
  /** A text for the status line. */
  doing: string | undefined
  readonly #app: App
  readonly #support: ServiceSupport
  readonly #cluster: Pick<AsyncCluster, 'leader'>
  readonly #awaitRecovery: AwaitRecovery

  constructor(app: App, support: ServiceSupport, cluster: Pick<AsyncCluster, 'leader'>, awaitRecovery: AwaitRecovery) {
    this.#app = app
    this.#support = support
    this.#cluster = cluster
    this.#awaitRecovery = awaitRecovery
  }

  readonly taskOf: ServiceSteps['taskOf'] = (plan, ...rest) =>
    asTask((stage) => this.run(plan.serviceSteps ?? [], stage), plan, ...rest)

  async run(names: readonly StepName[], given: StepStage): Promise<void> {
    const stage = { ...given, over: AbortSignal.any([this.#app.signal, given.over]) }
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
    try {
      for (const [i, step] of steps.entries()) {
        this.doing = `step ${i + 1} of ${steps.length}: ${STEP_TITLES[step.name as StepName]}`
        if (this.failure !== undefined) step.why = 'the service had stopped working'
        else await this.#try(step, stage)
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

  get lastIndex(): number {
    return this.tried.findLastIndex(({ beganNs }) => beganNs !== undefined)
  }

  get doubts(): readonly Doubt[] {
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

  async #try(step: BegunStep, stage: StepStage): Promise<void> {
    const before = passedIn(this.#app)
    Object.assign(step, { outcome: 'not-reached', beganNs: stage.nowNs() })
    const why = await this.#injectFaults(step, stage)
    const after = passedIn(this.#app)
    step.commitsPassed = after.commitsPassed - before.commitsPassed
    step.overtaking = after.overtaking - before.overtaking
    stage.over.throwIfAborted()
    const held = HELD[step.name]
    if (why !== undefined) step.why = why
    else {
      step.outcome = held !== undefined && this.#app.count(held) === 0 ? 'nothing-to-hold' : 'reached'
      delete step.why
    }
    await stage.act({ do: 'heal', what: 'all' })
    this.doing = `waiting for the service to work after step ${this.lastIndex + 1}`
    if (this.failure === undefined) await this.#recover(step, stage)
  }

  /** Injects the faults of a step, and returns the reason if one of them did not take effect. */
  async #injectFaults(step: BegunStep, stage: StepStage): Promise<string | undefined> {
    const app = this.#app
    const held = HELD[step.name]
    if (held === 'outputs' && !app.areResultsRelayed && hasOwnConnections(app))
      return "the service does not write its results through ordeal's relay (give the database's address as {relay:HOST:PORT})"
    // The step is carried out all the same, since a loss that it finds is real.
    const isSuspect = held === 'outputs' && relaysNoId(app) && hasOwnConnections(app)
    const why = await this.#holdAndHit(step, stage)
    return isSuspect ? PARTLY_RELAYED : why
  }

  async #holdAndHit(step: BegunStep, stage: StepStage): Promise<string | undefined> {
    const { name } = step
    const app = this.#app
    const held = HELD[name]
    if (held !== undefined) {
      const longMs = Math.max(this.#support.holdMs, TIMER_MARGIN * app.commitEveryMs)
      if (!(await inject(stage, `hold-${held}`))) return `no ${held} came that could be held`
      await sleep(app.scenario.stallMs ?? (name === 'kill-before-output' ? longMs : SHORT_HOLD_MS), stage.over)
    }
    if (name === 'disconnect') return this.#disconnect(step, stage)
    if (name === 'kill-brokers') return this.#killBrokers(stage)
    if (name === 'shutdown' && !(await inject(stage, 'backlog'))) return 'the broker did not take the backlog'
    const hasEnded = await inject(stage, name === 'shutdown' ? 'graceful-stop' : 'kill')
    return hasEnded ? undefined : "the service's connections outlived its command, so the program itself was not hit"
  }

  /** A reset of everything could also stop the acknowledgement of a service that ignores its failed write. So the writes fail first. */
  async #disconnect(step: BegunStep, stage: StepStage): Promise<string | undefined> {
    if (this.#support.acksNeedConnection && this.#app.instances.some(({ gate }) => gate.heldWriters.length > 0)) {
      await inject(stage, 'fail-outputs')
      await stage.act({ do: 'heal', what: 'all' })
      await this.#recover(step, stage)
      delete step.recoveredNs
      if (this.failure !== undefined) return undefined
      await inject(stage, 'hold-outputs')
    }
    return (await inject(stage, 'disconnect')) ? undefined : 'the service had no connection'
  }

  async #killBrokers(stage: StepStage): Promise<string | undefined> {
    const { victims } = this.#support
    const leader = await this.#cluster.leader?.()
    if (!(await inject(stage, 'kill', victims))) return 'no measurement confirmed the kill'
    await sleep(FAILOVER.everyMs, stage.over)
    if (victims === 'leader' && this.#app.scenario.nodes >= 3)
      await until(
        { ...FAILOVER, signal: stage.over },
        async () => ((await this.#cluster.leader?.()) ?? leader) !== leader,
      )
    return undefined
  }

  async #recover(step: BegunStep, { nowNs, over }: Pick<StepStage, 'nowNs' | 'over'>): Promise<void> {
    const beganMs = performance.now()
    const { wasStuck, doubt } = await this.#awaitRecovery(this.lastIndex, over)
    this.failure = doubt
    // The time in which the brokers took no inputs is not the service's.
    const sinceMs = Math.max(beganMs, ...this.#app.feeds.map(({ failedMs }) => failedMs))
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

function inject(stage: StepStage, family: string, nodes: string = APP): Promise<boolean> {
  return stage.act({ do: 'fault', family, nodes, parameters: {} })
}

/** A service that writes to files sends no outputs. One that has connections besides those to ordeal probably does. */
function hasOwnConnections(app: App): boolean {
  return app.instances.some(({ server, connections }) => (server.connections() ?? Infinity) > connections)
}

/** The relay may lead to a cache, and not to the results. A test with `cluster()` does not say whether those are in a database. */
function relaysNoId(app: App): boolean {
  const isDatabase =
    app.scenario.results !== undefined ||
    app.instances.every(({ gate, database }) => gate.counts.outputs === database.outputs)
  return isDatabase && app.count('toDatabases') > 0 && app.databaseShows === 'nothing'
}

function passedIn(app: App): Pick<BegunStep, 'commitsPassed' | 'overtaking'> {
  return { commitsPassed: app.count('commitsPassed'), overtaking: app.count('overtaking') }
}
