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

/** Every so many operations of one kind something goes wrong. */
type Defect = { readonly kind: string; readonly every: number }

type Content = { items: number[]; before: number[]; count: number }

/**
 * An object for each key, of items that `apply` changes and answers from. With a defect, every so many operations of its kind
 * answer from the items before the last change (`stale`) or change nothing (`lost`).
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

/** `every`: of so many acquires of a lock one succeeds although another holds it. */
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

type Said = readonly [process: number, f: string, asked: Json, answered: Json]

type Case = {
  readonly name: string
  readonly object: (defect?: Defect) => Apply
  readonly defects: readonly string[]
  /** One after the other they are impossible; possible if the last one begins while the one before it is under way. */
  readonly race: readonly Said[]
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

function raceHistory(race: readonly Said[], isConcurrent: boolean): History {
  const played = race.map(([worker, f, value, result], i): Played => {
    const atNs = isConcurrent && i === race.length - 1 ? 10 * i - 7 : 10 * i
    return { worker, f, value, key: 'k0', type: 'ok', result, atNs, completedNs: 10 * i + 5 }
  })
  return historyOf(played)
}

function factsOf({ schema, model }: Workload): RunFacts {
  return { schema, requestedFaults: [], expectsFinalPhase: false, ...(model === undefined ? {} : { model }) }
}

describe.each(CASES)('the workload $name', ({ name, object, defects, race }) => {
  const workload = workloadNamed(name)
  const facts = factsOf(workload)
  const judged = (history: History) => linearizability.check(history, facts, DEFAULT_BUDGET)
  const minute = playObjects(workload, object(), MINUTE)

  it('asks for nothing that its schema does not allow, and the object answers as the schema says', () => {
    const problems = minute.flatMap(({ f, value, type, result }) => [
      schemaProblem(workload.schema, f, 'invoke', value) ?? [],
      type === 'ok' ? (schemaProblem(workload.schema, f, 'ok', result) ?? []) : [],
    ])
    expect(problems.flat()).toEqual([])
    expect(new Set(minute.map(({ f }) => f))).toEqual(new Set(Object.keys(workload.schema)))
  })

  it('finds a right object valid, within few steps, after a minute in which operations crashed', () => {
    const { verdict, reason, stats } = judged(historyOf(minute))
    expect({ verdict, reason }).toEqual({ verdict: 'valid', reason: undefined })
    expect(minute.filter(({ type }) => type === 'info').length).toBeGreaterThan(100)
    expect(stats['steps']).toBeLessThan(1_000_000)
  })

  it.each(defects)('finds an object with a defect: %s', (kind) => {
    const operations = playObjects(workload, object({ kind, every: 40 }), { seconds: 5, crashes: 500 })
    const { verdict, anomalies } = judged(historyOf(operations))
    expect(verdict).toBe('invalid')
    expect(anomalies[0]?.sentence).toMatch(/^key 'k\d+'/)
  })

  it('tells a contradiction from a race', () => {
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

it.each(['plain-queue', 'stack'])('the final phase of %s takes out whatever is left', (name) => {
  const { object } = CASES.find((one) => one.name === name) as Case
  const operations = playObjects(workloadNamed(name), object(), { seconds: 5 })
  const [put, taken] = [true, false].map((isPut) =>
    operations.flatMap(({ value, result }) => (isPut ? (value ?? []) : value === null ? (result ?? []) : [])),
  ) as [number[], number[]]
  expect(put.length).toBeGreaterThan(2000)
  expect(taken.toSorted((a, b) => a - b)).toEqual(put)
})

it('says which operations of an object contradict each other', () => {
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
      "key 'k0': the model fifo-queue allows no order of these 2 operations: " +
      'dequeue -> 7 by process 1 (0.000 s to 0.000 s); dequeue -> 7 by process 2 (0.000 s to 0.000 s)',
    ops: [4, 5, 6, 7],
  })
})

describe('a client of plain registers', () => {
  const workload = workloadNamed('plain-register')
  const plainValues = true

  it('may lack compare-and-set: the workload does without', () => {
    const client = { functions: ['read', 'write'], plainValues } as const
    expect(unsupported(workload, client)).toBeUndefined()
    const bound = workloadFor(workload, client)
    const operations = playObjects(bound, objects(register, (f) => f !== 'read')(), { seconds: 2 })
    expect(new Set(operations.map(({ f }) => f))).toEqual(new Set(['read', 'write']))
    expect(Object.keys(bound.schema)).toEqual(['read', 'write'])
    const results = compose(workload.checkers, historyOf(operations), factsOf(workload))
    expect(results.map(({ verdict }) => verdict)).toEqual(['valid', 'valid'])
  })

  it('may not lack anything else, nor answer with revisions', () => {
    expect(unsupported(workload, { functions: ['read', 'cas'], plainValues })).toMatchObject({ missing: ['write'] })
    const versioned = { functions: ['read', 'write', 'cas'] }
    expect(unsupported(workload, versioned)?.reason).toBe('its client does not answer with plain values')
    expect(unsupported(workloadNamed('register'), { ...versioned, plainValues })?.reason).toMatch('plain values only')
  })

  it('is told to convert a number that it answers as text', () => {
    expect(schemaProblem(workload.schema, 'read', 'ok', '5')).toBe(
      `ok value of 'read': expected an integer, got "5"; the client must convert the text to a number`,
    )
    expect(schemaProblem(workload.schema, 'read', 'ok', 'none')).toBe(
      `ok value of 'read': expected an integer, got "none"`,
    )
    expect(schemaProblem(workload.schema, 'read', 'ok', null)).toBeUndefined()
  })
})
