import { expect, it } from 'vitest'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { guarantee, scenario, scenarios } from '../../../harness/vitest.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const PIN = `etcd@sha256:${'a'.repeat(64)}`
const SERVERS = 'run --dry-run --nemesis none --servers 127.0.0.1:1 --client true'

it.each([
  ['run --dry-run --time 20s --time=30s', ['only the last --time counts']],
  ['run --dry-run --env A=1 --env B=1 --env A=2', ['only the last --env A counts']],
  ['merge --baseline a --baseline b', ['only the last --baseline counts']],
  ['run --dry-run --dry-run --seed 1 --seed 1 --set reads=serializable --set pre-vote=off', []],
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
