/**
 * The fault `graceful-stop` asks servers to shut down, as an operator or Kubernetes does, and later restarts them on their
 * data. A server then runs code that a kill never reaches: it hands over its leadership, and closes its files.
 */

import type { BuiltInFamily } from './built-in-family.ts'
import { CRASH } from './kill.ts'

export const gracefulStop: BuiltInFamily = {
  ...CRASH,
  type: 'graceful-stop',
  awaitsFailover: true,
  isProcedure: true,
  summary: 'asks server processes to shut down (SIGTERM) and restarts them on their data',
  sentence: '{nodes} {was} shutting down or stopped',
  needs: ['shutdown', 'process'],
  plan: (_random, target) => ({ type: 'graceful-stop', target, parameters: {} }),
  // A paused server cannot shut down, so a kill follows. The kill also marks the nodes as down for other code, such as an upgrade.
  apply: ({ hit }) => [
    { port: 'shutdown', do: 'request', nodes: hit },
    { port: 'process', do: 'kill', nodes: hit },
  ],
  verify: ({ hit }) => [{ port: 'shutdown', nodes: hit }],
}
