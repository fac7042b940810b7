/**
 * Returns an empty array for the few items of one simulated event. V8 gives it room for 4 items at once, whereas `[]`
 * has none and grows to 17 at the first push.
 */
export function shortList<Item>(): Item[] {
  // biome-ignore lint/style/useArrayLiterals: Only the constructor reserves the room.
  return new Array<Item>()
}
