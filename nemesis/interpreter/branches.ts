import type { StepOutcome } from '../../harness/core/plan/step.ts'
import type { Task } from '../tasks/ask.ts'
import type { Stage } from './actions.ts'
import type { Scope } from './scope.ts'
import { TaskGroup } from './waiting.ts'

/** A step's task returns undefined if the step failed. */
export type Done = Task<StepOutcome | undefined>

/** The parts of one step that run side by side. The step fails if one of them does. */
export class Branches {
  hasFailed = false
  readonly #stage: Stage
  readonly #scope: Scope
  readonly #group: TaskGroup
  readonly #nodes = new Set<string>()

  constructor(stage: Stage, scope: Scope) {
    this.#stage = stage
    this.#scope = scope
    this.#group = new TaskGroup(stage.host)
  }

  spawn(branch: Scope, task: Done): void {
    this.#group.spawn(this.#run(branch, task))
  }

  *join(): Done {
    const { host } = this.#stage
    yield* this.#group.join()
    const nodes = host.nodes.filter((node) => this.#nodes.has(node))
    return this.hasFailed ? undefined : { node: nodes[0] ?? '', nodes, timeNs: host.nowNs() }
  }

  *#run(branch: Scope, task: Done): Task {
    const outcome = yield* task
    this.#scope.merge(branch)
    this.hasFailed ||= outcome === undefined
    for (const node of outcome?.nodes ?? []) this.#nodes.add(node)
  }
}
