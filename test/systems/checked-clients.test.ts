import { describe, expect, it } from 'vitest'
import { isLocal } from '../../harness/contracts/system.ts'
import { COMPACTED_LOG_SCHEMA } from '../../harness/workloads/compacted-log/schema.ts'
import { LEADERSHIP_SCHEMA } from '../../harness/workloads/leadership/schema.ts'
import { TOPOLOGY_SCHEMA } from '../../harness/workloads/topology/schema.ts'
import { checkedClientOf, checkedSystems } from '../../systems/checked-clients.ts'
import { SYSTEMS } from '../../systems/index.ts'

/**
 * Returns true if operations with this `f` have a key, which the client check needs to track them. Leadership
 * operations have none, so coordination/clients.test.ts tests their outcomes instead.
 */
const hasKey = (f: string) => !(f in LEADERSHIP_SCHEMA)

/** Kafka's transactions and groups act on several logs at once, and only scripts call `create` and `advance`. */
const OF_STEPS = ['txn', 'commit', 'subscribe', 'assign', 'assign-from-beginning', 'crash', 'create', 'advance']
/** The check looks for the value of each write, which a cleaner or a deletion may remove. */
const OF_REMOVALS = Object.keys({ ...COMPACTED_LOG_SCHEMA, ...TOPOLOGY_SCHEMA })
const UNCHECKED = { kafka: [...OF_STEPS, ...OF_REMOVALS], rabbitmq: OF_REMOVALS }

describe('the client check', () => {
  it('covers every containerized system that has operations with keys', () => {
    const inContainers = SYSTEMS.filter((system) => system.runtime === 'containers' && !isLocal(system))
    expect(checkedSystems()).toEqual(inContainers.filter(({ functions }) => functions.some(hasKey)))
  })

  it.each(checkedSystems())('covers every function with a key that $name has', async (system) => {
    const { functions } = await checkedClientOf(system.name)
    expect(functions.map(({ f }) => f).sort()).toEqual(
      system.functions.filter((f) => hasKey(f) && !UNCHECKED[system.name]?.includes(f)).sort(),
    )
  })

  it('rejects a simulated system as unknown', async () => {
    await expect(checkedClientOf('raft-kv')).rejects.toThrow(expect.objectContaining({ code: 'UNKNOWN_SYSTEM' }))
  })
})
