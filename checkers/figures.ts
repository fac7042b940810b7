/** Named counts that a checker sums over the parts of a history, such as its queues. */
export type Figures = { readonly [figure: string]: number }

/**
 * Adds `figures` to `sum`, name by name. Only the names in `figures` are kept, so every part must have the same names.
 */
export function added(sum: Figures, figures: Figures): Figures {
  return Object.fromEntries(Object.entries(figures).map(([name, count]) => [name, (sum[name] ?? 0) + count]))
}
