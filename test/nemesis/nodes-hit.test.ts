import { describe, expect, test } from 'vitest'
import { nodesHit } from '../../harness/contracts/nodes-hit.ts'
import { Random } from '../../harness/core/random.ts'
import { isolate } from '../../nemesis/families/grudge.ts'
import { BUILT_IN_FAMILIES } from '../../nemesis/index.ts'
import { resolveTarget, targetsOf } from '../../nemesis/targets.ts'

const nodesOf = (count) => Array.from({ length: count }, (_, i) => `n${i + 1}`)
const THREE = nodesOf(3)
const drop = (grudge) => ({ port: 'links', do: 'drop', fault: 0, grudge })
const skew = (nodes) => ({ port: 'wall-clock', do: 'set', fault: 0, nodes, skew: {} })

describe('the nodes that a fault hits', () => {
  test.each(BUILT_IN_FAMILIES)('are the chosen ones for $type', (family) => {
    let tried = 0
    for (let count = family.minNodes ?? 1; count <= 7; count++) {
      for (const target of [...targetsOf(family), ...(family.inTurns ?? [])]) {
        for (let seed = 0; seed < 12; seed++) {
          const [random, nodes] = [Random.stream(seed, 'test'), nodesOf(count)]
          const hit = resolveTarget(target, nodes, random.pick(nodes), random)
          if (hit === undefined) continue
          const steps = family.apply({ id: 0, fault: family.plan(random, target), hit, nodes })
          expect(nodesHit(steps, hit, nodes, family)).toBe(hit)
          tried++
        }
      }
    }
    expect(tried).toBeGreaterThan(0)
  })

  test.each([
    [
      'a skewed follower beside the isolated leader',
      [skew(['n1']), drop(isolate(['n2'], THREE, 'both'))],
      ['n2'],
      ['n1', 'n2'],
    ],
    [
      'a skewed follower that is cut off with the leader',
      [skew(['n1']), drop(isolate(['n1', 'n2'], THREE, 'both'))],
      ['n2'],
      ['n1', 'n2'],
    ],
    [
      'both ends of a flapping link, and no other node',
      [drop({ n1: ['n2'], n2: ['n1'] }), { do: 'wait', ms: 100 }],
      THREE,
      ['n1', 'n2'],
    ],
    ['both ends of a link that avoids the chosen node', [drop({ n1: ['n2'] })], ['n3'], ['n1', 'n2']],
    ['the one isolated node, whatever was chosen', [drop(isolate(['n3'], THREE, 'inbound'))], ['n2'], ['n3']],
    [
      'the killed node, and not those that are only started',
      [
        { port: 'process', do: 'kill', nodes: ['n2'] },
        { port: 'process', do: 'start', nodes: THREE },
      ],
      THREE,
      ['n2'],
    ],
    [
      'the nodes that a message rule names',
      [{ port: 'messages', do: 'rules', rules: [{ to: ['n3'], action: { do: 'drop' } }, { action: { do: 'pass' } }] }],
      ['n1'],
      ['n3'],
    ],
    ['the chosen nodes if no step names one', [{ do: 'wait', ms: 1 }], ['n2'], ['n2']],
  ])("are, for a user's family, %s", (_, steps, chosen, hit) => {
    expect(nodesHit(steps, chosen, THREE, {})).toEqual(hit)
  })
})
