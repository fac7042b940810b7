/** Checks that every system that stores data can take part in disk faults, and that its settings for durability reach its servers. */
import { describe, expect, it } from 'vitest'
import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { resolveSettings } from '../../harness/contracts/options.ts'
import { settingSentences } from '../../reports/diagnosis/setting-sentences.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { systemNamed } from '../../systems/lookup.ts'

const IN_CONTAINERS = SYSTEMS.filter(
  (system): system is ContainerSystem => system.runtime === 'containers' && system.localProcess === undefined,
)

function firstNode(system: ContainerSystem, set = {}) {
  const node = { name: 'n1', address: '198.18.0.2' }
  return system.container({ run: 'run', nodes: [node], settings: resolveSettings(system.options, set) }, node)
}

describe.each(IN_CONTAINERS)('$name', (system) => {
  it('declares where its data lie', () => {
    expect(firstNode(system).dataPaths).not.toEqual([])
  })

  it.each(['power', 'bit-flip'])('says what is promised under %s', (fault) => {
    expect(system.promises.flatMap(({ faults }) => faults)).toContain(fault)
  })
})

it.each([
  ['postgres', 'synchronous-commit', 'off', 'synchronous_commit=off', 'synchronous_commit=on'],
  ['mariadb', 'flush-at-commit', '2', 'innodb-flush-log-at-trx-commit=2', 'innodb-flush-log-at-trx-commit=1'],
  ['zookeeper', 'force-sync', 'no', 'forceSync=no', 'forceSync=yes'],
  ['kafka', 'flush', 'each-record', 'log.flush.interval.messages=1', 'num.io.threads'],
  ['kafka', 'flush', 'each-second', 'log.flush.interval.ms=1000', 'num.io.threads'],
])('%s with %s=%s starts its servers with %s', (name, setting, value, changed, usual) => {
  const text = (set = {}) => JSON.stringify(firstNode(systemNamed(name) as ContainerSystem, set))
  expect(text({ [setting]: value })).toContain(changed)
  expect(text()).toContain(usual)
  expect(text()).not.toContain(changed)
})

it.each([
  ['etcd', 'fsync', 'off'],
  ['postgres', 'fsync', 'off'],
  ['postgres', 'synchronous-commit', 'off'],
  ['mariadb', 'flush-at-commit', '0'],
  ['mariadb', 'flush-at-commit', '2'],
  ['zookeeper', 'force-sync', 'no'],
  ['kafka', 'flush', 'each-second'],
])('a report on %s says that %s=%s gives up durability', (system, setting, value) => {
  const settings = resolveSettings(systemNamed(system).options, { [setting]: value })
  expect(settingSentences({ system, settings }).join()).toMatch(new RegExp(`^With ${setting}=${value} .*durability`))
})
