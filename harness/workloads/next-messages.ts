import type { Request } from '../generator/source.ts'

/** Returns the request that sends the next `count` unused integers, and as its state the first that is then still unused. */
export function nextMessages(f: string, key: string, next: number, count: number): { request: Request; state: number } {
  const window = count > 1 && { values: Array.from({ length: count }, (_, place) => next + place) }
  return { request: { f, value: next, key, ...window }, state: next + count }
}
