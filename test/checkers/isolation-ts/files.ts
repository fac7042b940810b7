/**
 * Builds a history of two transactions in the formats of other tools. It has write skew if the second reads 0, and is
 * serializable if it reads 1.
 */

export const plume = (read: number) =>
  `w(1,0,0,0)\nw(2,0,0,0)\nr(1,0,1,1)\nw(2,1,1,1)\nw(2,9,1,-1)\nr(2,${read},2,2)\nw(1,1,2,2)\n`

export const awdit = (read: number) => `w 3 1\n-----\nr 1 0\nw 2 1\n=====\nr 2 ${read}\nw 1 1\n`

/** Packs binary data. A string contributes its bytes, and a number contributes a 64-bit integer. */
function packed(write: 'writeBigInt64LE' | 'writeBigInt64BE', ...parts: readonly (string | number)[]): Buffer {
  return Buffer.concat(
    parts.map((part) => {
      if (typeof part === 'string') return Buffer.from(part, 'latin1')
      const bytes = Buffer.alloc(8)
      bytes[write](BigInt(part))
      return bytes
    }),
  )
}

export function dbcop(read: number): Buffer {
  const session = (key: number, value: number) => [1, 2, '\0', key, value, '\x01', '\x01', 3 - key, 1, '\x01', '\x01']
  return packed('writeBigInt64LE', 0, 2, 2, 1, 2, 4, 'test', 0, 0, 2, ...session(1, 0), ...session(2, read))
}

export function cobra(read: number): { 'T1.log': Buffer; 'T2.log': Buffer } {
  const log = (id: number, from: number) =>
    packed('writeBigInt64BE', 'S', id, 'R', from, from, id, 77, 'W', id, 3 - id, 88, 'C', id)
  return { 'T1.log': log(1, 0xbebeebee), 'T2.log': log(2, read || 0xdeadbeef) }
}
