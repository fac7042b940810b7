/** Tracks which numbered requests (inputs) the workload `eventually` has sent, and which of them were acknowledged. */
import type { GeneratorEvent, Worker } from '../../contracts/generator.ts'

/** The acknowledged requests, newest first. It is an immutable linked list, so adding one costs O(1). */
type Accepted = {
  readonly input: number
  readonly key: string | undefined
  readonly isProbe: boolean
  readonly before: Accepted | undefined
}

export type InputLog = {
  readonly highest: number
  /** The number of the request that each worker sent last. It is kept because the completion need not repeat it. */
  readonly sent: ReadonlyMap<Worker, number>
  readonly accepted: Accepted | undefined
}

export const NO_INPUTS: InputLog = { highest: 0, sent: new Map(), accepted: undefined }

export function learn(inputs: InputLog, { type, worker, key, value }: GeneratorEvent, isProbe: boolean): InputLog {
  const { highest, sent, accepted } = inputs
  if (type === 'invoke')
    return { highest: Math.max(highest, Number(value)), sent: new Map(sent).set(worker, Number(value)), accepted }
  const input = type === 'ok' ? sent.get(worker) : undefined
  return { highest, sent, accepted: input === undefined ? accepted : { input, key, isProbe, before: accepted } }
}
