/**
 * Statistics of a checker, as counts by name. A checker computes them for each queue or other object, and sums them.
 */
export type Figures = { readonly [figure: string]: number }

/**
 * Returns `sum` plus `figures`, added name by name. A name that only `sum` has is lost, so both should have the same
 * names.
 */
export function added(sum: Figures, figures: Figures): Figures {
  return Object.fromEntries(Object.entries(figures).map(([name, count]) => [name, (sum[name] ?? 0) + count]))
}
