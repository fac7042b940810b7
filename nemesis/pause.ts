/**
 * Pause: the server's process stands still on some nodes, as by SIGSTOP, and continues later without knowing that time has
 * passed: what it held true then, it acts on now.
 * After Jepsen's pause. Knows no engine: it speaks to the process port alone.
 */

import type { FaultFamily } from '../harness/contracts/nemesis.ts'
import { TARGETS } from '../harness/core/faults/fault.ts'

export const pause: FaultFamily = {
  type: 'pause',
  summary: 'pauses server processes (SIGSTOP) and resumes them later; what arrives meanwhile waits',
  needs: ['process'],
  targets: TARGETS,
  plan: (_random, target) => ({ type: 'pause', target, parameters: {} }),
  apply: ({ hit }) => [{ port: 'process', do: 'pause', nodes: hit }],
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'paused' }],
  heal: ({ hit }) => [{ port: 'process', do: 'resume', nodes: hit }],
}
