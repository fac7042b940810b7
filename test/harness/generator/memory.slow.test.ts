import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import type { Generator } from '../../../harness/contracts/generator.ts'
import { Random } from '../../../harness/core/random.ts'
import * as generators from '../../../harness/generator/index.ts'
import { clientWorkers, counting, listening } from '../../support/generators.ts'

const { cycle, limit, sleep, timeLimit } = generators
const KEYS = { keyAt: (n: number) => `k${n}`, generatorFor: (key: string) => limit(50, counting(key)) }
const random = () => Random.stream(1, 'memory')
const LONG_NS = 1e12

/** An endless generator for each combinator. */
const ENDLESS: { readonly [name in keyof typeof generators]: () => Generator } = {
  any: () => generators.any(counting('a'), listening('b')),
  clients: () => generators.clients(counting('a')),
  concurrencyLimit: () => generators.concurrencyLimit(2, counting('a')),
  concurrentKeys: () => generators.concurrentKeys(2, KEYS),
  cycle: () => cycle(limit(10, counting('a'))),
  cycleTimes: () =>
    generators.cycleTimes({ forNs: 50, generator: counting('a') }, { forNs: 70, generator: listening('b') }),
  delay: () => generators.delay(20, counting('a')),
  eachProcess: () => generators.eachProcess(counting('a')),
  eachWorker: () => generators.eachWorker(listening('a')),
  filter: () => generators.filter(({ value }) => Number(value) % 2 === 0, counting('a')),
  flipFlop: () => generators.flipFlop(counting('a'), listening('b')),
  fMap: () => generators.fMap({ a: 'b' }, counting('a')),
  limit: () => limit(LONG_NS, listening('a')),
  map: () => generators.map((op) => ({ ...op, value: 1 }), counting('a')),
  mix: () =>
    generators.mix(random(), [
      { weight: 2, generator: counting('a') },
      { weight: 1, generator: listening('b') },
    ]),
  nemesis: () => generators.any(generators.nemesis(sleep(LONG_NS)), counting('a')),
  once: () => cycle(generators.once(counting('a'))),
  onUpdate: () => generators.onUpdate((inner) => inner, listening('a')),
  onWorkers: () => generators.onWorkers((worker) => worker !== 0, counting('a')),
  phases: () => generators.phases(limit(10, counting('a')), listening('b')),
  processLimit: () => generators.processLimit(1000, listening('a')),
  rate: () => generators.rate(random(), 1e8, counting('a')),
  repeat: () => generators.repeat(listening('a')),
  reserve: () => generators.reserve(random(), [{ workers: 1, generator: counting('a') }], listening('b')),
  restAfterFail: () => generators.restAfterFail(5, counting('a')),
  sequence: () => generators.sequence(limit(10, counting('a')), listening('b')),
  sequentialKeys: () => generators.sequentialKeys(KEYS),
  shortestAny: () => generators.shortestAny(counting('a'), listening('b')),
  sleep: () => generators.any(sleep(LONG_NS), counting('a')),
  source: () => listening('a'),
  stagger: () => generators.stagger(random(), 10, counting('a')),
  timeLimit: () => timeLimit(LONG_NS, counting('a')),
  untilOk: () => generators.untilOk(generators.any(counting('a'), listening('b'))),
}

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

const WORKERS = clientWorkers(4)
const ASKS = 10_000
const ROUNDS = [1, 2, 3]
/**
 * The most that the heap may grow per call of `next`. This is less than one object, but more than V8's own occasional
 * allocations.
 */
const BYTES_PER_ASK_MAX = 12

/** Calls `next` the given number of times, and completes each operation immediately. */
function advance(from: Generator, fromNs: number, asks: number): Generator {
  let generator = from
  for (let i = 0; i < asks; i++) {
    const timeNs = fromNs + 10 * i
    const step = generator.next({ timeNs, free: WORKERS, workers: WORKERS })
    if (step.type === 'done') throw new Error(`done after ${i} asks`)
    generator = step.next
    if (step.type === 'pending') continue
    generator = generator.update({ ...step.op, type: 'invoke', timeNs })
    generator = generator.update({ ...step.op, type: 'fail', timeNs: timeNs + 5 })
  }
  return generator
}

function heapBytes(): number {
  collectGarbage()
  return process.memoryUsage().heapUsed
}

describe('a generator does not retain its earlier states, so its memory stays constant in a long run:', () => {
  it.each(Object.keys(ENDLESS) as (keyof typeof ENDLESS)[])('%s', (name) => {
    // The first round only warms up the code.
    let generator = advance(ENDLESS[name](), 0, ASKS)
    let bytes = heapBytes()
    // Measure the heap's growth several times and use the minimum. V8 allocates once when it recompiles a function, but
    // a leak shows every time.
    const grown = ROUNDS.map((round) => {
      const before = bytes
      generator = advance(generator, 10 * ASKS * round, ASKS)
      bytes = heapBytes()
      return (bytes - before) / ASKS
    })
    expect(Math.min(...grown)).toBeLessThan(BYTES_PER_ASK_MAX)
    expect(generator).toBeDefined()
  })
})
