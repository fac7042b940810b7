/** The faults `exec` and `kill-process` do what an operator does in a shell on a node. */
import { TARGETS } from '../../harness/core/faults/fault.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { PlanFamily } from './built-in-family.ts'
import { kill } from './kill.ts'

const COMMAND = {
  command: {
    example: 'rabbitmqctl stop_app',
    mayBeList: true,
    isRequired: true,
    help: 'A text is run by `sh -c`. A list gives a program and its arguments.',
  },
}
const NAME = { name: { example: 'epmd', isRequired: true, help: 'The name that `ps -o comm` shows.' } }

export const exec: PlanFamily = {
  type: 'exec',
  summary: 'runs a command, which must exit with 0, in the containers of servers or on the data of stopped ones',
  sentence: 'A command ran on {nodes}',
  needs: ['inside'],
  targets: TARGETS,
  endsAtOnce: true,
  plan: (_random, target) => ({ type: 'exec', target, parameters: {} }),
  parameters: COMMAND,
  apply({ id, fault, hit }) {
    const given = readParameter(fault, COMMAND, 'command')
    const command = typeof given === 'string' ? ['sh', '-c', given] : given.map(String)
    return [{ port: 'inside', do: 'run', fault: id, nodes: hit, command }]
  },
  verify: ({ id, hit }) => [{ port: 'inside', fault: id, nodes: hit }],
  heal: () => [],
}

export const killProcess: PlanFamily = {
  type: 'kill-process',
  summary: 'kills the processes of one name (SIGKILL), and later restarts each container that has ended with them',
  effects: ['stops-node'],
  needs: ['inside', 'process'],
  targets: TARGETS,
  plan: (_random, target) => ({ type: 'kill-process', target, parameters: {} }),
  parameters: NAME,
  apply: ({ id, fault, hit }) => [
    { port: 'inside', do: 'kill-named', fault: id, nodes: hit, name: readParameter(fault, NAME, 'name') },
  ],
  verify: exec.verify,
  heal: kill.heal,
}
