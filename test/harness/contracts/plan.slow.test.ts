import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { isPlan, plan, verbsFor } from '../../../harness/contracts/plan.ts'
import { FAMILY_VERBS } from '../../../harness/core/faults/built-in.generated.ts'
import { parsePlanText } from '../../../harness/plugins/plan-file.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { BUILT_IN_FAMILIES, knownFamily, MISHAPS } from '../../../nemesis/index.ts'
import { rehearse } from '../../../nemesis/interpreter/rehearse.ts'

const verbs = verbsFor([])

function rehearsed(one) {
  const family = (type) => one.families?.find((own) => own.type === type) ?? knownFamily(type)
  return rehearse([one], { nodes: ['n1', 'n2', 'n3'], hasLeader: true, seed: 1, family })
}
const timeline = (one) => rehearsed(one).steps.map(({ plannedNs, did, nodes }) => `${plannedNs / 1e9} ${did} ${nodes}`)
const yaml = (text) => parsePlanText(text, 'x.yaml').read()
const stepOf = (verb) => verb.next().value.step

describe('a TypeScript plan', () => {
  it.each([
    [
      '[{ at: 5s, isolate: leader, as: old }, { at: 8s, kill: { role: leader, not: old } }, { at: 12s, heal: all }]',
      function* (t) {
        yield* t.at('5s')
        const old = yield* t.isolate('leader')
        yield* t.at('8s')
        yield* t.kill(t.leader({ not: old }))
        yield* t.at('12s')
        yield* t.healAll()
      },
    ],
    [
      '[{ when: new-leader, times: 5, after: 200ms, pause: it, for: 3s }]',
      (t) => t.on('new-leader', { times: 5 }, ({ node }) => t.pause(node, { after: '200ms', for: '3s' })),
    ],
    [
      '[{ skew: follower, by: +30s, as: f }, { partition: [f, leader], for: 5s }, { heal: f }]',
      function* (t) {
        const follower = yield* t.skew('follower', '+30s')
        yield* t.partition([follower, 'leader'], { for: '5s' })
        yield* t.heal(follower)
      },
    ],
    [
      '[{ when: { log: snapshot }, within: 30s, kill: it, for: 3s }]',
      function* (t) {
        const { node } = yield* t.until({ log: /snapshot/ }, { within: '30s' })
        yield* t.kill(node, { for: '3s' })
      },
    ],
    ['[{ cut: [n1, n2], flap: 100ms, for: 5s }]', (t) => t.cut(['n1', 'n2'], { flap: '100ms', for: '5s' })],
    ['[{ times: 3, kill: n2, for: 1s }]', (t) => t.repeat(3, t.kill('n2', { for: '1s' }))],
    [
      '[{ every: 2s, during: 5s, kill: n2, for: 1s }]',
      (t) => t.repeat({ every: '2s', during: '5s' }, [{ kill: 'n2', for: '1s' }]),
    ],
    [
      '[{ parallel: [{ kill: n1, for: 2s }, { pause: n2, for: 1s }] }]',
      (t) => t.parallel([t.kill('n1', { for: '2s' }), () => t.pause('n2', { for: '1s' })]),
    ],
    [
      '[{ background: true, steps: [{ after: 2s, kill: n1 }] }, { after: 1s, pause: n2 }]',
      function* (t) {
        yield* t.background(t.kill('n1', { after: '2s' }))
        yield* t.pause('n2', { after: '1s', for: undefined })
      },
    ],
  ])('has the same timeline as %s', (text, script) => {
    expect(timeline(yaml(text))).not.toEqual([])
    expect(timeline(plan(script))).toEqual(timeline(yaml(text)))
  })

  it('may be the list or the mapping of a file', () => {
    const steps = [{ clock: 'n1', rate: '+10%', for: '2s' }]
    expect(timeline(plan(steps))).toEqual(['0 inject n1', '2 heal n1'])
    expect(plan({ time: '9s', steps }, { name: 'x', uses: ['cpu'] })).toMatchObject({
      name: 'x',
      timeNs: 9e9,
      uses: ['cpu'],
    })
    expect([plan(steps), steps, null].map(isPlan)).toEqual([true, false, false])
  })

  it("gets to know a user's family from its options or from the verb", () => {
    const own = { ...kill, type: 'own' }
    for (const one of [plan([{ own: 'n1' }], { families: [own] }), plan((t) => t.fault(own, 'n1'))])
      expect([rehearsed(one).families, one.families]).toEqual([['own'], [own]])
  })

  it.each([
    ["unknown key or parameter of packet: 'los'", (t) => t.packet('n1', { los: '2%' })],
    ["'for' needs a time", (t) => t.kill('n1', { for: 3_000 })],
    ["'kill' needs nodes", (t) => t.kill()],
    ['must be an object', (t) => t.kill('n1', '3s')],
    ['a verb stands where nodes belong', (t) => t.kill(t.choose('one'))],
    ['returned no steps', () => {}],
    ['cannot be `async`', async () => {}],
    ["the step 'kill n1' is never executed", (t) => t.on('exit', () => void t.kill('n1'))],
    [
      "the step 'kill n1' is never executed",
      function* (t) {
        t.kill('n1')
        yield* t.wait('1s')
      },
    ],
    [
      "the step 'kill n1' is never executed",
      function* (t) {
        yield t.kill('n1')
      },
    ],
    [
      "the step 'wait 1s' is never executed",
      function* (t) {
        yield* t.kill('n1')
        for (;;) t.wait('1s')
      },
    ],
    [
      'has no nodes',
      function* (t) {
        yield* t.kill(yield* t.wait('1s'))
      },
    ],
    [
      'can run only once',
      (t) =>
        t.repeat(
          2,
          (function* () {
            yield* t.wait('1s')
          })(),
        ),
    ],
  ])('is refused with its place: %s', (message, script) => {
    expect(() => rehearsed(plan(script))).toThrow(new RegExp(`plan\\.slow\\.test\\.ts:\\d+: .*${message}`))
  })

  it('may create verbs first and execute them later', () => {
    const script = function* (t) {
      for (const verb of [t.kill('n1'), t.wait('1s'), t.healAll()]) yield* verb
    }
    expect(timeline(plan(script))).toEqual(['0 inject n1', '1 heal n1'])
  })

  it('refuses an unknown option, and paths in place of families', () => {
    expect(() => plan([], { tme: '3s' })).toThrow("unknown option of plan(): 'tme'")
    expect(() => plan({ families: ['./own.ts'], steps: [] })).toThrow('needs a list of fault families')
  })
})

describe('the verbs', () => {
  it('include every built-in family, each with its type and comment', () => {
    expect(FAMILY_VERBS).toEqual([...BUILT_IN_FAMILIES, ...MISHAPS].map(({ type }) => type))
    const types = ['plan-verbs.ts', 'plan-verbs.generated.ts']
      .map((file) => readFileSync(new URL(`../../../harness/contracts/${file}`, import.meta.url), 'utf8'))
      .join('')
    const declared = [...types.matchAll(/\*\/\n {2}(\w+)[(<]/g)].map(([, name]) => name)
    expect(declared.sort()).toEqual(Object.keys(verbs).sort())
    expect(stepOf(verbs.majoritiesRing('all')).action.family).toBe('majorities-ring')
  })

  it('have the file and the line of their call', () => {
    const { file, line } = stepOf(verbs.kill('the-marked-line')).place
    expect(readFileSync(file, 'utf8').split('\n')[line - 1]).toContain('the-marked-line')
  })

  it('react to every event unless the rounds are limited, and drop the flags with which a pattern has a state', () => {
    expect(stepOf(verbs.on({ log: /a\/b/gi }, []))).toMatchObject({
      times: 'forever',
      when: { pattern: 'a\\/b', flags: 'i' },
    })
    expect(stepOf(verbs.on('exit', { during: '5s' }, [])).times).toBeUndefined()
  })
})
