/** Systems, definitions and compose files all say in this form what `ordeal explore` may vary. */
import * as v from 'valibot'
import { type LogPattern, logPatternSchema } from './log-pattern.ts'

/** Maps each name to the values that a seed chooses among. In any list, a value that stands twice is drawn twice as often. */
export type ValueChoices = { readonly [name: string]: readonly (string | number)[] }

export type Variations = {
  /** Each entry names a workload, followed by the settings that it needs, as in 'log queue-type=stream'. */
  readonly workloads?: readonly string[] | undefined
  /** The sizes of the cluster. By default most seeds get three nodes, and the others five. */
  readonly nodes?: readonly number[] | undefined
  /** These settings give up no guarantee. A seed changes about a third of them. */
  readonly settings?: ValueChoices | undefined
  /** These settings make snapshots, segment rolls and the like frequent. Every seed sets all of them. */
  readonly thresholds?: ValueChoices | undefined
  /** These settings give the shortest timeouts with which the system works. Every storm of short faults sets all of them. */
  readonly timeouts?: ValueChoices | undefined
  /** Every seed sets each of these variables of a compose file. */
  readonly variables?: ValueChoices | undefined
  /** Some draws keep a node away for this many seconds, since the others may drop what it lacks only by a fixed timer. */
  readonly absenceSeconds?: number | undefined
  /** Maps a clause such as 'a node installed a snapshot' to the log line that proves it. The analysis lists those that never came. */
  readonly events?: { readonly [clause: string]: LogPattern } | undefined
}

const text = v.pipe(v.string(), v.trim(), v.nonEmpty())
const listOf = <Item extends v.GenericSchema>(item: Item) =>
  v.pipe(v.array(item), v.minLength(1, 'name at least one value'))
const choices = v.optional(v.record(text, listOf(v.union([text, v.number()]))))

export const variationsSchema = v.strictObject({
  workloads: v.optional(listOf(text)),
  nodes: v.optional(listOf(v.pipe(v.number(), v.integer(), v.minValue(1)))),
  settings: choices,
  thresholds: choices,
  timeouts: choices,
  variables: choices,
  absenceSeconds: v.optional(v.pipe(v.number(), v.minValue(1), v.maxValue(120))),
  events: v.optional(v.record(text, logPatternSchema)),
})
