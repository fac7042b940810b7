/**
 * The fault `hold` keeps one thread waiting in its write of a log line, while the rest of its process runs on. A full log pipe does
 * the same. It exposes races between two statements of a thread, which a pause of the whole process cannot.
 */
import type { PlanFamily } from './built-in-family.ts'

export const hold: PlanFamily = {
  type: 'hold',
  summary: 'holds the thread that writes the log line in `when`, while the rest of its server runs on',
  effects: ['pauses-node'],
  sentence: 'A thread of {nodes} was held at a log line',
  needs: ['lines'],
  targets: ['one'],
  plan: (_random, target) => ({ type: 'hold', target, parameters: {} }),
  // A plan cannot give `trap`. The interpreter adds the number of the trap that has caught the thread.
  apply: ({ id, fault, hit }) => [
    { port: 'lines', do: 'hold', fault: id, trap: Number(fault.parameters['trap']), nodes: hit },
  ],
  verify: ({ id, hit }) => [{ port: 'lines', fault: id, nodes: hit }],
  heal: ({ id, hit }) => [{ port: 'lines', do: 'free', fault: id, nodes: hit }],
}
