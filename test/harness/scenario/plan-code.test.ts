// biome-ignore-all lint/suspicious/noTemplateCurlyInString: The strings are the source code of plans.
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

/** Reads the plan on the second line of this code. */
function readFile(code, other = '') {
  const path = withFiles({ 'plan.ts': code, 'other.ts': other, 'helpers.ts': HELPERS })
  return withCodeRead({ name: 'plan', body: () => {}, definedAt: { file: path('plan.ts'), line: 2 } })
}

describe('a plan in TypeScript', () => {
  it.each([
    'assert.ok(true)',
    'same(1, 1)',
    'expect(1).toBe(1)',
    'checkTime(1)',
    'check(1)',
    "if (x) throw new Error('no leader')",
    'x.should.equal(1)',
    'const text = `${assert(x)}`',
    "late()\nyield* t.kill('one')\nfunction late() { assert(x) }",
    'const own = { *cut() {} }\nyield* own.cut()\nassert(x)',
    "if (x) {\n  yield* t.kill('one')\n}\nassert(x)",
    "if (x)\n  yield* t.kill('one')\nassert(x)",
  ])('needs no fault if it asserts with %j', (code) => {
    expect(read(code).needsFault).toBeUndefined()
  })

  it.each([
    'idle()',
    '// assert.ok(true)',
    'const expected = { assert: /expect(1)/ }',
    "if (x) {\n  yield* t.kill('one')\n  check(1)\n}",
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
    'void flip(t)',
    'async function later() { await flip(t) }',
    'const again = flip; again(t)',
    '{ const flip = 1 } flip(t)',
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
    'const flip = () => {}\nflip(t)',
    'for (const { flip } of hooks) flip(t)',
    'hooks.forEach((flip) => flip(t))',
    'if (x) { var flip = log }\nflip(t)',
    'try {} catch (flip) { flip(t) }',
    'class Own { constructor(private flip) { flip(t) } }',
    'let own = function* () {};\n(own as unknown) = log\nown(t)',
    '{ function* structuredClone() {} }\nstructuredClone(t)',
    'const { call } = function* () {}\ncall(t)',
    'yield* own.forEach(flip)',
    'const text = `${`;flip(t)`}`',
    'if (x) /;flip(t)/.test(text)',
    'const steps = (flip(t) satisfies object)',
  ])('may use a helper as in %j', (code) => {
    expect(read(code).needsFault).toBe(true)
  })

  it.each([
    ['a default export', 'bounce', 'export default function* () {}'],
    ['a renamed export', '{ bounce }', 'function* own() {}\nexport { own as bounce }'],
    ['an export from another file', '{ bounce }', "export { bounce } from './helpers'"],
  ])('is refused if it drops the steps of %s', (_, names, other) => {
    const code = `import ${names} from './other.ts'\nplan(function* (t) { bounce(t) })`
    expect(() => readFile(code, other)).toThrow("plan.ts:2: the steps of 'bounce' are never executed")
  })

  it.each([
    ['a byte order mark and CRLF', '\uFEFFfunction* bounce() {}\r\nplan(function* (t) {\r\n  bounce(t)\r\n})'],
    [
      'a decorator and an enum',
      '@sealed class A {}; enum B { C }\nplan(function* (t) {\nbounce(t) }); function* bounce() {}',
    ],
    ['another name for plan()', "import { plan as define } from 'ordeal'\ndefine(function* bounce(t) {\nbounce(t) })"],
  ])('is read if its file has %s', (_, code) => {
    expect(() => readFile(code)).toThrow("plan.ts:3: the steps of 'bounce' are never executed")
  })

  it.each([
    ['cannot be parsed', 'function* bounce() {}\nplan(function* (t) { bounce(t) #'],
    ['imports a file that cannot be parsed', "import { own } from './other.ts'\nplan(function* (t) { own(t) })", '#'],
    ['requires an assertion', "const { ok } = require('node:assert')\nmodule.exports = plan(function* (t) { ok(t) })"],
    [
      'asserts behind `export *`',
      "import { check } from './other.ts'\nplan(function* (t) { check(t) })",
      "export * from './helpers.ts'",
    ],
    ['asserts in a method of its class', 'class Own { check() { assert(x) }\nown = plan(() => this.check()) }'],
    ['gets its function from a caller', 'const named = (steps) =>\nplan(steps)'],
    ['calls a function of a caller', 'const checked = (check) =>\nplan(function* (t) { check(t) })'],
  ])('is not refused and needs no fault if it %s', (_, code, other) => {
    expect(readFile(code, other).needsFault).toBeUndefined()
  })

  it.each([
    ['another plan of its file', 'function* bounce() {}\nplan(function* () {})\nplan(function* (t) { bounce(t) })'],
    ['its file, if the line has moved', 'function* bounce() {}\n\nplan(function* (t) { bounce(t) })'],
  ])('is not refused for a mistake in %s', (_, code) => {
    expect(readFile(code).needsFault).toBe(true)
  })

  it('does not count the assertions of the test that defines it', () => {
    const waiting = plan(function* (t) {
      yield* t.wait('1s')
    })
    const asserting = plan(function* (t) {
      expect(yield* t.wait('1s')).toBeDefined()
    })
    expect([waiting, asserting].map((each) => withCodeRead(each).needsFault)).toEqual([true, undefined])
  })
})

describe('a helper from a namespace', () => {
  const withCall = (call) =>
    readFile(`import * as h from './helpers.ts'\nexport default plan(function* (t) { ${call} })`)

  it('is refused without yield*', () =>
    expect(() => withCall('h.bounce(t)')).toThrow(/steps of 'bounce' are never executed/))

  it('asserts only if that helper does, and not another one of its file', () => {
    expect([withCall('h.idle()').needsFault, withCall('h.check(1)').needsFault]).toEqual([true, undefined])
  })
})
