/**
 * Runs the client check on the client of every containerized system. Each operation must be sent once, no applied write
 * may be reported as failed, deadlines must hold, and the client must stay usable. Even a minor finding fails the test.
 */
import { it } from 'vitest'
import { MODES } from '../../../harness/client-check/modes.ts'
import { checkHonesty } from '../../../harness/client-check/suite.ts'
import { hasImages } from '../../../harness/contracts/system.ts'
import { checkedClientOf, checkedSystems } from '../../../systems/checked-clients.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { startServer } from './server.ts'

describeWithEngine('the built-in clients of containerized systems', () => {
  // The checks mostly wait, so the systems are checked concurrently. One system's operations, such as read and write,
  // are checked one after another.
  it.concurrent.for(checkedSystems().filter(hasImages))(
    '$name reports the outcome of each function correctly under every connection failure',
    async ({ name }, { expect }) => {
      const { system, functions, open, view } = await checkedClientOf(name)
      const { cluster, address: server } = await startServer(system)
      const seen = view(server)
      try {
        for (const tried of functions) {
          const { observations, findings } = await checkHonesty({ server, functions: [tried], open, view: seen })
          expect(findings, tried.f).toEqual([])
          expect(observations, tried.f).toHaveLength(MODES.length)
        }
      } finally {
        seen.close()
        await cluster.stop()
      }
    },
  )
})
