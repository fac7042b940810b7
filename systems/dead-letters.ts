/** Returns true for a customary name of a place for dead letters, such as `orders.DLT`, `ordersDeadLetter` or `orders_error`. */
export function namesDeadLetters(name: string): boolean {
  const words = name.split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/)
  return words.some((word) => /^(dl[qtx]|dead|deadletter.*|errors?|parking.*)$/i.test(word))
}
