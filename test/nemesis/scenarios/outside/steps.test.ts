import { describe, expect, it } from 'vitest'
import { NotReached, steps } from '../../../../harness/index.ts'
import { Store } from '../../../../nemesis/scenarios/outside/store.ts'
import { attempt, SURVIVES } from './attempts.ts'

const scripted = (script, options) =>
  attempt(`${SURVIVES}:first-read`, { scenario: { script, facts: undefined }, ...options })

describe('the steps for any store', () => {
  it.each(['3', '4', '5'])('make each of %s nodes the leader by cuts alone', (count) => {
    const leaders = []
    function* script({ nodes }) {
      for (const node of nodes) {
        const { followers } = yield* steps.elect(node, nodes, 30_000)
        leaders.push((yield* steps.statusOf(followers[0])).leader)
      }
    }
    expect(scripted(script, { nodes: count }).verdict).toBe('valid')
    expect(leaders).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, count))
  })

  it('find the nodes that hold a write, and a node that serves it', () => {
    const seen = []
    scripted(function* ({ nodes }) {
      yield* steps.elect('n2', nodes, 30_000)
      yield* steps.succeed('n2', { f: 'write', key: 'k', value: 1_234_567_891 }, 5_000)
      const { node, completion } = yield* steps.firstToServe(nodes, { f: 'read', key: 'k', value: null }, 5_000)
      seen.push((yield* steps.holders(1_234_567_891)).nodes, node, steps.plainValue(completion.value))
    })
    expect(seen).toEqual([['n2', 'n3'], 'n2', 1_234_567_891])
  })

  it('give up if no node serves, and let a script give up for good', () => {
    function* script({ nodes }) {
      yield* steps.cut(steps.onlyLinks(nodes, []))
      try {
        yield* steps.commit(nodes, 2_000)
      } catch (error) {
        throw new NotReached(error.message, { triesMax: 1 })
      }
    }
    expect(scripted(script)).toMatchObject({
      triesMax: 1,
      stopped: expect.stringMatching(/did not serve within 2 s \(n1: .*; n2: .*; n3: /),
    })
  })
})

it('t.lag works in a scenario that names lag in `uses`', () => {
  function* script({ nodes, t }) {
    yield* t.lag(['n1', 'n2'], '40ms')
    yield* steps.commit(nodes, 30_000)
    yield* steps.sleep(500)
  }
  expect(attempt(`${SURVIVES}:first-read`, { scenario: { script, facts: undefined, uses: ['lag'] } }).verdict).toBe(
    'valid',
  )
})

describe('filling a log', () => {
  const LOCKED = { type: 'fail', value: null, error: { code: 'busy', message: 'database is locked' } }

  /** The store takes this many fillers at a time, and refuses further ones after five seconds. */
  function fill(writers) {
    let open = 0
    const disguise = (real) => ({
      invoke(node, request, ms, done) {
        if (!request.key.startsWith('filler')) return real.invoke(node, request, ms, done)
        if (open >= writers) return real.wakeAt(real.nowNs() + 5e9, () => done(LOCKED))
        open += 1
        real.invoke(node, request, ms, (answer) =>
          real.wakeAt(real.nowNs() + 2e7, () => {
            open -= 1
            done(answer)
          }),
        )
      },
    })
    return scripted((context) => new Store(context).fill(context.nodes, 100), { disguise })
  }

  it('falls back to one writer', () => {
    expect(fill(1).stopped).toBeUndefined()
  })

  it('quotes the error if it gives up', () => {
    expect(fill(0).stopped).toContain('only 0 of 100 writes succeeded, and the last error was “database is locked”')
  })
})
