import { randomBytes } from 'node:crypto'

/** Draws the seed of a run for which the user named none. The run records it, so it can be repeated. */
export function randomSeed(): number {
  return randomBytes(4).readUInt32LE()
}
