import { describe, expect, it } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { withCodeRead } from '../../../harness/scenario/plan-code.ts'
import { withFiles } from '../../support/plan-runs.ts'

const HEAD = `import assert, { equal as same } from 'node:assert'
import { bounce as imported, check, idle } from './helpers.js'
import { plan } from 'ordeal'
function* bounce(t, node) { yield* t.kill(node) }
const flip = function* (t) { yield* t.pause('one') }
const checkTime = (timeNs) =>
  assert(timeNs > 0)
it('is another test', () => expect(1).toBe(1))
`
const HELPERS = `import { ok } from 'node:assert'
export function* bounce(t) { yield* t.kill('one') }
export function check(value) { ok(value) }
export function idle() {}
`

function read(code) {
  const path = withFiles({
    'plan.ts': `${HEAD}export default plan(function* (t) {\n${code}\n})\n`,
    'helpers.ts': HELPERS,
  })
  return withCodeRead({ name: 'plan', body: () => {}, definedAt: { file: path('plan.ts'), line: 9 } })
}

describe('a plan in TypeScript', () => {
  it.each([
    'assert.ok(true)',
    'same(1, 1)',
    'expect(1).toBe(1)',
    'checkTime(1)',
    'check(1)',
    "if (x) {\n  yield* t.kill('one')\n}\nassert(x)",
    "if (x)\n  yield* t.kill('one')\nassert(x)",
  ])('needs no fault if it asserts with %j', (code) => {
    expect(read(code).needsFault).toBeUndefined()
  })

  it.each([
    'idle()',
    '// assert.ok(true)',
    "yield* t.until({ log: 'assert(' })",
    "if (x) {\n  const old = yield* t.kill('one', { for: '1s' })\n  assert(old)\n}",
  ])('needs a fault if it has only %j', (code) => {
    expect(read(code).needsFault).toBe(true)
  })

  it.each([
    "bounce(t, 'n1')",
    'flip(t);',
    'imported(t)',
    'for (const node of nodes) bounce(t, node)',
    'nodes.forEach((node) => bounce(t, node))',
    'nodes.forEach(bounce)',
  ])('is refused at the line of %j, also beside a real fault', (code) => {
    expect(() => read(`yield* t.kill('leader')\n${code}`)).toThrow(/plan\.ts:11: the steps of '\w+' are never executed/)
  })

  it.each([
    "yield* bounce(t, 'n1')",
    "yield*\n  bounce(t, 'n1')",
    'const steps = flip(t)',
    'return flip(t)',
    'yield* t.parallel(\n  flip(t),\n  flip(t),\n)',
    'yield* t.parallel(nodes.map((node) => bounce(t, node)))',
    'yield* t.repeat(2, () =>\n  flip(t))',
    'const own = { flip(t) {} }',
    'own.flip(t)',
  ])('may use a helper as in %j', (code) => {
    expect(read(code).needsFault).toBe(true)
  })

  it('is told apart from the test that defines it', () => {
    const waiting = plan(function* (t) {
      yield* t.wait('1s')
    })
    const asserting = plan(function* (t) {
      expect(yield* t.wait('1s')).toBeDefined()
    })
    expect([waiting, asserting].map((each) => withCodeRead(each).needsFault)).toEqual([true, undefined])
  })
})
