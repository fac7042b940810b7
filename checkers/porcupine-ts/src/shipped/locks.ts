/**
 * Describes how histories record locks. The holder of a lock is the client that the invocation names, or else the
 * process. A client that only the completion names is ignored, since an operation of unknown outcome has no completion.
 * An acquire that is `ok` with false was refused.
 */
import { fencedMutex } from '../models/fenced-mutex.ts'
import { mutex } from '../models/mutex.ts'
import { ownerMutex, reentrantMutex } from '../models/owner-mutex.ts'
import { semaphore } from '../models/semaphore.ts'
import { isRecord, type Value } from '../value.ts'
import { afterOne, FENCED, LOCKED, OWNED } from './first-states.ts'
import { acknowledged, anything, client, fence, fenceOf, isName, nothing, permits, type Shape } from './shapes.ts'
import type { Recorded, ShippedModel, Translated } from './shipped-model.ts'

const fenceOrRefusal: Shape = { says: `${fence.says}, or false`, fits: (value) => value === false || fence.fits(value) }

const BY_CLIENT = {
  acquire: { asked: client, answered: anything },
  release: { asked: client, answered: acknowledged },
}

export const LOCKS: readonly ShippedModel[] = [
  {
    name: mutex.name,
    summary: 'a lock: acquire, release',
    model: mutex,
    functions: {
      acquire: { asked: nothing, answered: anything },
      release: { asked: nothing, answered: acknowledged },
    },
    translate: unlessRefused(({ f, answered }) => ({ input: { f, value: null }, ...done(answered) })),
    initial: LOCKED,
  },
  {
    name: ownerMutex.name,
    summary: 'a lock that only its owner releases: acquire, release',
    model: ownerMutex,
    functions: BY_CLIENT,
    translate: unlessRefused(owned),
    initial: OWNED,
  },
  {
    name: reentrantMutex.name,
    summary: 'a lock that its owner may acquire again: acquire, release',
    model: reentrantMutex,
    functions: BY_CLIENT,
    translate: unlessRefused(owned),
    initial: OWNED,
  },
  {
    name: fencedMutex.name,
    summary: 'the fences of a lock, which grow: acquire, release',
    model: fencedMutex,
    functions: {
      acquire: { asked: client, answered: fenceOrRefusal },
      release: { asked: anything, answered: acknowledged },
    },
    translate: unlessRefused(fenced),
    initial: FENCED,
  },
]

/** Returns the model of a semaphore with `size` permits, which must be at least 1. */
export function semaphoreOf(size: number): ShippedModel {
  const model = semaphore(size)
  return {
    name: model.name,
    summary: `${size} permits: acquire n, release n`,
    model,
    functions: {
      acquire: { asked: permits, answered: anything },
      release: { asked: permits, answered: acknowledged },
    },
    translate: unlessRefused(({ f, asked, answered }) => ({ input: { f, value: asked ?? 1 }, ...done(answered) })),
    initial: afterOne('acquire', { ...permits, says: 'how many permits are taken' }, '1'),
  }
}

function unlessRefused(translate: (recorded: Recorded) => Translated): (recorded: Recorded) => Translated {
  return (recorded) =>
    recorded.f === 'acquire' && recorded.answered === false ? { refused: true } : translate(recorded)
}

/**
 * Returns the output null for a lock operation that completed, whatever its recorded value, and no output if its
 * outcome is unknown.
 */
function done(answered: Value | undefined): { readonly output?: null } {
  return answered === undefined ? {} : { output: null }
}

function owned({ f, asked, answered, process }: Recorded): Translated {
  const named = isRecord(asked) ? asked['client'] : asked
  const input = { f, value: null, owner: isName(named) ? named : process }
  return { input, ...done(answered) }
}

function fenced({ f, answered }: Recorded): Translated {
  const input = { f, value: null }
  if (answered === undefined) return { input }
  return { input, output: f === 'acquire' ? (fenceOf(answered) ?? null) : answered }
}
