/** The first place at which one file of a node holds a value in one encoding, such as 'text' or 'varint'. */
export type FoundValue = {
  readonly value: number | string
  readonly node: string
  readonly file: string
  readonly offset: number
  readonly encoding: string
}

/** Returns the nodes in whose files this value was found. */
export function holdersOf(marker: number, found: readonly FoundValue[]): readonly string[] {
  return [...new Set(found.filter(({ value }) => value === marker).map(({ node }) => node))]
}
