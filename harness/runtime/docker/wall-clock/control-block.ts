/**
 * Encodes the clock settings that the injected stub reads, in the layout of stub-x86_64.S. An update fills an unused
 * slot and then points `sel` to it with one aligned 8-byte write, so offset and rate change atomically while threads
 * read the clock. Offsets count from the start of the stub.
 */
import { offsetAt, rateOf, type SkewSince } from '../../../core/faults/wall-skew.ts'
import { STUB_BASE64 } from './stub-bytes.ts'

export const STUB: Buffer = Buffer.from(STUB_BASE64, 'base64')
/**
 * The first 8 bytes of the machine code that is injected into a server to skew its clock. They show that the code is
 * already there, even if the harness process that injected it has died.
 */
export const MAGIC: Buffer = STUB.subarray(0, 8)
export const SEL_AT = 8
const SAVED_AT = 0x10
const SAVED_BYTES = 16
const SLOTS_AT = 0x40
const LINE_BYTES = 24
export const SLOT_BYTES = 2 * LINE_BYTES
const SLOT_COUNT = 4
/** The fixed-point value of a drift rate of 1, at which the clock runs twice as fast as true time. */
const RATE_ONE = 2 ** 32

/** A linear clock skew. The clock shows true + off + (true - t0) * rate / 2^32, in ns since 1970 or since boot. */
export type Line = { readonly off: bigint; readonly rate: bigint; readonly t0: bigint }
export type Slot = { readonly wall: Line; readonly monotonic: Line }

export const TRUE_TIME: Line = { off: 0n, rate: 0n, t0: 0n }
export const TRUE_TIMES: Slot = { wall: TRUE_TIME, monotonic: TRUE_TIME }

/** Combines the skews into one linear skew. `nowUs` and the skews' start times are in microseconds since 1970. */
export function lineOf(skews: readonly SkewSince[], nowUs: number): Line {
  return lineFrom(BigInt(offsetAt(skews, nowUs)) * 1_000n, rateOf(skews), BigInt(nowUs) * 1_000n)
}

/** Returns a linear clock skew whose offset is `off` ns at `nowNs`, and which drifts by `ratePpm` from then on. */
export function lineFrom(off: bigint, ratePpm: number, nowNs: bigint): Line {
  const rate = BigInt(Math.round((ratePpm / 1_000_000) * RATE_ONE))
  return { off, rate, t0: rate === 0n ? 0n : nowNs }
}

/** Returns the clock's offset in ns at the true time `nowNs`. */
export function offsetNsOf({ off, rate, t0 }: Line, nowNs: bigint): bigint {
  return off + (((nowNs - t0) * rate) >> 32n)
}

/** Returns the clock's offset in whole microseconds at the true time `nowUs`. */
export function offsetUsOf(line: Line, nowUs: number): number {
  return Number(offsetNsOf(line, BigInt(nowUs) * 1_000n) / 1_000n)
}

export function ratePpmOf({ rate }: Line): number {
  return Math.round((Number(rate) * 1_000_000) / RATE_ONE)
}

export function encodeSlot({ wall, monotonic }: Slot): Buffer {
  const bytes = Buffer.alloc(SLOT_BYTES)
  for (const [i, { off, rate, t0 }] of [wall, monotonic].entries())
    for (const [j, value] of [off, rate, t0].entries()) bytes.writeBigInt64LE(value, i * LINE_BYTES + j * 8)
  return bytes
}

export function decodeSlot(bytes: Buffer): Slot {
  const lineAt = (at: number): Line => ({
    off: bytes.readBigInt64LE(at),
    rate: bytes.readBigInt64LE(at + 8),
    t0: bytes.readBigInt64LE(at + 16),
  })
  return { wall: lineAt(0), monotonic: lineAt(LINE_BYTES) }
}

/** Returns the byte offset, within the injected clock code, of the slot of clock settings that `sel` selects. */
export function slotAt(sel: number): number {
  return SLOTS_AT + sel
}

/**
 * Returns the value of `sel` for the next slot in the ring of four slots of clock settings. No thread is reading that
 * slot, so it can be overwritten.
 */
export function nextSel(sel: number): number {
  return (sel + SLOT_BYTES) % (SLOT_BYTES * SLOT_COUNT)
}

export function encodeSel(sel: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64LE(BigInt(sel))
  return bytes
}

/** A hooked function's position in the vDSO image, and its original first 8 bytes. */
export type SavedEntry = { readonly at: number; readonly bytes: Buffer }

export function writeSaved(stub: Buffer, i: number, { at, bytes }: SavedEntry): void {
  stub.writeBigUInt64LE(BigInt(at), SAVED_AT + i * SAVED_BYTES)
  bytes.copy(stub, SAVED_AT + i * SAVED_BYTES + 8)
}

export function readSaved(stub: Buffer, i: number): SavedEntry | undefined {
  const from = SAVED_AT + i * SAVED_BYTES
  const at = Number(stub.readBigUInt64LE(from))
  return at === 0 ? undefined : { at, bytes: Buffer.from(stub.subarray(from + 8, from + 16)) }
}
