/**
 * Splits the text of `--nemesis` into its items, and turns the plans that a suite or a program gives as values into such
 * items. All later code therefore sees one text, which also serves in replay commands and in the identity of a suite.
 */
import { isPlan, type Plan } from '../contracts/plan.ts'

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

/** Returns true if the item is a plan's own text, such as `[{ kill: leader, for: 2s }]`. */
export function isInline(item: string): boolean {
  return /^\s*[[{]/.test(item)
}

/** The results of `plan()` that a program has given. They contain code, so an item can only refer to them. */
const values = new Map<string, Plan>()

/** Returns the item that stands for a result of `plan()`, for a list of steps, or for a mapping with steps. */
export function itemOfValue(value: unknown): string {
  if (!isPlan(value)) return JSON.stringify(value, (_, inner) => (inner instanceof RegExp ? String(inner) : inner))
  const [known] = [...values].find(([, each]) => each === value) ?? []
  const item = known ?? freeName(`${value.name}()`, [...values.keys()])
  values.set(item, value)
  return item
}

/** Returns the result of `plan()` that the item refers to, or undefined if it is another kind of item. */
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
