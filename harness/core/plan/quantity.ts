/** Parses and formats the numbers with units in plans. */
import { parseAmount, type Units } from '../amount.ts'
import { NANOSECONDS } from '../duration.ts'
import type { Json } from '../json.ts'

/** Returns the number in a text such as '+1.5s', in multiples of `per`. Returns undefined if it is malformed, too large or not whole. */
export function parseQuantity(text: string, units: Units, per: number): number | undefined {
  const amount = parseAmount(text, units, per)
  return amount?.isWhole === true && Number.isSafeInteger(amount.number) ? amount.number : undefined
}

/** Formats a time exactly, as in '200ms' or '5.000000123s'. */
export function durationText(ns: number): string {
  const size = Math.abs(Math.round(ns))
  const [unit, digits] = size === 0 || size >= 1e9 ? ['s', 9] : ['ms', 6]
  const text = BigInt(size)
    .toString()
    .padStart(digits + 1, '0')
  const fraction = text.slice(-digits).replace(/0+$/, '')
  return `${ns < 0 ? '-' : ''}${text.slice(0, -digits)}${fraction && `.${fraction}`}${unit}`
}

/** The unit that the end of a parameter's name implies. `per` is its size in base units: 1000 (nanoseconds) for `delayUs`. */
export type Unit = { readonly suffix: RegExp; readonly units: Units; readonly per: number; readonly example: string }

const UNITS: readonly Unit[] = [
  { suffix: /(?<=.)Ns$/, units: NANOSECONDS, per: 1, example: '50ms' },
  { suffix: /(?<=.)Us$/, units: NANOSECONDS, per: 1e3, example: '50ms' },
  { suffix: /(?<=.)Ms$/, units: NANOSECONDS, per: 1e6, example: '50ms' },
  { suffix: /(?<=.)Ppm$/, units: { '%': 10_000 }, per: 1, example: '20%' },
  // `shortName` strips whatever `suffix` matches. These two patterns are only a lookbehind, so that names such as `percent` stay whole.
  { suffix: /(?<=^percent|Percent)$/, units: { '%': 1 }, per: 1, example: '20%' },
  { suffix: /(?<=^bitsPerSecond)$/, units: { kbit: 1e3, Mbit: 1e6, mbit: 1e6 }, per: 1, example: '1Mbit' },
]

export function unitOf(name: string): Unit | undefined {
  return UNITS.find(({ suffix }) => suffix.test(name))
}

/** Returns the name without its unit, such as 'delay' for 'delayUs'. */
export function shortName(name: string): string {
  return name.replace(unitOf(name)?.suffix ?? '', '')
}

/** Returns the value of a parameter as a plan would give it, such as '20ms' for a delayUs of 20 000. */
export function quantityText(name: string, value: Json): string {
  const unit = unitOf(name)
  if (typeof value !== 'number' || unit === undefined) return typeof value === 'string' ? value : JSON.stringify(value)
  const percent = unit.units['%']
  if (percent !== undefined) return `${value / percent}%`
  return unit.units === NANOSECONDS && Number.isFinite(value) ? durationText(value * unit.per) : String(value)
}
