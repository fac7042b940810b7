import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { cutPairs, DIRECTIONS, isolate, separate, union } from '../../../nemesis/families/grudge.ts'

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5']

/** Generates a cluster of 1 to 7 nodes, together with a subset of them to hit. */
const hitAndNodes = fc
  .integer({ min: 1, max: 7 })
  .map((count) => Array.from({ length: count }, (_, i) => `n${i + 1}`))
  .chain((nodes) => fc.tuple(fc.subarray(nodes), fc.constant(nodes)))

const pairsOf = (froms: readonly string[], ats: readonly string[]) =>
  froms.flatMap((from) => ats.map((at) => `${from}>${at}`))
const listed = (grudge: Parameters<typeof cutPairs>[0]) => cutPairs(grudge).map(({ from, at }) => `${from}>${at}`)

describe('isolate', () => {
  it.each([
    ['both', { n1: ['n3'], n2: ['n3'], n3: ['n1', 'n2'] }],
    ['inbound', { n1: ['n3'], n2: ['n3'] }],
    ['outbound', { n3: ['n1', 'n2'] }],
  ] as const)('cuts a group of nodes off from the others in the direction %s', (direction, grudge) => {
    expect(isolate(['n1', 'n2'], ['n1', 'n2', 'n3'], direction)).toEqual(grudge)
  })

  it('cuts nothing if no node or every node is hit', () => {
    for (const direction of DIRECTIONS) {
      expect(isolate([], NODES, direction)).toEqual({})
      expect(isolate(NODES, NODES, direction)).toEqual({})
    }
  })

  it('with one direction cuts exactly the links between the group and the others in that direction', () => {
    fc.assert(
      fc.property(hitAndNodes, ([hit, nodes]) => {
        const outside = nodes.filter((node) => !hit.includes(node))
        expect(listed(isolate(hit, nodes, 'inbound')).sort()).toEqual(pairsOf(outside, hit).sort())
        expect(listed(isolate(hit, nodes, 'outbound')).sort()).toEqual(pairsOf(hit, outside).sort())
      }),
    )
  })

  it('with both directions is symmetric, and equals the union of the inbound and outbound cuts', () => {
    fc.assert(
      fc.property(hitAndNodes, ([hit, nodes]) => {
        const both = listed(isolate(hit, nodes, 'both')).sort()
        expect(both.map((pair) => pair.split('>').reverse().join('>')).sort()).toEqual(both)
        const ways = union(isolate(hit, nodes, 'inbound'), isolate(hit, nodes, 'outbound'))
        expect(listed(ways).sort()).toEqual(both)
      }),
    )
  })

  it('never makes a node drop its own packets, and lists no empty entries or duplicates', () => {
    fc.assert(
      fc.property(hitAndNodes, fc.constantFrom(...DIRECTIONS), ([hit, nodes], direction) => {
        for (const [at, froms] of Object.entries(isolate(hit, nodes, direction))) {
          expect(froms).not.toContain(at)
          expect(froms.length).toBeGreaterThan(0)
          expect(new Set(froms).size).toBe(froms.length)
        }
      }),
    )
  })
})

describe('separate', () => {
  it('keeps each component connected, and cuts it off from all others in both directions', () => {
    const grudge = separate([['n1', 'n2'], ['n3'], ['n4', 'n5']])
    expect(grudge).toEqual({
      n1: ['n3', 'n4', 'n5'],
      n2: ['n3', 'n4', 'n5'],
      n3: ['n1', 'n2', 'n4', 'n5'],
      n4: ['n1', 'n2', 'n3'],
      n5: ['n1', 'n2', 'n3'],
    })
  })

  it('cuts every link if each component is a single node', () => {
    expect(cutPairs(separate(NODES.map((node) => [node])))).toHaveLength(NODES.length * (NODES.length - 1))
  })

  it('with two components equals isolating one of them in both directions', () => {
    fc.assert(
      fc.property(hitAndNodes, ([hit, nodes]) => {
        const outside = nodes.filter((node) => !hit.includes(node))
        expect(listed(separate([hit, outside])).sort()).toEqual(listed(isolate(hit, nodes, 'both')).sort())
      }),
    )
  })
})

describe('union', () => {
  it('combines the cuts of several grudges without duplicates', () => {
    expect(union({ n1: ['n2'] }, { n1: ['n3', 'n2'], n2: ['n3'] }, {})).toEqual({ n1: ['n2', 'n3'], n2: ['n3'] })
    expect(union()).toEqual({})
  })
})
