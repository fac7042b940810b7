/** Parses the initial states given on the command line into the operations that produce them from a fresh object. */
import { isRecord, isScalar, type Value } from '../value.ts'
import { isName, isNatural, type Shape, scalar } from './shapes.ts'
import type { EarlierOperation, FirstState } from './shipped-model.ts'

/**
 * Returns a parser for an initial state that one operation `f` with the given value sets up, such as a write for a
 * register. Null means a fresh object.
 */
export function afterOne(f: string, shape: Shape, example: string): FirstState {
  return {
    says: shape.says,
    example,
    operations: (value) => (value === null ? [] : shape.fits(value) ? [{ f, asked: value }] : undefined),
  }
}

/**
 * Returns a parser for an initial state that is given as a list, and is set up by one operation `f` for each item, such
 * as an enqueue.
 */
export function afterEach(f: string, order: string, shape: Shape = scalar): FirstState {
  return {
    says: `a list, ${order}`,
    example: '[1, 2, 3]',
    operations: (value) =>
      Array.isArray(value) && value.every(shape.fits)
        ? value.map((asked, answered) => ({ f, asked, answered }))
        : undefined,
  }
}

/** Returns a parser for an initial state that is given as a map, and is set up by one transaction for each key. */
export function afterTransactions(
  says: string,
  example: string,
  steps: (key: string | number, value: Value) => readonly Value[] | undefined,
): FirstState {
  return {
    says,
    example,
    operations: (value, keys) => {
      if (!isRecord(value)) return undefined
      const operations: EarlierOperation[] = []
      for (const [key, held] of Object.entries(value)) {
        // Use the history's own key if it has the same text, because a parsed map's keys are always strings and the
        // history's may be numbers.
        const asked = steps(keys.find((one) => String(one) === key) ?? key, held)
        if (asked === undefined) return undefined
        operations.push({ f: 'txn', asked })
      }
      return operations
    },
  }
}

export const VERSIONED: FirstState = {
  says: '[revision, value]',
  example: '[7, "a"]',
  operations: (value) => {
    if (!Array.isArray(value) || value.length !== 2) return undefined
    const [revision, held] = value as readonly Value[]
    return isNatural(revision) && revision > 0 && isScalar(held)
      ? [{ f: 'write', asked: held, answered: [revision, held] }]
      : undefined
  },
}

export const LOCKED: FirstState = {
  says: 'free or locked',
  example: 'locked',
  operations: (value) => (value === 'locked' ? [{ f: 'acquire', asked: null }] : value === 'free' ? [] : undefined),
}

export const OWNED: FirstState = {
  says: 'the client that holds it',
  example: '3',
  operations: (value) => (isName(value) ? [{ f: 'acquire', asked: value }] : undefined),
}

export const FENCED: FirstState = {
  says: 'the newest fence',
  example: '33',
  operations: (value) => (isNatural(value) ? [{ f: 'acquire', asked: null, answered: value }] : undefined),
}
