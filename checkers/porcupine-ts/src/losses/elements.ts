/** Finds a read of a list, a set or a string that lacks an element which was acknowledged before it, and which nothing can have removed. */

import { append } from '../contents.ts'
import { plainDigits } from '../formats/exact-number.ts'
import type { KvInput, KvOutput } from '../models/kv.ts'
import type { ListAppendInput, ListStep } from '../models/list-append.ts'
import type { Scalar } from '../models/register.ts'
import type { SetInput, SetOutput } from '../models/set.ts'
import { answered, countEarly, type Loss, type Span } from './loss.ts'

type Put = { readonly index: number; readonly end: number; readonly element: Scalar }
type Look = { readonly index: number; readonly call: number; readonly elements: readonly Scalar[] }

/** A string is searched once for each length of the appended pieces, so only this many lengths are tried. */
const LENGTHS_MAX = 32

export function lossInList(spans: readonly Span<ListAppendInput, readonly ListStep[]>[]): Loss | undefined {
  const puts: Put[] = []
  const looks: Look[] = []
  for (const { index, input, output, call, end, isExamined } of answered(spans))
    for (const [at, step] of input.value.entries()) {
      const answer = output?.[at]
      if (step[0] === 'append') puts.push({ index, end, element: step[2] })
      else if (isExamined && answer?.[0] === 'r') looks.push({ index, call, elements: answer[2] ?? [] })
    }
  return firstLacking(puts, looks)
}

export function lossInSet(spans: readonly Span<SetInput, SetOutput>[]): Loss | undefined {
  const removedBy = new Map<Scalar, number>()
  for (const { input, end } of spans)
    if (input.f === 'remove') removedBy.set(input.value, Math.max(end, removedBy.get(input.value) ?? end))
  const puts = new Map<Scalar, Put>()
  const looks: Look[] = []
  for (const { index, input, output, call, end, isExamined } of answered(spans)) {
    if (isExamined && input.f === 'read' && Array.isArray(output)) looks.push({ index, call, elements: output })
    if (input.f !== 'add' || puts.has(input.value)) continue
    if ((removedBy.get(input.value) ?? Number.NEGATIVE_INFINITY) < call)
      puts.set(input.value, { index, end, element: input.value })
  }
  return firstLacking([...puts.values()], looks)
}

/** Only the last get is examined, because a string must be searched for its pieces. */
export function lossInString(spans: readonly Span<KvInput, KvOutput>[]): Loss | undefined {
  const done = answered(spans)
  const get = done.findLast(({ input, isExamined }) => isExamined && input.f === 'get')
  if (typeof get?.output !== 'string') return undefined
  const text = get.output
  const replacedBy = spans.reduce(
    (last, { input, end }) => (input.f === 'put' ? Math.max(last, end) : last),
    Number.NEGATIVE_INFINITY,
  )
  const due = new Map<string, number>()
  for (const { index, input, call, end } of done)
    if (input.f === 'append' && call > replacedBy && end < get.call) due.set(input.value, index)
  const lengths = [...new Set([...due.keys()].map(({ length }) => length))].slice(0, LENGTHS_MAX)
  for (const length of lengths)
    for (let at = 0; at + length <= text.length; at++) due.delete(text.slice(at, at + length))
  const [element, index] = [...due].find(([piece]) => lengths.includes(piece.length)) ?? []
  return element === undefined || index === undefined ? undefined : lacking(get.index, index, element)
}

/** Both lists are in order of return. An element that was put several times must be shown as often. */
function firstLacking(puts: readonly Put[], looks: readonly Look[]): Loss | undefined {
  const byElement = new Map<Scalar, Put[]>()
  for (const put of puts) append(byElement, put.element, put)
  for (const { index, call, elements } of looks) {
    const due = countEarly(puts, ({ end }) => end < call)
    const times = new Map<Scalar, number>()
    const shown = new Set<Put>()
    for (const element of elements) {
      const same = byElement.get(element)
      const nth = same === undefined || same.length === 1 ? 0 : (times.get(element) ?? 0)
      const put = same?.[nth]
      if (same !== undefined && same.length > 1) times.set(element, nth + 1)
      if (put !== undefined && put.end < call) shown.add(put)
    }
    const missed = shown.size < due ? puts.find((put) => !shown.has(put)) : undefined
    if (missed !== undefined) return lacking(index, missed.index, missed.element)
  }
  return undefined
}

function lacking(read: number, write: number, element: Scalar): Loss {
  const sentence = `the read (operation ${read}) misses a write of ${plainDigits(element)} (operation ${write}) that was acknowledged before it began`
  return { read, writes: [write], sentence }
}
