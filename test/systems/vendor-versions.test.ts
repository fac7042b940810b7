/** Tests which unlisted versions of Kafka, ZooKeeper and MariaDB are accepted, and where their images come from. */
import { describe, expect, it } from 'vitest'
import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { resolveSettings, type Settings } from '../../harness/contracts/options.ts'
import { kafka } from '../../systems/kafka/system.ts'
import { mariadb } from '../../systems/mariadb/system.ts'
import { zookeeper } from '../../systems/zookeeper/system.ts'

function refusal(system: ContainerSystem, version: string | undefined, given: Settings = {}) {
  return system.refuses?.({ version, settings: resolveSettings(system.options, given), functions: [] })?.message
}

describe('a version that ordeal does not list', () => {
  it.each([
    ['Kafka', kafka, '3.2.3', '3.3.1'],
    ['ZooKeeper', zookeeper, '3.4.14', '3.5.10'],
    ['MariaDB', mariadb, '10.4.34', '10.5.29'],
  ])('of %s is refused only if it is known to be too old', (name, system, tooOld, oldest) => {
    expect(refusal(system, tooOld)).toContain(`ordeal cannot start ${name} ${tooOld}: `)
    expect([oldest, 'my-image:1', undefined].flatMap((version) => refusal(system, version) ?? [])).toEqual([])
  })

  it('of MariaDB is refused snapshot-isolation=on if it lacks the variable', () => {
    const versions = [
      '10.5.29',
      '10.6.17',
      '10.6.18',
      '10.9.8',
      '10.11',
      '10.11.7',
      '11.3.2',
      '11.4.1',
      '11.4.2',
      '12.0.2',
    ]
    const refused = versions.filter(
      (version) => refusal(mariadb, version, { 'snapshot-isolation': 'on' }) !== undefined,
    )
    expect(refused).toEqual(['10.5.29', '10.6.17', '10.9.8', '10.11.7', '11.3.2', '11.4.1'])
  })

  it('of Kafka has a vendor’s image only from 3.7 on', () => {
    expect(['3.6.2', '3.7.0'].map((version) => kafka.vendorImage?.(version))).toEqual([undefined, 'apache/kafka:3.7.0'])
  })
})
