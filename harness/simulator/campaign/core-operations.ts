/**
 * The operations that test whether a healed majority (the core) serves its clients. Each client writes and then reads,
 * and retries each operation until it succeeds or the time is up. A failure or an unknown outcome only causes a retry.
 */
import { DONE, type Generator, type GeneratorEvent } from '../../contracts/generator.ts'
import { pending } from '../../generator/steps.ts'
import type { LivenessProbe } from './campaign-loads.ts'

const REST_NS = 100_000_000

export type CoreInput = {
  /** The workers whose nodes are in the healed majority. */
  readonly workers: readonly number[]
  readonly probe: LivenessProbe
  /** `key` is the number of the key to write and read. Written values count up from `firstValue`. */
  readonly key: number
  readonly firstValue: number
  /** The time limit, measured from the start of the phase. */
  readonly timeNs: number
}

type Stage = { readonly f: 'write' | 'read'; readonly isOpen: boolean; readonly notBeforeNs: number }

export function coreOperations(input: CoreInput): Generator {
  return {
    next(context) {
      const stages = input.workers.map((): Stage => ({ f: 'write', isOpen: false, notBeforeNs: 0 }))
      return running(input, context.timeNs + input.timeNs, stages, input.firstValue).next(context)
    },
    update() {
      return this
    },
  }
}

/**
 * Returns the generator for the current progress. `stages` says for each worker whether it has to write or read next,
 * and is undefined for one that has done both successfully.
 */
function running(input: CoreInput, untilNs: number, stages: readonly (Stage | undefined)[], value: number): Generator {
  return {
    next({ timeNs, free }) {
      if (timeNs >= untilNs || stages.every((stage) => stage === undefined)) return DONE
      let wakeAtNs = untilNs
      for (const [i, worker] of input.workers.entries()) {
        const stage = stages[i]
        if (stage === undefined || stage.isOpen || !free.includes(worker)) continue
        if (stage.notBeforeNs > timeNs) {
          wakeAtNs = Math.min(wakeAtNs, stage.notBeforeNs)
          continue
        }
        const op = { worker, ...input.probe[stage.f](input.key, value) }
        const after = stages.with(i, { ...stage, isOpen: true })
        return { type: 'op', op, next: running(input, untilNs, after, stage.f === 'write' ? value + 1 : value) }
      }
      return pending(this, wakeAtNs)
    },
    update(event) {
      const i = event.worker === 'nemesis' ? -1 : input.workers.indexOf(event.worker)
      const stage = stages[i]
      if (stage === undefined || !stage.isOpen || event.type === 'invoke') return this
      return running(input, untilNs, stages.with(i, completed(stage, event)), value)
    },
  }
}

function completed({ f }: Stage, { type, timeNs }: GeneratorEvent): Stage | undefined {
  if (type !== 'ok') return { f, isOpen: false, notBeforeNs: timeNs + REST_NS }
  return f === 'read' ? undefined : { f: 'read', isOpen: false, notBeforeNs: timeNs }
}
