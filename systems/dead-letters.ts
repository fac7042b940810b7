/** Returns true for a customary name of a place for dead letters, such as `orders.DLT`, `ordersDeadLetter` or `orders_error`. */
export function namesDeadLetters(name: string): boolean {
  const words = name.split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/)
  return words.some((word) => /^(dl[qtx]|dead|deadletter.*|errors?|parking.*)$/i.test(word))
}

/** Returns the names such as `orders.DLT` and `orders-retry-1`. If `orders-eu` exists, `orders-eu.DLT` belongs to that. */
export function namedAfter(origin: string, names: readonly string[]): readonly string[] {
  const follows = (name: string, base: string) => {
    const rest = name.replace(new RegExp(`(?<![a-zA-Z\\d])${base.replace(/\W/g, '\\$&')}(?![a-z\\d])`), '.')
    return rest !== name && (namesDeadLetters(rest) || /retry/i.test(rest))
  }
  const rivals = names.filter((name) => name !== origin && name.includes(origin) && !follows(name, origin))
  return names.filter((name) => follows(name, origin) && !rivals.some((rival) => follows(name, rival)))
}
