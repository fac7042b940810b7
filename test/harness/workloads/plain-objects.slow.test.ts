import { describe, expect, it } from 'vitest'
import { compose } from '../../../checkers/compose.ts'
import { linearizability } from '../../../checkers/linearizability/linearizability.ts'
import { recheckLinearizability } from '../../../checkers/linearizability/recheck.ts'
import { DEFAULT_BUDGET, type RunFacts } from '../../../harness/contracts/checker.ts'
import type { OpRequest } from '../../../harness/contracts/generator.ts'
import { unsupported, type Workload, workloadFor } from '../../../harness/contracts/workload.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { schemaProblem } from '../../../harness/core/history/op-schema.ts'
import type { Json } from '../../../harness/core/json.ts'
import { workloadNamed } from '../../../harness/workloads/index.ts'
import { type Apply, historyOf, keyed, type Load, playObjects } from '../../support/plain-objects.ts'
import type { Played } from '../../support/simulate-generator.ts'

const MINUTE: Load = { seconds: 60, crashes: 200 }

/** A bug to plant in a fake object, such as `stale` reads or `lost` writes. It affects one in `every` operations. */
type Defect = { readonly kind: string; readonly every: number }

type Content = { items: number[]; before: number[]; count: number }

/**
 * Builds one fake object per key, as a list of items that `apply` reads and changes. With a defect, some operations
 * return the state before the last change (`stale`) or have no effect (`lost`).
 */
function objects(apply: (items: number[], op: OpRequest) => Json, changes: (f: string) => boolean) {
  return (defect?: Defect): Apply =>
    keyed(
      (): Content => ({ items: [], before: [], count: 0 }),
      (content, op) => {
        const isDue = (kind: string) => defect?.kind === kind && ++content.count % defect.every === 0
        if (!changes(op.f)) return apply(isDue('stale') ? [...content.before] : content.items, op)
        const before = [...content.items]
        const answer = apply(content.items, op)
        if (isDue('lost')) content.items = before
        else content.before = before
        return answer
      },
    )
}

const sum = (items: readonly number[]) => items.reduce((total, item) => total + item, 0)

function register(items: number[], { f, value }: OpRequest): Json {
  if (f === 'read') return items[0] ?? null
  const [from, to] = f === 'cas' ? (value as [number, number]) : [items[0], value as number]
  if (from !== items[0]) return false
  items[0] = to
  return f === 'cas' ? true : value
}

function set(items: number[], { f, value }: OpRequest): Json {
  if (f === 'read') return items.toReversed()
  if (f === 'add') items.push(value as number)
  else items.splice(items.indexOf(value as number), items.includes(value as number) ? 1 : 0)
  return true
}

function put(items: number[], value: Json): Json {
  items.push(value as number)
  return null
}

/** Builds fake locks. With a defect, one in `every` acquires of a held lock succeeds anyway. */
function locks(defect?: Defect): Apply {
  const fresh = (): { holder: number | undefined; count: number } => ({ holder: undefined, count: 0 })
  return keyed(fresh, (state, { f, worker }) => {
    if (f === 'release') {
      if (state.holder === worker) state.holder = undefined
      return null
    }
    if (state.holder !== undefined && (defect === undefined || ++state.count % defect.every > 0)) return false
    state.holder = worker as number
    return true
  })
}

type RaceStep = readonly [process: number, f: string, asked: Json, answered: Json]

type Case = {
  readonly name: string
  readonly object: (defect?: Defect) => Apply
  readonly defects: readonly string[]
  /**
   * A short history that is not linearizable if its operations run in sequence, but is if the last one overlaps the one
   * before it.
   */
  readonly race: readonly RaceStep[]
}

const CASES: readonly Case[] = [
  {
    name: 'plain-register',
    object: objects(register, (f) => f !== 'read'),
    defects: ['stale', 'lost'],
    race: [
      [0, 'write', 1, 1],
      [0, 'write', 2, null],
      [1, 'read', null, 1],
    ],
  },
  {
    name: 'counter',
    object: objects(
      (items, { f, value }) => (f === 'read' ? sum(items) : put(items, value)),
      (f) => f === 'add',
    ),
    defects: ['stale', 'lost'],
    race: [
      [0, 'add', 3, 3],
      [1, 'read', null, 0],
    ],
  },
  {
    name: 'plain-set',
    object: objects(set, (f) => f !== 'read'),
    defects: ['stale', 'lost'],
    race: [
      [0, 'add', 1, true],
      [1, 'read', null, []],
    ],
  },
  {
    name: 'plain-queue',
    object: objects(
      (items, { f, value }) => (f === 'dequeue' ? (items.shift() ?? null) : put(items, value)),
      () => true,
    ),
    // A dequeue that changes nothing delivers its element twice; an enqueue that changes nothing loses it.
    defects: ['lost'],
    race: [
      [0, 'enqueue', 1, 1],
      [1, 'dequeue', null, null],
    ],
  },
  {
    name: 'stack',
    object: objects(
      (items, { f, value }) => (f === 'pop' ? (items.pop() ?? null) : put(items, value)),
      () => true,
    ),
    defects: ['lost'],
    race: [
      [0, 'push', 1, 1],
      [0, 'push', 2, 2],
      [1, 'pop', null, 1],
    ],
  },
  {
    name: 'list',
    object: objects(
      (items, { f, value }) => (f === 'read' ? [...items] : put(items, value)),
      (f) => f === 'append',
    ),
    defects: ['stale', 'lost'],
    race: [
      [0, 'append', 1, null],
      [1, 'read', null, null],
    ],
  },
  {
    name: 'lock',
    object: locks,
    defects: ['held by two'],
    race: [
      [0, 'acquire', null, true],
      [1, 'acquire', null, true],
      [0, 'release', null, null],
    ],
  },
]

function raceHistory(race: readonly RaceStep[], isConcurrent: boolean): History {
  const simulated = race.map(([worker, f, value, result], i): Played => {
    const atNs = isConcurrent && i === race.length - 1 ? 10 * i - 7 : 10 * i
    return { worker, f, value, key: 'k0', type: 'ok', result, atNs, completedNs: 10 * i + 5 }
  })
  return historyOf(simulated)
}

function factsOf({ schema, model }: Workload): RunFacts {
  return { schema, requestedFaults: [], expectsFinalPhase: false, ...(model === undefined ? {} : { model }) }
}

describe.each(CASES)('the workload $name', ({ name, object, defects, race }) => {
  const workload = workloadNamed(name)
  const facts = factsOf(workload)
  const judged = (history: History) => linearizability.check(history, facts, DEFAULT_BUDGET)
  const minute = playObjects(workload, object(), MINUTE)

  it('uses every function of its schema, with requests and results that match it', () => {
    const problems = minute.flatMap(({ f, value, type, result }) => [
      schemaProblem(workload.schema, f, 'invoke', value) ?? [],
      type === 'ok' ? (schemaProblem(workload.schema, f, 'ok', result) ?? []) : [],
    ])
    expect(problems.flat()).toEqual([])
    expect(new Set(minute.map(({ f }) => f))).toEqual(new Set(Object.keys(workload.schema)))
  })

  it('accepts a correct object in few search steps, after a minute with many unknown outcomes', () => {
    const { verdict, reason, stats } = judged(historyOf(minute))
    expect({ verdict, reason }).toEqual({ verdict: 'valid', reason: undefined })
    expect(minute.filter(({ type }) => type === 'info').length).toBeGreaterThan(100)
    expect(stats['steps']).toBeLessThan(1_000_000)
  })

  it.each(defects)('detects an object with the defect: %s', (kind) => {
    const operations = playObjects(workload, object({ kind, every: 40 }), { seconds: 5, crashes: 500 })
    const { verdict, anomalies } = judged(historyOf(operations))
    expect(verdict).toBe('invalid')
    expect(anomalies[0]?.sentence).toMatch(/^key 'k\d+'/)
  })

  it('rejects impossible sequential operations, but accepts them if they overlap', () => {
    const impossible = raceHistory(race, false)
    const found = judged(impossible)
    expect(found).toMatchObject({ verdict: 'invalid', anomalies: [{ key: 'k0' }] })
    expect(recheckLinearizability(impossible, facts, [found])).toMatchObject([{ opinion: 'agrees' }])
    const watch = linearizability.watch?.(facts, DEFAULT_BUDGET)
    const sightings = Array.from({ length: impossible.length }, (_, i) => watch?.note(impossible.op(i)))
    expect(sightings.filter((sighting) => sighting !== undefined)).toHaveLength(1)
    expect(judged(raceHistory(race, true))).toMatchObject({ verdict: 'valid' })
  })
})

it.each(['plain-queue', 'stack'])('the final phase of %s removes all remaining elements', (name) => {
  const { object } = CASES.find((one) => one.name === name) as Case
  const operations = playObjects(workloadNamed(name), object(), { seconds: 5 })
  const [put, taken] = [true, false].map((isPut) =>
    operations.flatMap(({ value, result }) => (isPut ? (value ?? []) : value === null ? (result ?? []) : [])),
  ) as [number[], number[]]
  expect(put.length).toBeGreaterThan(2000)
  expect(taken.toSorted((a, b) => a - b)).toEqual(put)
})

it('an anomaly on a plain object names the operations that contradict each other', () => {
  const workload = workloadNamed('plain-queue')
  const history = raceHistory(
    [
      [0, 'enqueue', 7, null],
      [1, 'enqueue', 8, null],
      [1, 'dequeue', null, 7],
      [2, 'dequeue', null, 7],
    ],
    false,
  )
  const [anomaly] = linearizability.check(history, factsOf(workload), DEFAULT_BUDGET).anomalies
  expect(anomaly).toEqual({
    name: 'nonlinearizable',
    key: 'k0',
    sentence:
      "key 'k0': dequeue -> 7 does not fit; the longest order of what came before ends with the state '[8]'; " +
      'the model fifo-queue allows no order of these 2 operations: ' +
      'dequeue -> 7 by process 1 (0.000 s to 0.000 s); dequeue -> 7 by process 2 (0.000 s to 0.000 s)',
    ops: [4, 5, 6, 7],
  })
})

it('a user’s client can run the workload log, whose values have no revisions', () => {
  expect(unsupported(workloadNamed('log'), { functions: ['send', 'poll'], plainValues: true })).toBeUndefined()
})

describe('a client of plain registers', () => {
  const workload = workloadNamed('plain-register')
  const plainValues = true

  it('may lack compare-and-set, and the workload then only reads and writes', () => {
    const client = { functions: ['read', 'write'], plainValues } as const
    expect(unsupported(workload, client)).toBeUndefined()
    const bound = workloadFor(workload, client)
    const operations = playObjects(bound, objects(register, (f) => f !== 'read')(), { seconds: 2 })
    expect(new Set(operations.map(({ f }) => f))).toEqual(new Set(['read', 'write']))
    expect(Object.keys(bound.schema)).toEqual(['read', 'write'])
    const results = compose(workload.checkers, historyOf(operations), factsOf(workload))
    expect(results.map(({ verdict }) => verdict)).toEqual(['valid', 'valid'])
  })

  it('is rejected if it lacks a required function or returns revisions', () => {
    expect(unsupported(workload, { functions: ['read', 'cas'], plainValues })).toMatchObject({ missing: ['write'] })
    const versioned = { functions: ['read', 'write', 'cas'] }
    expect(unsupported(workload, versioned)?.reason).toBe('its client does not answer with plain values')
    expect(unsupported(workloadNamed('register'), { ...versioned, plainValues })?.reason).toMatch('plain values only')
  })

  it('gets a hint to convert a number that it returns as a string', () => {
    expect(schemaProblem(workload.schema, 'read', 'ok', '5')).toBe(
      `ok value of 'read': expected an integer, got "5"; the client must convert the text to a number`,
    )
    expect(schemaProblem(workload.schema, 'read', 'ok', 'none')).toBe(
      `ok value of 'read': expected an integer, got "none"`,
    )
    expect(schemaProblem(workload.schema, 'read', 'ok', null)).toBeUndefined()
  })
})
