/**
 * Kill: the server's process ends at once on some nodes, as by SIGKILL, and is started again on its data. What it had
 * handed to the kernel survives.
 * Knows no engine: it speaks to the process port alone.
 */

import { TARGETS } from '../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

export const kill: BuiltInFamily = {
  type: 'kill',
  summary: 'kills server processes (SIGKILL) and restarts them on their data',
  group: 'crash',
  effects: ['stops-node'],
  sentence: '{nodes} {was} killed',
  isInstant: true,
  needs: ['process'],
  targets: TARGETS,
  plan: (_random, target) => ({ type: 'kill', target, parameters: {} }),
  apply: ({ hit }) => [{ port: 'process', do: 'kill', nodes: hit }],
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'dead' }],
  heal: ({ hit }) => [{ port: 'process', do: 'start', nodes: hit }],
}
