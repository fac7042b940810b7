import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

/** Once n2 has restarted under `pre-vote=off`, no node takes a write again. */
const STORE = `
import { SYSTEMS } from 'ordeal'
const store = SYSTEMS.find(({ name }) => name === 'raft-kv')
let isFull = false
export default {
  ...store,
  name: 'full',
  init(context) {
    if (context.node === 'n2') isFull = context.life > 1 && context.settings['pre-vote'] === 'off'
    return store.init(context)
  },
  step(state, event, context) {
    if (!isFull || event.type !== 'request' || event.body.f === 'read') return store.step(state, event, context)
    const completion = { type: 'fail', value: event.body.value, error: { code: 'FULL', message: 'no space' } }
    return { state, effects: [{ type: 'reply', request: event.request, completion }] }
  },
}
`
const FAULTS = '[{at: 1s, pause: n1, for: 200ms}, {at: 2s, kill: n2, for: 200ms}, {at: 3s, pause: n3, for: 200ms}]'

const SLOW_FAILOVER = `import assert from 'node:assert'
import { plan } from 'ordeal'
export default plan(function* (t) {
  yield* t.pause('follower', { for: '200ms' })
  const old = yield* t.kill('leader')
  const next = yield* t.choose(t.leader({ not: old }), { within: '3s' })
  assert.ok(next.timeNs - old.timeNs < 1e7, 'too slow')
})
`

function project(file, text) {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, file), text)
  const run = async (...args) => {
    const { exitCode, stdout } = await ordeal(args, { cwd })
    return { exitCode, stdout, text: stdout.replaceAll(/\s+/g, ' ') }
  }
  return { run, read: (path) => readFileSync(join(cwd, 'runs/latest', path), 'utf8') }
}

describe('ordeal shrink', { timeout: 120_000 }, () => {
  it('is the next step of a system that did not recover, and says which fault and setting that needs', async () => {
    const { run, read } = project('store.mjs', STORE)
    const options =
      '--system ./store.mjs --set pre-vote=off --set check-quorum=off --time 4s --rate 20 --recovery-time 2s --seed 1'
    const failed = await run('run', ...options.split(' '), '--nemesis', FAULTS)
    expect(failed.exitCode).toBe(5)
    const [, folder] = /^ +.*ordeal(?:\.js)? shrink (runs\S+)$/m.exec(failed.stdout)
    const { counts, command } = JSON.parse((await run('shrink', folder, '--json')).stdout)
    const never = { hits: 0, tries: 1 }
    expect(counts).toMatchObject({
      finding: 'not-recovered',
      parts: [
        { text: expect.stringMatching(/^kill.*n2/), without: never },
        { text: 'pre-vote=off', without: never },
      ],
      removed: { faults: 2, settings: ['check-quorum=off'] },
    })
    const why = /Needed with this seed: kill.*; pre-vote=off \(without it, 0 of 1\)/
    expect(read('report.html')).toMatch(why)
    const { text } = await run('check', 'runs/latest')
    expect([why.test(text), text.includes('ordeal shrink')]).toEqual([true, false])
    expect(command).toContain('check-quorum=on')
    expect((await run(...command.split(' ').slice(1), '--expect', 'unknown:not-recovered')).exitCode).toBe(0)
  })

  it('keeps a plan whose assertion failed, and skips the faults that the failure does not need', async () => {
    const { run } = project('mine.ts', SLOW_FAILOVER)
    expect((await run('run', '--nemesis', './mine.ts', '--rate', '20', '--seed', '1')).exitCode).toBe(1)
    const { skipped, counts, command } = JSON.parse((await run('shrink', 'runs/latest', '--json')).stdout)
    expect([skipped, counts.parts.map(({ text }) => text)]).toEqual([['mine.ts:4'], ['kill leader in mine.ts:5']])
    const again = await run(...command.split(' ').slice(1), '--json')
    expect([again.exitCode, JSON.parse(again.stdout).faults.map(({ type }) => type)]).toEqual([1, ['kill']])
  })
})
