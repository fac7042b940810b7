/** The first place at which one file of a node holds a value in one encoding, such as 'text' or 'varint'. */
export type FoundValue = {
  readonly value: number | string
  readonly node: string
  readonly file: string
  readonly offset: number
  readonly encoding: string
}
