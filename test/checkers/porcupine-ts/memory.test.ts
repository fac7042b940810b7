/**
 * Tests the search's memory pool. Its arrays must be zero-filled and must not overlap, even if they come from one
 * buffer.
 */
import { expect, it } from 'vitest'
import { Memory } from '../../../checkers/porcupine-ts/src/search/memory.ts'

/** Allocates arrays of all types and many sizes, more than fit into one buffer. */
function columnsOf(memory: Memory) {
  const lengths = Array.from({ length: 300 }, (_, i) => (i * 37) % 101)
  return lengths.map((length, i) => [memory.ints(length), memory.doubles(length), memory.bytes(length)][i % 3])
}

function writeTo(columns: ReturnType<typeof columnsOf>) {
  for (const [i, column] of columns.entries()) column?.fill(1 + (i % 200))
}

/** Returns the values in the arrays that differ from what `writeTo` wrote there. */
function strangers(columns: ReturnType<typeof columnsOf>) {
  return columns.flatMap((column, i) => [...(column ?? [])].filter((each) => each !== 1 + (i % 200)))
}

it('the memory pool returns arrays of the requested lengths that do not overlap', () => {
  const memory = Memory.take()
  const columns = columnsOf(memory)
  expect(columns.map((column) => column?.length)).toEqual(columns.map((_, i) => (i * 37) % 101))
  writeTo(columns)
  expect(strangers(columns)).toEqual([])
})

it('the memory pool returns zero-filled arrays, even from a buffer that was used and released', () => {
  const memory = Memory.take()
  writeTo(columnsOf(memory))
  memory.release()
  const again = Memory.take()
  for (const column of columnsOf(again)) expect(column?.every((each) => each === 0)).toBe(true)
})

it('the memory pool never hands one buffer to two users at once', () => {
  const [one, other] = [Memory.take(), Memory.take()]
  one.release()
  const third = Memory.take()
  const columns = [other, third].flatMap(columnsOf)
  writeTo(columns)
  expect(strangers(columns)).toEqual([])
})
