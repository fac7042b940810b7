/**
 * Keeps one copy of a generator for each worker that has not finished yet, for `eachWorker` and `eachProcess`. Each
 * copy sees a context that contains only its own worker. Asking or updating the copies costs O(workers).
 */
import type { Context, Generator, GeneratorEvent, OpRequest, Worker } from '../contracts/generator.ts'
import { earliest } from './steps.ts'

export type Copies = ReadonlyMap<Worker, Generator>

/**
 * The result of asking each worker's copy of a generator for an operation. `begun` is the first operation found. If
 * there is none, `wakeAtNs` is the earliest time at which a copy wants to be asked again.
 */
export type CopiesAsked = { readonly copies: Copies } & (
  | { readonly begun: { readonly worker: Worker; readonly op: OpRequest } }
  | { readonly begun: undefined; readonly wakeAtNs: number | undefined }
)

export function copiesFor(template: Generator, { workers }: Context): Copies {
  return new Map(workers.map((worker) => [worker, template]))
}

export function askCopies(copies: Copies, context: Context): CopiesAsked {
  const after = new Map(copies)
  const free = new Set(context.free)
  let wakeAtNs: number | undefined
  for (const [worker, copy] of copies) {
    const alone = [worker]
    const step = copy.next({ timeNs: context.timeNs, free: free.has(worker) ? alone : [], workers: alone })
    if (step.type === 'done') {
      after.delete(worker)
      continue
    }
    after.set(worker, step.next)
    if (step.type === 'op') return { copies: after, begun: { worker, op: step.op } }
    wakeAtNs = earliest(wakeAtNs, step.wakeAtNs)
  }
  return { copies: after, begun: undefined, wakeAtNs }
}

export function updateCopies(copies: Copies, event: GeneratorEvent): Map<Worker, Generator> {
  return new Map([...copies].map(([worker, copy]) => [worker, copy.update(event)]))
}
