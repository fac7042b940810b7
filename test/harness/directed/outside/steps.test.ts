import { describe, expect, it } from 'vitest'
import { NotReached, steps } from '../../../../harness/index.ts'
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
