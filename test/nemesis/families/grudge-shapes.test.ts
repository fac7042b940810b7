import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Random } from '../../../harness/core/random.ts'
import { cutPairs } from '../../../nemesis/families/grudge.ts'
import { bridge, halves, minorityThird } from '../../../nemesis/families/grudge-shapes.ts'
import { majoritiesRing } from '../../../nemesis/families/majorities-ring.ts'

type Grudge = Parameters<typeof cutPairs>[0]

const orderOf = (min: number, max = 9) =>
  fc.integer({ min, max }).chain((count) => fc.shuffledSubarray(names(count), { minLength: count, maxLength: count }))
const names = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`)
const listed = (grudge: Grudge) =>
  cutPairs(grudge)
    .map(({ from, at }) => `${from}>${at}`)
    .sort()
const reversed = (pairs: readonly string[]) => pairs.map((pair) => pair.split('>').reverse().join('>')).sort()

/** Returns, for each node, the nodes that it receives packets from, including itself. */
const sourcesOf = (order: readonly string[], grudge: Grudge) =>
  order.map((at) => order.filter((from) => !(grudge[at] ?? []).includes(from)))

/** Returns the groups of nodes that are connected by two-way links, with the largest last. */
function groups(order: readonly string[], grudge: Grudge): readonly (readonly string[])[] {
  const left = new Set(order)
  const found: string[][] = []
  const cut = new Set(listed(grudge))
  for (const first of order) {
    if (!left.delete(first)) continue
    const group = [first]
    for (const node of group)
      for (const other of [...left])
        if (!cut.has(`${node}>${other}`) && !cut.has(`${other}>${node}`)) {
          left.delete(other)
          group.push(other)
        }
    found.push(group)
  }
  return found.sort((a, b) => a.length - b.length)
}

describe('the partition into halves', () => {
  it('forms two connected groups whose sizes differ by at most one, with the first node in the smaller', () => {
    fc.assert(
      fc.property(orderOf(2), (order) => {
        const grudge = halves(order)
        const [small = [], large = [], ...more] = groups(order, grudge)
        expect(more).toEqual([])
        expect(large.length - small.length).toBe(order.length % 2)
        if (order.length % 2 === 1) expect(small).toContain(order[0])
        expect(cutPairs(grudge)).toHaveLength(2 * small.length * large.length)
        expect(reversed(listed(grudge))).toEqual(listed(grudge))
      }),
    )
  })
})

describe('the bridge partition', () => {
  it('keeps the first node connected to all others, and splits the others into two halves', () => {
    fc.assert(
      fc.property(orderOf(3), ([first = '', ...others]) => {
        const grudge = bridge([first, ...others])
        expect(cutPairs(grudge).filter(({ from, at }) => from === first || at === first)).toEqual([])
        expect(groups([first, ...others], grudge)).toHaveLength(1)
        const [small = [], large = [], ...more] = groups(others, grudge)
        expect(more).toEqual([])
        expect(large.length - small.length).toBe(others.length % 2)
        expect(reversed(listed(grudge))).toEqual(listed(grudge))
      }),
    )
  })
})

describe('the minority-third partition', () => {
  it('cuts off, in both directions, the largest group of first nodes that is smaller than a third', () => {
    fc.assert(
      fc.property(orderOf(4), (order) => {
        const [third = [], others = []] = groups(order, minorityThird(order))
        expect(new Set(third)).toEqual(new Set(order.slice(0, third.length)))
        expect(3 * third.length).toBeLessThan(order.length)
        expect(3 * (third.length + 1)).toBeGreaterThanOrEqual(order.length)
        expect(cutPairs(minorityThird(order))).toHaveLength(2 * third.length * others.length)
      }),
    )
  })

  it('cuts nothing in a cluster of three', () => {
    expect(minorityThird(['n1', 'n2', 'n3'])).toEqual({})
  })
})

describe('the majorities-ring partition', () => {
  it('lets every node receive from a majority that includes itself, and gives no two nodes the same majority', () => {
    fc.assert(
      fc.property(orderOf(3, 11), (order) => {
        const sources = sourcesOf(order, majoritiesRing(order))
        for (const [i, nodes] of sources.entries()) {
          expect(nodes).toContain(order[i])
          expect(2 * nodes.length).toBeGreaterThan(order.length)
          expect(nodes.length).toBeLessThan(order.length)
        }
        expect(new Set(sources.map((nodes) => [...nodes].sort().join())).size).toBe(order.length)
      }),
    )
  })

  it('connects each of five nodes to its two neighbours, and leaves three or four nodes just a majority each', () => {
    expect(sourcesOf(names(5), majoritiesRing(names(5))).map((nodes) => nodes.join(' '))).toEqual([
      'n1 n2 n5',
      'n1 n2 n3',
      'n2 n3 n4',
      'n3 n4 n5',
      'n1 n4 n5',
    ])
    expect(listed(majoritiesRing(names(3)))).toEqual(['n1>n3', 'n2>n1', 'n3>n2'])
    expect(listed(majoritiesRing(names(4)))).toEqual(['n1>n3', 'n2>n4', 'n3>n1', 'n4>n2'])
  })

  it('has only two-way cuts with more than five nodes, and gives all nodes about the same number of links', () => {
    fc.assert(
      fc.property(orderOf(6, 11), (order) => {
        const grudge = majoritiesRing(order)
        expect(reversed(listed(grudge))).toEqual(listed(grudge))
        const counts = sourcesOf(order, grudge).map((nodes) => nodes.length)
        expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(2)
        expect(majoritiesRing(order)).toEqual(grudge)
      }),
    )
  })

  it('depends on the order of the nodes', () => {
    const random = Random.stream(1, 'rings')
    const rings = Array.from({ length: 30 }, () => listed(majoritiesRing(random.shuffle(names(5)))).join())
    expect(new Set(rings).size).toBeGreaterThan(6)
  })
})
