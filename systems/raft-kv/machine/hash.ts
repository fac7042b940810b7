/**
 * Hashes the contents of a state machine incrementally. The hash of a set is the sum of its members' hashes, so it does
 * not depend on their order, and adding or removing a member takes O(1) (Bellare & Micciancio, "A New Paradigm for
 * Collision-free Hashing: Incrementality at Reduced Cost", 1997). This variant detects mistakes and is not
 * cryptographically secure.
 *
 * A hash is an integer below 2^52, so the sum of two is exact. Only integer arithmetic is used, so every JavaScript
 * engine gives the same result.
 */

const LIMIT = 2 ** 52
const WORD = 2 ** 32
const HIGH_MASK = 0xfffff

/** Each kind of object has its own tag, so that different kinds with the same numbers get different hashes. */
export const KIND = {
  register: 1,
  list: 2,
  item: 3,
  lock: 4,
  session: 5,
  result: 6,
  forgotten: 7,
} as const

/** Hashes a kind and three safe integers, in two 32-bit lanes with different multipliers. */
export function hashOf(kind: number, a: number, b: number, c: number): number {
  let low = Math.imul(kind, 0x9e3779b1)
  let high = Math.imul(kind, 0x7feb352d)
  low = lowLane(lowLane(low, a | 0), upperWord(a))
  high = highLane(highLane(high, a | 0), upperWord(a))
  low = lowLane(lowLane(low, b | 0), upperWord(b))
  high = highLane(highLane(high, b | 0), upperWord(b))
  low = lowLane(lowLane(low, c | 0), upperWord(c))
  high = highLane(highLane(high, c | 0), upperWord(c))
  return joined(low, high)
}

/** Hashes text with FNV-1a in two 32-bit lanes. */
export function hashOfText(text: string): number {
  let low = 0x811c9dc5
  let high = text.length
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i)
    low = Math.imul(low ^ code, 0x01000193)
    high = Math.imul(high ^ code, 0x5bd1e995)
    high ^= high >>> 15
  }
  return joined(low, high)
}

export function hashSum(a: number, b: number): number {
  const sum = a + b
  return sum >= LIMIT ? sum - LIMIT : sum
}

/**
 * Replaces the hash `before` with `after` in a sum of hashes. Pass 0 as `before` to add a member, or as `after` to
 * remove one.
 */
export function hashReplaced(sum: number, before: number, after: number): number {
  const rest = sum - before
  return hashSum(rest < 0 ? rest + LIMIT : rest, after)
}

/** Mixes a word into the hash, following the steps of Murmur3. */
function lowLane(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, 0x85ebca6b)
  return mixed ^ (mixed >>> 13)
}

function highLane(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, 0xc2b2ae35)
  return mixed ^ (mixed >>> 16)
}

function upperWord(value: number): number {
  return value === (value | 0) ? value >> 31 : Math.floor(value / WORD) | 0
}

function joined(low: number, high: number): number {
  return (high & HIGH_MASK) * WORD + (low >>> 0)
}
