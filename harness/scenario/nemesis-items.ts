/**
 * Splits the text of `--nemesis` into its items, and turns the plans that a suite or a program gives as values into such
 * items. All later code therefore sees one text, which also serves in replay commands and in the identity of a suite.
 */

import { createHash } from 'node:crypto'
import { isPlan, type Plan } from '../contracts/plan.ts'
import { isRegExp } from '../core/built-ins.ts'
import { messageOf } from '../core/errors.ts'
import { planMistake } from '../core/plan/mistake.ts'
import { INLINE } from '../core/plan/text.ts'
import type { PlaceOf } from '../core/plan/written.ts'
import { isInline } from '../plugins/plan-file.ts'

/** A quotation mark opens a string only where a YAML value can begin, so the apostrophe in `log: can't` opens none. */
const TOKEN = /(?<=[[{,:]\s*)(?:"(?:\\.|[^"\\])*"|'(?:''|[^'])*')|[[\]{},]/g

/** Splits at the commas that are not inside the steps of an inline plan. */
export function itemsOf(text: string): readonly string[] {
  if (text.trim() === '' || text === 'none') return []
  const items: string[] = []
  let [start, depth] = [0, 0]
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === ',' && depth === 0) {
      items.push(text.slice(start, index))
      start = index + 1
    } else if (isInline(text.slice(start, index + 1)))
      depth += Number('[{'.includes(token)) - Number(']}'.includes(token))
  }
  return [...items, text.slice(start)].map((item) => item.trim())
}

/** The `plan()` objects that a program has passed in. They contain code, so the `--nemesis` text can only refer to them by name. */
const values = new Map<string, Plan>()

/** For each fault plan written inline in a suite file, where its steps are in that file. */
const origins = new Map<string, PlaceOf>()

/**
 * Returns the `--nemesis` item that stands for a result of `plan()`, for a list of steps, or for a mapping with steps. Throws
 * UsageError PLAN_MISTAKE for steps that are not plain data.
 */
export function itemOfValue(value: unknown, placeOf?: PlaceOf): string {
  if (!isPlan(value)) {
    const text = textOf(value, placeOf)
    if (placeOf !== undefined) origins.set(text, placeOf)
    return text
  }
  const [known] = [...values].find(([, each]) => each === value) ?? []
  const item = known ?? freeName(`${value.name.replace(/[^\w-]+/g, '-')}()`, [...values.keys()])
  values.set(item, value)
  return item
}

function textOf(steps: unknown, placeOf: PlaceOf | undefined): string {
  const plain = (key: string, value: unknown) => {
    if (typeof value === 'function') throw new Error(`'${key}' is a function`)
    return isRegExp(value) ? String(value) : value
  }
  try {
    return JSON.stringify(steps, plain)
  } catch (error) {
    const [why] = messageOf(error).split('\n')
    throw planMistake(placeOf?.([]), `the steps are not plain data: ${why}`, 'Give steps that contain code to plan().')
  }
}

/** Returns the source locations of an inline plan's steps. Outside a suite's file, a step's number serves as its line number. */
export function placesOfItem(item: string): PlaceOf {
  const numbered: PlaceOf = (path) => ({ file: INLINE, line: (path.find((key) => typeof key === 'number') ?? 0) + 1 })
  return origins.get(item) ?? numbered
}

/** Returns a short text for the name of a suite's cell, in which a digest stands for each inline plan. */
export function nemesisLabel(text: string): string {
  const items = itemsOf(text)
  const digest = (item: string) => `plan-${createHash('sha256').update(item).digest('hex').slice(0, 6)}`
  return items.some(isInline) ? items.map((item) => (isInline(item) ? digest(item) : item)).join() : text
}

/** Returns the TypeScript fault plan that this entry of the `--nemesis` list names, or undefined if it names none. */
export function valueOfItem(item: string): Plan | undefined {
  return values.get(item)
}

/** Returns the name, with a number after it if it is taken. */
export function freeName(name: string, taken: readonly string[]): string {
  for (let i = 1; ; i++) {
    const candidate = i === 1 ? name : `${name}-${i}`
    if (!taken.includes(candidate)) return candidate
  }
}
