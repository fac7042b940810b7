import type { Observer } from './observer.ts'

const SAID = new WeakMap<object, Set<string>>()

/** Passes a line to the observer unless it has had that line before, as it would with each seed of a suite. */
export function sayOnce({ onMessage }: Observer, line: string): void {
  if (onMessage === undefined) return
  const said = SAID.get(onMessage) ?? new Set()
  if (!said.has(line)) onMessage(line)
  SAID.set(onMessage, said.add(line))
}
