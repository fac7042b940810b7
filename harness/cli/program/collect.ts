/** Collects all values of a repeatable option, in the order in which they were given. */
export function collect(value: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), value]
}
