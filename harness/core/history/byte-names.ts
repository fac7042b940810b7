/**
 * Caches strings that recur in a file, such as keys and node names. Each is decoded once and then looked up by its
 * bytes, without allocating a string. The cache is a hash table with open addressing that is at most half full. It
 * is emptied after 65 536 names, because a long run retires its keys and goes on with new ones.
 */
const QUOTE = 0x22
const BACKSLASH = 0x5c
const SPACE = 0x20

const SLOTS_MIN = 1 << 8
const NAMES_MAX = 1 << 16

type Entry = { readonly hash: number; readonly bytes: Uint8Array; readonly name: string }
type Slots = (Entry | undefined)[]

export class ByteNames {
  #slots: Slots = emptySlots(SLOTS_MIN)
  readonly #decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
  #kept = 0

  /**
   * Returns the position of the closing quote of the JSON string whose content begins at `start`. Returns -1 if the
   * string has an escape or a control character, or is not closed.
   */
  endOf(bytes: Uint8Array, start: number): number {
    for (let at = start; ; at++) {
      const byte = bytes[at]
      if (byte === QUOTE) return at
      if (byte === undefined || byte === BACKSLASH || byte < SPACE) return -1
    }
  }

  /** Returns the text of these bytes, or undefined if they are not UTF-8. */
  read(bytes: Uint8Array, start: number, end: number): string | undefined {
    let hash = 0x811c9dc5 // The hash function is FNV-1a.
    for (let at = start; at < end; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193)
    const slots = this.#slots
    let slot = firstSlot(slots, hash)
    for (let entry = slots[slot]; entry !== undefined; entry = slots[slot]) {
      if (entry.hash === hash && same(entry.bytes, bytes, start, end)) return entry.name
      slot = (slot + 1) & (slots.length - 1)
    }
    return this.#keep(hash, new Uint8Array(bytes.subarray(start, end)))
  }

  #keep(hash: number, bytes: Uint8Array): string | undefined {
    let name: string
    try {
      name = this.#decoder.decode(bytes)
    } catch {
      return undefined
    }
    if (this.#kept === NAMES_MAX) {
      this.#slots.fill(undefined)
      this.#kept = 0
    }
    if (++this.#kept > this.#slots.length / 2) this.#grow()
    place(this.#slots, { hash, bytes, name })
    return name
  }

  #grow(): void {
    const grown = emptySlots(this.#slots.length * 2)
    for (const entry of this.#slots) if (entry !== undefined) place(grown, entry)
    this.#slots = grown
  }
}

function emptySlots(length: number): Slots {
  return new Array(length).fill(undefined)
}

/**
 * Returns the hash table slot to try first. It folds the high bits of the hash into the low bits that select the slot,
 * because in FNV-1a those hardly depend on the high bits of the input bytes.
 */
function firstSlot(slots: Slots, hash: number): number {
  return (hash ^ (hash >>> 15)) & (slots.length - 1)
}

function place(slots: Slots, entry: Entry): void {
  let slot = firstSlot(slots, entry.hash)
  while (slots[slot] !== undefined) slot = (slot + 1) & (slots.length - 1)
  slots[slot] = entry
}

function same(kept: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  if (kept.length !== end - start) return false
  for (let i = 0; i < kept.length; i++) if (kept[i] !== bytes[start + i]) return false
  return true
}
