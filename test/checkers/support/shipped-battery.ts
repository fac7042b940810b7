/**
 * Test cases for every built-in model. Small random histories, some with false answers, get their expected verdict from
 * plain enumeration. Long histories are legal by construction, or illegal because of a planted contradiction.
 */
import { type CheckOutcome, checkOperations, replayProblem } from 'porcupine-ts'
import { Random } from '../../../harness/core/random.ts'
import { isLinearizableByEnumeration } from './brute-force.ts'
import { CONTRADICTIONS, type History } from './contradictions.ts'
import { objectHistory } from './object-histories.ts'
import type { AnyObject } from './objects.ts'
import { SHIPPED } from './shipped-objects.ts'

export type Case = {
  readonly history: History
  readonly model: AnyObject['model']
  readonly expected: 'linearizable' | 'violation'
  /** A description of how the case was generated, for failure messages. */
  readonly about: string
}

/**
 * The fractions of operations that crash in the generated histories. The generator gives each operation about `TURNS`
 * chances to crash.
 */
const CRASHED = [0, 0.02, 0.1]
const TURNS = 2

/** Generates histories of up to 12 operations, whose expected verdict comes from plain enumeration. */
export function* smallCases(name: string, count: number, seed = 1): Generator<Case> {
  const random = Random.stream(seed, `small ${name}`)
  const objects = objectsOf(name)
  for (let i = 0; i < count; i++) {
    const { object, values } = random.pick(objects)
    const rates = { crashRate: random.pick([0, 0.06, 0.15]), lieRate: random.pick([0, 0, 0.15]) }
    const shape = { operations: random.integer(1, 12), clients: random.integer(2, 5), values, ...rates }
    const history = objectHistory(random, object, shape) as History
    const { model } = object
    const expected = isLinearizableByEnumeration(model, history) ? 'linearizable' : 'violation'
    yield { history, model, expected, about: `small ${i}` }
  }
}

/**
 * Generates histories of 60 to 460 operations by 2 to 14 clients. Every second one contains a contradiction. Values are
 * distinct unless `isRepeated` is set, which makes most objects NP-hard to decide. It yields nothing if the model has
 * no test object with such values.
 */
export function* longCases(name: string, isRepeated: boolean, count: number, seed = 1): Generator<Case> {
  const random = Random.stream(seed, `long ${name} ${isRepeated}`)
  const objects = objectsOf(name).filter(({ values }) => values > 0 === isRepeated)
  if (objects.length === 0) return
  const contradictions = CONTRADICTIONS[name] ?? []
  for (let made = 0; made < count; ) {
    const { object, values } = random.pick(objects)
    const share = random.pick(CRASHED)
    const sizes = { operations: random.integer(60, 460), clients: random.integer(2, 14) }
    const shape = { ...sizes, values, crashRate: share / TURNS, lieRate: 0 }
    const history = objectHistory(random, object, shape) as History
    const { model } = object
    const about = JSON.stringify({ made, object: objects.findIndex((each) => each.object === object), share, ...sizes })
    if (made % 2 === 0) {
      made++
      yield { history, model, expected: 'linearizable', about }
      continue
    }
    const which = random.integer(0, contradictions.length - 1)
    const planted = contradictions[which]?.(random, history)
    if (planted === undefined) continue
    made++
    yield { history: planted, model, expected: 'violation', about: `${about}, contradiction ${which}` }
  }
}

function objectsOf(name: string) {
  const shipped = SHIPPED.find((each) => each.name === name)
  if (shipped === undefined) throw new Error(`no object for the model ${name}`)
  return shipped.objects
}

export type Judged = { readonly outcome: CheckOutcome; readonly problem: string | undefined }

/**
 * Checks a case, and reports a wrong verdict or an order that cannot be replayed as a `problem`. An undecided result is
 * not a problem.
 */
export function judged({ history, model, expected }: Case, options: Parameters<typeof checkOperations>[2]): Judged {
  const outcome = checkOperations(model, history, options)
  if (outcome.type === 'undecided') return { outcome, problem: undefined }
  if (outcome.type !== expected) return { outcome, problem: `${outcome.type}, not ${expected}` }
  const problem = outcome.type === 'linearizable' ? replayProblem(model, history, outcome.order) : undefined
  return { outcome, problem }
}
