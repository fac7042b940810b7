import { describe, expect, it } from 'vitest'
import { UsageError } from '../../../../harness/core/errors.ts'
import { inOrder, type PoolOptions } from '../../../../harness/simulator/campaign/pool.ts'
import type { TestTask } from './pool/worker.ts'

const module = new URL('./pool/worker.ts', import.meta.url)

async function results(tasks: Iterable<TestTask>, options: Partial<PoolOptions> = {}): Promise<number[]> {
  const got: number[] = []
  for await (const result of inOrder<TestTask, number>(tasks, { module, workers: 2, ...options })) got.push(result)
  return got
}

function* doubles(count: number, spin: (i: number) => number = () => 0): Generator<TestTask> {
  for (let number = 0; number < count; number++) yield { do: 'double', number, spin: spin(number) }
}

const evens = (count: number) => Array.from({ length: count }, (_, i) => 2 * i)

describe('a pool of worker threads', () => {
  it.each([1, 2, 3])(
    'yields results in the order of the tasks with %i workers, even if some tasks are slow',
    async (workers) => {
      expect(
        await results(
          doubles(40, (i) => (i % 7 === 0 ? 3_000_000 : 10)),
          { workers },
        ),
      ).toEqual(evens(40))
    },
  )

  it('handles an empty list of tasks, and more workers than it can use', async () => {
    expect(await results([])).toEqual([])
    expect(await results(doubles(3), { workers: 3, lookAhead: 1 })).toEqual(evens(3))
  })

  it('starts no more tasks than lookAhead allows, and stops an endless stream when the caller leaves the loop', async () => {
    let begun = 0
    function* endless(): Generator<TestTask> {
      for (;;) yield { do: 'double', number: begun++ }
    }
    let handedOut = 0
    for await (const _ of inOrder<TestTask, number>(endless(), { module, workers: 2, lookAhead: 5 })) {
      handedOut += 1
      expect(begun - handedOut).toBeLessThan(5)
      if (handedOut === 20) break
    }
    expect(handedOut).toBe(20)
  })

  it('rethrows the error of a task after the earlier results, with its class, code, hint and facts', async () => {
    const got: number[] = []
    const tasks: TestTask[] = [...doubles(3, () => 3_000_000), { do: 'fail', how: 'usage' }, ...doubles(2)]
    const all = async () => {
      for await (const result of inOrder<TestTask, number>(tasks, { module, workers: 2 })) got.push(result)
    }
    const error = await all().then(
      () => undefined,
      (thrown: unknown) => thrown,
    )
    expect(error).toBeInstanceOf(UsageError)
    expect(error).toMatchObject({
      code: 'NOT_GOOD',
      message: 'not good',
      hint: 'be good',
      facts: { how: 'bad' },
      exitCode: 2,
    })
    expect(got).toEqual(evens(3))
  })

  it('keeps the name and message of an ordinary JavaScript error', async () => {
    await expect(results([{ do: 'fail', how: 'plain' }])).rejects.toMatchObject({
      name: 'RangeError',
      message: 'out of it',
    })
  })

  it('throws WORKER_ENDED if a worker dies or its module cannot be loaded', async () => {
    await expect(results([{ do: 'fail', how: 'die' }])).rejects.toMatchObject({
      code: 'WORKER_ENDED',
      facts: { why: 'exit code 7' },
    })
    await expect(results(doubles(9), { module: new URL('./nowhere.ts', import.meta.url) })).rejects.toMatchObject({
      code: 'WORKER_ENDED',
    })
  })

  it('stops immediately on abort, even if a worker hangs', async () => {
    const controller = new AbortController()
    const hanging = results([{ do: 'hang' }, { do: 'hang' }, { do: 'hang' }], { signal: controller.signal })
    const reason = new UsageError('STOPPED', 'stopped')
    controller.abort(reason)
    await expect(hanging).rejects.toBe(reason)
    await expect(results(doubles(1), { signal: controller.signal })).rejects.toBe(reason)
  })
})
