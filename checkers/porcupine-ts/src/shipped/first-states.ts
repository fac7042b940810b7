/** Parses the initial states given on the command line into the operations that produce them from a fresh object. */
import { isRecord, isScalar, type Value } from '../value.ts'
import { isName, isNatural, type Shape, scalar } from './shapes.ts'
import type { EarlierOperation, FirstState } from './shipped-model.ts'

/** Builds the initial state with one operation `f` on the given value. Null means a fresh object. */
export function afterOne(f: string, shape: Shape, example: string): FirstState {
  return {
    says: shape.says,
    example,
    operations: (value) => (value === null ? [] : shape.fits(value) ? [{ f, asked: value }] : undefined),
  }
}

/** Builds the initial state with one operation `f` for each item of a list. */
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

/** Builds the initial state with one transaction for each key of a map. */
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
        // The keys of a parsed map are strings, whereas the history's keys may be numbers.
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
