import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../harness/contracts/options.ts'
import { systemNamed } from '../../systems/lookup.ts'

describe('the moments', () => {
  // A report names a moment whenever its trigger fired, so the name must be true whatever caused that.
  it.each(['etcd', 'rabbitmq', 'kafka'])('of %s give each log line only one name', (name) => {
    const system = systemNamed(name)
    const { moments } = system.moments(resolveSettings(system.options, {}))
    for (const moment of moments)
      for (const other of moments) if (other.name !== moment.name) expect(other.trigger).not.toEqual(moment.trigger)
  })
})
