/**
 * Pause: the server's process stands still on some nodes, as by SIGSTOP, and continues later without knowing that time has
 * passed: what it held true then, it acts on now.
 * After Jepsen's pause. Knows no engine: it speaks to the process port alone.
 */

import { TARGETS } from '../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

export const pause: BuiltInFamily = {
  type: 'pause',
  summary: 'pauses server processes (SIGSTOP) and resumes them later; what arrives meanwhile waits',
  group: 'crash',
  effects: ['pauses-node'],
  sentence: '{nodes} {was} paused',
  needs: ['process'],
  targets: TARGETS,
  plan: (_random, target) => ({ type: 'pause', target, parameters: {} }),
  apply: ({ hit }) => [{ port: 'process', do: 'pause', nodes: hit }],
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'paused' }],
  heal: ({ hit }) => [{ port: 'process', do: 'resume', nodes: hit }],
}
