/** Corrupt bytes are a fault of the tested system. A client reports them as a value that nobody wrote, which the checkers then find. */

/** In an answer, this stands for bytes that no client can have written. The workloads write smaller numbers, and the probes write larger ones. */
export const UNREADABLE = 999_000_999

/** Parses the digits that a client wrote. Clients write no number below `least`. */
export function writtenNumber(bytes: Buffer | string | null | undefined, least: 0 | 1 = 1): number {
  const text = String(bytes)
  const number = Number(text)
  return Number.isSafeInteger(number) && String(number) === text && number >= least ? number : UNREADABLE
}
