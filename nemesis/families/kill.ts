/**
 * The fault `kill` ends the server's process on some nodes as SIGKILL does, and later restarts it on its data. Data
 * that the server had handed to the kernel survives.
 */

import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

/** The shared part of the families that leave servers dead until they are healed. */
export const CRASH = {
  group: 'crash',
  effects: ['stops-node'],
  needs: ['process'],
  targets: TARGETS,
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'dead' }],
  heal: ({ hit }) => [{ port: 'process', do: 'start', nodes: hit }],
} satisfies Partial<BuiltInFamily>

export const kill: BuiltInFamily = {
  ...CRASH,
  type: 'kill',
  awaitsFailover: true,
  summary: 'kills server processes (SIGKILL) and restarts them on their data',
  sentence: '{nodes} {was} killed',
  isInstant: true,
  plan: (_random, target) => ({ type: 'kill', target, parameters: {} }),
  parameters: {
    reset: {
      choices: [false, true],
      help: 'If true, peers in containers learn of the death at once, even across a cut, and what the server had not sent is gone.',
    },
  },
  apply: ({ hit, fault }) => [
    { port: 'process', do: 'kill', nodes: hit, ...(fault.parameters['reset'] === true && { reset: true }) },
  ],
}
