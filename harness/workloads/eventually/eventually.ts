/**
 * The workload for applications that acknowledge a request first and process it later. `add` submits a numbered request, such as
 * an order. `read` lists the processed requests, each as often as it was processed. See docs/reference/eventually.md.
 */

import type { OptionTable } from '../../contracts/options.ts'
import type { Workload, WorkloadContext } from '../../contracts/workload.ts'
import { EVENTUALLY, effectRulesOf, USUAL_EFFECT_RULES } from '../../core/eventually.ts'
import type { Random } from '../../core/random.ts'
import { type Request, source } from '../../generator/source.ts'
import { keyName } from '../numbered-keys.ts'
import { EFFECTS_SCHEMA } from '../plain/objects.ts'
import { awaitEffects } from './await-effects.ts'
import { boundBacklog } from './bound-backlog.ts'

const ADDS_PER_READ_MIN = 3
/**
 * A read returns a whole list, so reads are made rarer as the lists grow. In total they return about this many elements
 * for each add, which keeps the history's size linear in the number of adds.
 */
const ELEMENTS_PER_ADD = 200

const options: OptionTable = {
  each: {
    summary: 'how often an accepted input must have its effect',
    values: ['exactly-once', 'at-least-once', 'at-most-once'],
    default: USUAL_EFFECT_RULES.each,
  },
  order: {
    summary: 'per-key: the inputs of a key have their effects in the order in which they were accepted',
    values: ['any', 'per-key'],
    default: 'any',
  },
  keys: {
    summary: 'the number of keys; with more than one, a read must list only the effects of its key',
    values: ['1', '2', '4', '8', '16'],
    default: '1',
  },
  consumers: {
    summary: 'the number of consumers that must each get every input; with more than one, a read names its consumer',
    values: ['1', '2', '3', '4', '5', '6', '7', '8'],
    default: '1',
  },
  quiet: {
    summary:
      'how long nothing may change before the effects count as complete, such as 45s; auto is 10s, and lasts until 2m after the last fault',
    values: ['auto'],
    default: 'auto',
    takesDuration: true,
  },
  backlog: {
    summary: 'bounded: inputs slow down while a consumer is behind; unbounded: they keep the rate',
    values: ['bounded', 'unbounded'],
    default: 'bounded',
    omitsDefault: true,
  },
  within: {
    summary: 'a time limit for every effect, counted from the start of the final phase; any time, such as 2m',
    values: ['unlimited'],
    default: 'unlimited',
    takesDuration: true,
  },
}

export const eventually: Workload = {
  name: EVENTUALLY,
  summary: 'submits inputs whose effects may come later, lists the effects, and at the end waits for the rest',
  schema: EFFECTS_SCHEMA,
  options,
  plainValues: true,
  pace: { workersPerNode: 3, rate: 50 },
  generator(context) {
    const [keys, reads] = [keysOf(context), readsOf(context)]
    const draw = ({ added, read }: { added: number; read: number }, random: Random, worker: number) => {
      const addsPerRead = Math.max(ADDS_PER_READ_MIN, Math.floor(added / keys.length / ELEMENTS_PER_ADD))
      return context.onlyReads?.(worker) === true || random.integer(0, addsPerRead) === 0
        ? { request: reads[read % reads.length] as Request, state: { added, read: read + 1 } }
        : { request: { f: 'add', value: added + 1, key: random.pick(keys) }, state: { added: added + 1, read } }
    }
    const load = source({ random: context.random, state: { added: 0, read: 0 }, draw })
    return context.settings?.['backlog'] === 'unbounded' ? load : boundBacklog(load)
  },
  finalGenerator(context) {
    const { concurrency, nodes = concurrency, onlyReads, settings, lastFaultNs } = context
    const readers = Array.from({ length: Math.min(nodes, concurrency) }, (_, worker) => worker)
    return awaitEffects({
      rules: effectRulesOf(settings),
      writers: readers.filter((worker) => onlyReads?.(worker) !== true),
      lastFaultNs,
      keys: keysOf(context),
      reads: readers.flatMap((worker) => readsOf(context).map((read) => ({ ...read, worker }))),
    })
  },
  judgesEachNode: true,
  awaited: () => 'late effects, by default until 2m after the last fault',
  closing: {},
  checkers: [EVENTUALLY, 'stats'],
}

function keysOf({ settings }: WorkloadContext): readonly string[] {
  return Array.from({ length: Number(settings?.['keys']) || 1 }, (_, number) => keyName(number))
}

/** Returns one read for each key and consumer. */
function readsOf(context: WorkloadContext): readonly Request[] {
  const { consumers } = effectRulesOf(context.settings)
  const values = consumers === 1 ? [null] : Array.from({ length: consumers }, (_, i) => i + 1)
  return keysOf(context).flatMap((key) => values.map((value) => ({ f: 'read', value, key })))
}
