/** Lets the workload continue where the main phase left it. A new copy of its generator would repeat values that must be unique. */
import { DONE, type Generator, type GeneratorEvent } from '../../contracts/generator.ts'
import { earliest, followedBy, pending } from '../../generator/steps.ts'

const LOOK_AGAIN_NS = 100_000_000

export class ResumedLoad {
  #current: Generator
  /** The generator of the main phase. It ignores events, which reach the load through `update` in every phase. */
  readonly main: Generator = {
    next: (context) => {
      const step = this.#current.next(context)
      if (step.type === 'done') return DONE
      this.#current = step.next
      return followedBy(step, this.main)
    },
    update: () => this.main,
  }

  constructor(load: Generator) {
    this.#current = load
  }

  update(event: GeneratorEvent): void {
    this.#current = this.#current.update(event)
  }

  /** Returns a generator that continues the load for as long as `continues` returns true. */
  while(continues: (nowNs: number) => boolean): Generator {
    const resumed: Generator = {
      next: (context) => {
        if (!continues(context.timeNs)) return DONE
        const step = this.main.next(context)
        if (step.type === 'op') return followedBy(step, resumed)
        const wakeAtNs = step.type === 'done' ? undefined : step.wakeAtNs
        return pending(resumed, earliest(wakeAtNs, context.timeNs + LOOK_AGAIN_NS))
      },
      update: () => resumed,
    }
    return resumed
  }
}
