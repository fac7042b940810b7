/**
 * Checks linearizability op by op with the online monitor of porcupine-ts, for runs that stop at the first violation. A
 * violation seen here only ends the run. The verdict comes later from the checker, which reads the whole history.
 */
import { type Asked, createMonitor, type Monitor } from 'porcupine-ts'
import type { Budget, RunFacts, Watch } from '../../harness/contracts/checker.ts'
import { type ClientOp, isClientOp, type Op } from '../../harness/core/history/op.ts'
import type { Json } from '../../harness/core/json.ts'
import type { Sighting } from '../../harness/core/results/record.ts'
import { subject } from './anomalies/sentences.ts'
import type { HistoryModel } from './history-model.ts'
import { findModel } from './models/index.ts'

/**
 * Creates the monitor that checks a run in progress. It reports nothing if the model does not exist, and stops once the
 * model cannot read an op. The checker reports both cases after the run.
 */
export function watchLinearizability(
  { model, schema }: RunFacts,
  budget: Budget,
  stepsPerEvent: number = budget.steps,
): Watch {
  const historyModel = findModel(model)
  if (historyModel === undefined) return { note: () => undefined }
  return new LinearizabilityWatch(historyModel, (f) => schema[f]?.outsideModel === true, { ...budget, stepsPerEvent })
}

class LinearizabilityWatch implements Watch {
  readonly #model: HistoryModel
  readonly #isOutside: (f: string) => boolean
  readonly #monitor: Monitor<Asked, unknown>
  readonly #asked = new Map<number, Json>()
  #isOver = false

  constructor(
    historyModel: HistoryModel,
    isOutside: (f: string) => boolean,
    budget: Budget & { readonly stepsPerEvent: number },
  ) {
    const split = ({ key }: Asked) => key ?? ''
    this.#model = historyModel
    this.#isOutside = isOutside
    this.#monitor = createMonitor<unknown, Asked, unknown>({ ...historyModel.model, split }, budget)
  }

  note(op: Op): Sighting | undefined {
    if (this.#isOver || !isClientOp(op) || this.#isOutside(op.f)) return undefined
    this.#feed(op)
    const { verdict } = this.#monitor
    if (verdict.type !== 'violation') return undefined
    this.#isOver = true
    const key = op.key === undefined ? {} : { key: op.key }
    return { op: op.index, timeNs: op.time, ...key, sentence: sentence(op, verdict.states) }
  }

  #feed({ type, process: id, f, key: beside, value }: ClientOp): void {
    const asked = type === 'invoke' ? value : (this.#asked.get(id) ?? null)
    const read = this.#model.translate(f, asked, type === 'ok' ? value : undefined, id)
    if (read.type === 'problem') {
      this.#isOver = true
      return
    }
    if (read.type === 'refused') {
      this.#asked.delete(id)
      this.#monitor.feed({ type: 'fail', id })
      return
    }
    if (type === 'invoke') {
      this.#asked.set(id, value)
      const key = read.key ?? beside
      this.#monitor.feed({ type: 'call', id, input: key === undefined ? read.input : { ...read.input, key } })
      return
    }
    this.#asked.delete(id)
    if (type === 'ok') this.#monitor.feed({ type: 'return', id, output: read.output })
    else this.#monitor.feed({ type: type === 'fail' ? 'fail' : 'crash', id })
  }
}

function sentence({ f, type, key, value }: ClientOp, states: readonly string[]): string {
  const what = `'${f}' that ended ${type} with ${JSON.stringify(value)}`
  return `${subject(key)}: no order of its operations explains ${what}; just before, it could hold ${states.join(' or ')}`
}
