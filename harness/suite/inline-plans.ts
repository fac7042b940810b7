/** Finds the fault plans that are written inline in a suite's file, and records their folder and the line of each step. */
import { isPlan } from '../contracts/plan.ts'
import { hasFields } from '../core/json.ts'
import { familyPaths } from '../scenario/load-faults.ts'
import { itemOfValue } from '../scenario/nemesis-items.ts'
import { isPlanValue, isSteps, isSystem } from './cell-options.ts'
import type { ValuePath } from './cells.ts'

/** The deepest path at which a suite's file can hold a plan is matrix.AXIS.INDEX.nemesis.INDEX. */
const DEPTH_MAX = 5

type Source = {
  readonly path: string
  readonly lineOf: (place: ValuePath) => number
  /** Returns the suite parsed with real numbers and booleans. Otherwise all YAML values are read as strings. */
  readonly typed: () => unknown
}

/** Returns the suite definition with each inline fault plan replaced by a string that `--nemesis` accepts. */
export function withInlinePlans(value: unknown, source: Source, place: ValuePath = []): unknown {
  if (place.length > DEPTH_MAX || isSystem(value) || isPlan(value)) return value
  if (isInlinePlan(value, place)) return itemAt(place, source)
  if (Array.isArray(value)) return value.map((each, i) => withInlinePlans(each, source, [...place, i]))
  if (!hasFields(value)) return value
  const entries = Object.entries(value).map(([key, each]) => [key, withInlinePlans(each, source, [...place, key])])
  return Object.fromEntries(entries)
}

function isInlinePlan(value: unknown, place: ValuePath): boolean {
  if (place.findLast((key) => typeof key === 'string') !== 'nemesis') return false
  // A list at `matrix.nemesis` holds the values of that axis, and is not the steps of one plan.
  return Array.isArray(value) ? isSteps(value) && place.join() !== 'matrix,nemesis' : isPlanValue(value)
}

function itemAt(place: ValuePath, { path, lineOf, typed }: Source): string {
  const plan = place.reduce<unknown>((outer, key) => Reflect.get(outer as object, key), typed())
  const moved = (file: unknown) => (typeof file === 'string' ? familyPaths({ families: [file] }, path)[0] : file)
  const families = hasFields(plan) && 'families' in plan && { ...plan, families: [plan['families']].flat().map(moved) }
  return itemOfValue(families || plan, (inside) => ({ file: path, line: lineOf([...place, ...inside]) }))
}
