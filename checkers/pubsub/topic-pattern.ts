/**
 * Matches a route against a pattern of a topic exchange (AMQP 0-9-1, 3.1.3.3). Both consist of words separated by dots.
 * In a pattern, `*` matches one word, and `#` matches zero or more.
 */

/** Returns true if the route matches the pattern. The cost is O(words of the pattern × words of the route). */
export function fits(pattern: string, route: string): boolean {
  const wanted = pattern.split('.')
  const words = route === '' ? [] : route.split('.')
  /** Entry i is true if the pattern so far matches the first i words of the route. */
  let row = [true, ...words.map(() => false)]
  for (const word of wanted) {
    const before = row
    row = before.map(() => false)
    for (const [i, isFit] of before.entries()) {
      if (word === '#') row[i] = isFit || (i > 0 && row[i - 1] === true)
      else if (i > 0) row[i] = before[i - 1] === true && (word === '*' || word === words[i - 1])
    }
  }
  return row.at(-1) === true
}
