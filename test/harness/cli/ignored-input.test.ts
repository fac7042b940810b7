import { expect, it, onTestFinished, vi } from 'vitest'
import { main } from '../../../harness/cli/main.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { guarantee, scenario, scenarios } from '../../../harness/vitest.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const PIN = `etcd@sha256:${'a'.repeat(64)}`
const SERVERS = 'run --dry-run --nemesis none --servers 127.0.0.1:1 --client true'

/** Calls `main` itself, because `ordealHere` lets a later option override an earlier one. */
async function refusalOf(line) {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  const exitCode = await main([...line.split(' '), '--out', temporaryFolder()])
  return [exitCode, write.mock.calls.join('').replaceAll(/\s+/g, ' ')]
}

it.each([
  ['run --dry-run --nemesis kill --nemesis pause', 'join them with a comma'],
  ['run --dry-run --time 20s --time=30s', '--time takes one value'],
  ['run --dry-run --env A=1 --env B=1 --env A=2', '--env A takes one value'],
  ['merge --baseline a --baseline b', '--baseline takes one value'],
  ['explore --workers 1 --jobs 2', '--jobs takes one value'],
  ['run --dry-run --system etcd --nemesis risks --max-outage 5s', 'cannot obey --max-outage'],
  ['run --dry-run --system etcd --nemesis risks:safe --time 5s', 'cannot obey --time'],
])('ordeal %s is refused', async (line, why) => {
  expect(await refusalOf(line)).toEqual([2, expect.stringContaining(why)])
})

it.each([
  [`${SERVERS} --image a --node-log 1m`, ['--image does not apply to a cluster that is', '--node-log does not apply']],
  [SERVERS, []],
  ['run --dry-run --system etcd --image a --node-log 1m', []],
  [`run --time 1s --rate 10 --nemesis none --same-image ${PIN}`, ['--same-image does not apply to the simulator']],
  [
    'guarantees leader-crash-after-commit:small --system raft-kv --seed 1 --power-loss',
    ['--power-loss does not apply'],
  ],
])('ordeal %s warns of %j', async (line, warnings) => {
  const { stderr } = await ordealHere([...line.split(' '), '--out', temporaryFolder()])
  expect(stderr.match(/^warning: .*/gm) ?? []).toEqual(warnings.map((text) => expect.stringContaining(text)))
})

it('a suite warns of an option that applies to none of its cells', () => {
  const warnings = (...include) => expandSuite({ maxOutage: '1s', seeds: 1, include }).warnings
  expect(warnings({ campaign: true })).toEqual([expect.stringContaining('maxOutage')])
  expect(warnings({ campaign: true }, { nemesis: 'kill' })).toEqual([])
})

it.each([scenario, scenarios, guarantee])('%o refuses a test body', (declare) => {
  expect(() => declare('x', {}, () => {})).toThrow('would never run')
  expect(() => declare('x', () => {})).toThrow('would never run')
})
