/**
 * Returns a function that yields the frames which a chunk completes. It joins the chunks of a large frame only once.
 * `lengthOf` returns the length of the frame that the bytes begin with, or undefined if they are too few to tell.
 *
 * @example
 * const split = frameSplitter((bytes) => bytes[0])
 * socket.on('data', (chunk) => split(chunk).forEach(handle))
 */
export function frameSplitter(
  lengthOf: (bytes: Buffer) => number | undefined,
): (chunk: Uint8Array) => Generator<Buffer> {
  let chunks: Uint8Array[] = []
  let missing = 0
  return function* (chunk) {
    chunks.push(chunk)
    missing -= chunk.length
    if (missing > 0) return
    let rest: Buffer = Buffer.concat(chunks)
    while (rest.length > 0) {
      const length = lengthOf(rest) ?? rest.length + 1
      missing = length - rest.length
      if (missing > 0) break
      yield rest.subarray(0, length)
      rest = rest.subarray(length)
    }
    chunks = [rest]
  }
}
