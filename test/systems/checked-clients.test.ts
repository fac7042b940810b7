import { describe, expect, it } from 'vitest'
import { isLocal } from '../../harness/contracts/system.ts'
import { LEADERSHIP_SCHEMA } from '../../harness/workloads/leadership/schema.ts'
import { checkedClientOf, checkedSystems } from '../../systems/checked-clients.ts'
import { SYSTEMS } from '../../systems/index.ts'

/** The check follows an operation by its key, and these have none. coordination/clients.test.ts tests their outcomes. */
const hasKey = (f: string) => !(f in LEADERSHIP_SCHEMA)

describe('the clients that the client check holds to account', () => {
  it('are those of every system in containers', () => {
    const inContainers = SYSTEMS.filter((system) => system.runtime === 'containers' && !isLocal(system))
    expect(checkedSystems()).toEqual(inContainers.filter(({ functions }) => functions.some(hasKey)))
  })

  it.each(checkedSystems())('$name: with every function', async (system) => {
    const { functions } = await checkedClientOf(system.name)
    expect(functions.map(({ f }) => f).sort()).toEqual(system.functions.filter(hasKey).sort())
  })

  it('has no others', async () => {
    await expect(checkedClientOf('raft-kv')).rejects.toThrow(expect.objectContaining({ code: 'UNKNOWN_SYSTEM' }))
  })
})
