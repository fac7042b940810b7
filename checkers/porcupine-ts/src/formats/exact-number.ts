/**
 * Parses numbers without rounding. A double holds every decimal of up to 15 digits, but rounds most longer ones. Two
 * different values in a history must never become equal, so a number that would be rounded is kept as text. The text
 * has Clojure's suffix, N for an integer and M for a decimal, to distinguish it from a string of the same digits.
 */

/** A double holds every decimal with at most this many digits. */
const DIGITS_SURE = 15
/** A number that would need more digits than this is written with an exponent. */
const PLAIN_DIGITS_MAX = 64

/**
 * Parses an integer or decimal literal, which may have a sign and an exponent. Returns a number if that is exact, and
 * otherwise suffixed text.
 */
export function exactNumber(literal: string): number | string {
  const number = Number(literal)
  if (literal.length <= DIGITS_SURE && !/[eE]/.test(literal)) return number === 0 ? 0 : number
  const exact = canonical(literal)
  if (Number.isFinite(number) && canonical(String(number)) === exact) return number + 0
  return `${exact}${/^-?\d+$/.test(exact) ? 'N' : 'M'}`
}

/** Formats a value for people, without the suffix that `exactNumber` adds to a number that a double cannot hold. */
export function plainDigits(value: string | number | boolean): string {
  return String(value).replace(LONG_NUMBER, '$1')
}

const LONG_NUMBER = /^(-?(?=.{16})\d+(?:\.\d+)?(?:e-?\d+)?)[NM]$/

/** Formats a value with its type, as in `the number 1` or `the text 1`, to distinguish values that look alike. */
export function withType(value: string | number | boolean): string {
  const digits = plainDigits(value)
  const type =
    typeof value === 'string' && digits === value ? 'text' : typeof value === 'boolean' ? 'boolean' : 'number'
  return `the ${type} ${digits}`
}

/**
 * Returns values that compare as the given numbers do. If a double cannot hold one of them, all are scaled to bigints
 * of a common unit.
 */
export function comparable(numbers: readonly (number | string)[]): readonly (number | bigint)[] {
  if (numbers.every((number) => typeof number === 'number')) return numbers
  const parts = numbers.map((number) => canonical(plainDigits(number)).split('.'))
  const places = parts.reduce((most, [, fraction = '']) => Math.max(most, fraction.length), 0)
  return parts.map(([whole = '', fraction = '']) => BigInt(whole + fraction.padEnd(places, '0')))
}

/** Returns the one canonical text of a number: no plus sign, no needless zeros, and no exponent unless it is needed. */
function canonical(literal: string): string {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    /^([-+]?)(\d*)(?:\.(\d*))?(?:[eE]([-+]?\d+))?$/.exec(literal) ?? []
  const written = whole + fraction
  const first = written.search(/[1-9]/)
  if (first === -1) return '0'
  let end = written.length
  while (written[end - 1] === '0') end--
  const digits = written.slice(first, end)
  /** The decimal point comes after this many of the significant digits. */
  const point = whole.length - first + Number(exponent)
  return `${sign === '-' ? '-' : ''}${placed(digits, point)}`
}

function placed(digits: string, point: number): string {
  if (Math.abs(point) > PLAIN_DIGITS_MAX) return `${digits}e${point - digits.length}`
  if (point <= 0) return `0.${'0'.repeat(-point)}${digits}`
  if (point >= digits.length) return digits + '0'.repeat(point - digits.length)
  return `${digits.slice(0, point)}.${digits.slice(point)}`
}
