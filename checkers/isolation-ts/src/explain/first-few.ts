export const MOST_NAMED = 5

/** Formats a list for use in a sentence. A long list is cut to its first items, followed by the count of the others. */
export function firstFew<Item>(items: readonly Item[], describe: (item: Item) => string, separator = ', '): string {
  const more = items.length > MOST_NAMED ? [`and ${items.length - MOST_NAMED} more`] : []
  return [...items.slice(0, MOST_NAMED).map(describe), ...more].join(separator)
}
