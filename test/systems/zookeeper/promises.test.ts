import { expect, it } from 'vitest'
import { promises } from '../../../systems/zookeeper/promises.ts'

it('ZooKeeper’s table of guarantees cites the source for the check lease-ended-early', () => {
  expect(promises.find(({ guarantee }) => guarantee.includes('half of the session timeout'))).toMatchObject({
    promised: 'promised',
    citation: expect.stringContaining('"ZooKeeper Sessions"'),
  })
})
