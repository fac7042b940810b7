/** The arithmetic of the charts' scales and ticks. */

/** A linear piece of an axis, which maps the data range `from` to `to` onto the pixels `start` to `end`. */
export type Piece = { readonly from: number; readonly to: number; readonly start: number; readonly end: number }

export function positionIn({ from, to, start, end }: Piece, at: number): number {
  return to === from ? start : start + ((at - from) / (to - from)) * (end - start)
}

/** Rounds a positive number up to 1, 2 or 5 times a power of ten. */
export function niceAtLeast(number: number): number {
  const power = 10 ** Math.floor(Math.log10(number))
  // The factor absorbs rounding: 3e-10 / 1e-10 is a little above 3.
  const step = [1, 2, 5, 10].find((factor) => factor * power >= number * (1 - 1e-9)) ?? 10
  return step * power
}

/**
 * Returns round numbers for the ticks between `from` and `to`, dividing the range into at most `most` steps, and the
 * number of decimals that their labels need.
 */
export function ticks(from: number, to: number, most: number): { at: readonly number[]; decimals: number } {
  if (!(to > from)) return { at: [from], decimals: 0 }
  const step = niceAtLeast((to - from) / Math.max(1, most))
  const at: number[] = []
  for (let i = Math.ceil(from / step - 1e-9); i * step <= to * (1 + 1e-12); i++) at.push(i * step)
  return { at, decimals: Math.max(0, -Math.floor(Math.log10(step) + 1e-9)) }
}

/** Rounds a pixel coordinate to one decimal, which looks the same and takes half the bytes. */
export function px(pixels: number): string {
  return String(Math.round(pixels * 10) / 10)
}

/**
 * Returns the upper end of a scale for these values. A short burst, such as the final reads, is cut off so that it does
 * not flatten the rest of the chart.
 */
export function scaleTop(values: readonly number[]): number {
  const sorted = values.filter((value) => value > 0).sort((a, b) => a - b)
  const most = sorted.at(-1) ?? 0
  const usual = sorted[Math.floor(sorted.length * 0.9)] ?? 0
  return most > 2 * usual ? 1.5 * usual : most
}
