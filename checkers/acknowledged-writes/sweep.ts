/**
 * Makes one pass over a history in real-time order. For each operation it finds the newest write of its key that was
 * acknowledged before it began, checks that it saw that version or a later one, and checks that somebody can have
 * written the value that it saw. The pass is O(ops) and must stay fast, because it reads every op of every run.
 */
import { type History, NEMESIS, NO_PAIR, valueAt } from '../../harness/core/history/history.ts'
import { partsOf } from '../../harness/core/history/parts.ts'
import type { Json } from '../../harness/core/json.ts'
import { acknowledgedBy, observedBy, replacedBy, writtenBy } from '../register-values.ts'

/**
 * The highest revision of a key that was acknowledged so far, and the invocation index of the operation that created
 * that revision.
 */
export type Acknowledged = { readonly revision: number; readonly invocation: number }

/** The revision that an ok read or a refused compare-and-set saw, with the index of that operation's invocation. */
export type SeenRevision = { readonly invocation: number; readonly revision: number }

/**
 * An operation that missed the acknowledged write `due`. A read should have seen that revision or a later one, and a
 * write or compare-and-set should have created a later one. `key` is the key's number in the key column.
 */
export type Miss = SeenRevision & { readonly due: Acknowledged; readonly key: number; readonly isChange: boolean }

/**
 * A read of a value that nobody had tried to write by then, apart from the operations in `failed`, which definitely
 * failed.
 */
export type UnwrittenRead = { readonly invocation: number; readonly value: Json; readonly failed: readonly number[] }

export type Sweep = {
  readonly acknowledged: number
  readonly observed: number
  /** The number of ok reads and refused compare-and-sets that began after some write of their key was acknowledged. */
  readonly due: number
  readonly misses: readonly Miss[]
  /** The reads of values that nobody wrote. Only the first read of each value of a key is listed. */
  readonly unwrittenReads: readonly UnwrittenRead[]
}

type Register = {
  newest: Acknowledged | undefined
  /** Maps each attempted value to true if one of the operations that tried to write it may have taken effect. */
  readonly tried: Map<Json, boolean>
}

export function sweepOf(history: History): Sweep {
  const sweeps = partsOf(history).map(sweepPart)
  const sum = (count: 'acknowledged' | 'observed' | 'due') => sweeps.reduce((all, sweep) => all + sweep[count], 0)
  const endOf = ({ invocation }: Miss | UnwrittenRead) => history.columns.pair[invocation] as number
  return {
    acknowledged: sum('acknowledged'),
    observed: sum('observed'),
    due: sum('due'),
    misses: sweeps.flatMap(({ misses }) => misses).sort((a, b) => endOf(a) - endOf(b)),
    unwrittenReads: sweeps.flatMap(({ unwrittenReads }) => unwrittenReads).sort((a, b) => endOf(a) - endOf(b)),
  }
}

function sweepPart(history: History): Sweep {
  const { process, type, pair, key, f, functions, value } = history.columns
  const registers = new Map<number, Register>()
  /** For each process, the newest write of its key that had been acknowledged when its current operation began. */
  const dueAt = new Map<number, Acknowledged | undefined>()
  const misses: Miss[] = []
  const unwrittenReads: UnwrittenRead[] = []
  const counts = { acknowledged: 0, observed: 0, due: 0 }

  /** Records the value that the operation at `completion` saw, if nobody can have written that value by then. */
  function noteIfUnwritten({ tried }: Register, completion: number, seen: Json): void {
    if (tried.get(seen) === true) return
    tried.set(seen, true) // Treat the value as written from now on, so that further reads of it are not reported.
    unwrittenReads.push({
      invocation: pair[completion] as number,
      value: seen,
      failed: failedTries(history, completion, seen),
    })
  }

  for (const index of history.indexes()) {
    if (process[index] === NEMESIS) continue
    const register = registerOf(registers, key[index] as number)
    const name = functions[f[index] as number] as string
    if (type[index] === INVOKE) {
      dueAt.set(process[index] as number, register.newest)
      // A long history reads each value from its file, so a value is read only where it is used.
      const written = name === 'read' ? undefined : writtenBy(name, valueAt(value, index) as Json)
      if (written === undefined) continue
      const completion = pair[index] as number
      const isPossible = completion === NO_PAIR || type[completion] !== FAIL
      if (isPossible || !register.tried.has(written)) register.tried.set(written, isPossible)
      continue
    }
    const invocation = pair[index] as number
    const floor = dueAt.get(process[index] as number)
    if (type[index] !== OK) continue
    const opValue = valueAt(value, index) as Json
    const made = acknowledgedBy(name, opValue)
    if (made !== undefined) {
      counts.acknowledged++
      const replaced = replacedBy(name, valueAt(value, invocation) as Json)
      if (replaced !== undefined) noteIfUnwritten(register, index, replaced)
      if (floor !== undefined && made <= floor.revision)
        misses.push({ invocation, revision: made, due: floor, key: key[index] as number, isChange: true })
      if (made > (register.newest?.revision ?? 0)) register.newest = { revision: made, invocation }
      continue
    }
    const seen = observedBy(name, opValue)
    if (seen === undefined) continue
    counts.observed++
    const [revision, content] = seen
    if (content !== null) noteIfUnwritten(register, index, content)
    if (floor === undefined) continue
    counts.due++
    if (revision < floor.revision)
      misses.push({ invocation, revision, due: floor, key: key[index] as number, isChange: false })
  }
  return { ...counts, misses, unwrittenReads }
}

function registerOf(registers: Map<number, Register>, key: number): Register {
  const known = registers.get(key)
  if (known !== undefined) return known
  const fresh: Register = { newest: undefined, tried: new Map() }
  registers.set(key, fresh)
  return fresh
}

/**
 * Returns for each key the revisions that ok reads and refused compare-and-sets saw, in order of invocation. This is a
 * separate pass because only invalid runs need it.
 */
export function observationsOf(history: History): ReadonlyMap<number, readonly SeenRevision[]> {
  const { key, f, functions, value } = history.columns
  const observations = new Map<number, SeenRevision[]>()
  for (const { invocation, completion, outcome } of history.operations()) {
    if (outcome !== 'ok' || completion === undefined) continue
    const seen = observedBy(functions[f[completion] as number] as string, valueAt(value, completion) as Json)
    if (seen === undefined) continue
    const ofKey = observations.get(key[invocation] as number) ?? []
    observations.set(key[invocation] as number, ofKey)
    ofKey.push({ invocation, revision: seen[0] })
  }
  return observations
}

/** Returns the invocations before `end` that tried to write `content` to the key of the op at `end`. */
function failedTries(history: History, end: number, content: Json): readonly number[] {
  const { type, key, f, functions, value } = history.columns
  const tries: number[] = []
  for (const index of history.indexes()) {
    if (index >= end) break
    if (type[index] !== INVOKE || key[index] !== key[end]) continue
    if (writtenBy(functions[f[index] as number] as string, valueAt(value, index) as Json) === content) tries.push(index)
  }
  return tries
}

/** The codes of the history's type column, as in OP_TYPES of harness/core/history/history.ts. */
const INVOKE = 0
const OK = 1
const FAIL = 2

/** Returns true if the operation that was invoked at `reader` saw the value that the one at `writer` wrote. */
export function sawValueOf({ columns }: History, reader: number, writer: number): boolean {
  const { f, functions, value, pair } = columns
  const nameAt = (index: number) => functions[f[index] as number] as string
  const seen = observedBy(nameAt(reader), valueAt(value, pair[reader] as number) as Json)
  return seen?.[1] === writtenBy(nameAt(writer), valueAt(value, writer) as Json)
}
