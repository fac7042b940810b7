/**
 * The fault `pause` freezes the server's process on some nodes as SIGSTOP does. The server later resumes without
 * knowing that time has passed, and acts on outdated beliefs. It follows Jepsen's pause nemesis.
 */

import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

export const pause: BuiltInFamily = {
  type: 'pause',
  awaitsFailover: true,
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
