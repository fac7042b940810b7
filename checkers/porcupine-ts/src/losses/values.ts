/** Finds a read of a register whose value had certainly been replaced: every write of it ended before an acknowledged write began. */

import { append } from '../contents.ts'
import { plainDigits } from '../formats/exact-number.ts'
import type { MultiRegisterInput, RegisterStep } from '../models/multi-register.ts'
import { isRefused, type RegisterInput, type RegisterOutput, type Scalar } from '../models/register.ts'
import { answered, countEarly, type Loss, type Span } from './loss.ts'

type Access = Pick<Span<unknown, unknown>, 'index' | 'call' | 'end'> & {
  readonly isWrite: boolean
  readonly value: Scalar | null
}

/** A read of a versioned register returns [revision, value], and only the value is used. */
export function lossInRegister(spans: readonly Span<RegisterInput, RegisterOutput>[]): Loss | undefined {
  const accesses: Access[] = []
  for (const { index, input, output, call, end, isExamined } of spans) {
    if (input.f === 'read') {
      const value = (Array.isArray(output) ? output[1] : output) as Scalar | null | undefined
      if (isExamined && value !== undefined) accesses.push({ index, call, end, isWrite: false, value })
    } else if (input.f === 'write') accesses.push({ index, call, end, isWrite: true, value: input.value })
    else if (!isRefused(output)) accesses.push({ index, call, end, isWrite: true, value: input.value[1] })
  }
  return firstReplaced(accesses)
}

export function lossInRegisters(spans: readonly Span<MultiRegisterInput, readonly RegisterStep[]>[]): Loss | undefined {
  const byKey = new Map<string | number, Access[]>()
  for (const { index, input, output, call, end, isExamined } of spans)
    for (const [at, [f, key, written]] of input.value.entries()) {
      const value = f === 'w' ? written : output?.[at]?.[2]
      if (value !== undefined && (isExamined || f === 'w'))
        append(byKey, key, { index, call, end, isWrite: f === 'w', value })
    }
  for (const accesses of byKey.values()) {
    const loss = firstReplaced(accesses)
    if (loss !== undefined) return loss
  }
  return undefined
}

function firstReplaced(accesses: readonly Access[]): Loss | undefined {
  const lastWriters = new Map<Scalar | null, Access>()
  for (const access of accesses)
    if (access.isWrite && access.end >= (lastWriters.get(access.value)?.end ?? access.end))
      lastWriters.set(access.value, access)
  const done = answered(accesses)
  const writes = done.filter(({ isWrite }) => isWrite)
  // For each number of acknowledged writes, this holds the one among them that began last.
  const newest: (Access | undefined)[] = [undefined]
  for (const write of writes) newest.push(write.call > (newest.at(-1)?.call ?? -Infinity) ? write : newest.at(-1))
  for (const { index, isWrite, value, call } of done) {
    const write = isWrite ? undefined : newest[countEarly(writes, ({ end }) => end < call)]
    const writer = lastWriters.get(value)
    if (write === undefined || (writer === undefined ? value !== null : writer.end >= write.call)) continue
    const seen = value === null ? 'nothing' : plainDigits(value)
    return {
      read: index,
      writes: writer === undefined ? [write.index] : [writer.index, write.index],
      sentence: `the read (operation ${index}) returned ${seen}, although a newer write (operation ${write.index}) was acknowledged before it began`,
    }
  }
  return undefined
}
