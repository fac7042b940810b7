/** The step `restart` shuts servers down, and starts them on their data with other settings, variables, arguments or another version. */
import { changeOf } from '../../harness/core/faults/server-change.ts'
import { type DeclaredParameters, readParameter } from '../../harness/core/plan/declaration.ts'
import type { PlanFamily } from './built-in-family.ts'
import { gracefulStop } from './graceful-stop.ts'
import { CRASH } from './kill.ts'

const PARAMETERS: DeclaredParameters = {
  set: { example: 'server.snapshot-count: 100', isMapping: true, help: 'Settings of the servers, as for --set.' },
  env: { example: 'GOGC: 50', isMapping: true, help: 'Environment variables of the servers.' },
  args: { example: '--force-new-cluster', mayBeList: true, help: "Arguments at the end of the servers' command line." },
  version: { example: '3.6.0', help: 'The version of --upgrade-to, or that of --version.' },
}

export const restart: PlanFamily = {
  type: 'restart',
  summary: 'shuts servers down, and starts them with other settings, variables, arguments or another version',
  sentence: '{nodes} {was} down for a restart',
  effects: CRASH.effects,
  needs: ['shutdown', 'process', 'server'],
  targets: CRASH.targets,
  endsAtOnce: true,
  takesOver: true,
  parameters: PARAMETERS,
  plan: (_random, target) => ({ type: 'restart', target, parameters: {} }),
  apply(applied) {
    const { id, fault, hit } = applied
    const given = Object.keys(fault.parameters).map((name) => [name, readParameter(fault, PARAMETERS, name)])
    const change = changeOf(Object.fromEntries(given))
    return [...gracefulStop.apply(applied), { port: 'server', do: 'configure', fault: id, nodes: hit, change }]
  },
  verify: CRASH.verify,
  heal: CRASH.heal,
}
