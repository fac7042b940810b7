/** Turns a step between the clients and some nodes, such as `lag: [clients, leader]`, into the fault of a family for clients. */
import type { FaultAction } from '../../harness/core/plan/step.ts'
import { roleNames } from '../../harness/core/roles.ts'
import type { Due, Stage } from './actions.ts'
import { Mistake } from './mistake.ts'

const CLIENTS = 'clients'

/** Returns undefined for any other step. A node, a role or a name from `as` that is called `clients` keeps its meaning. */
export function clientFaultOf({ host, roles }: Stage, action: FaultAction, { scope }: Due): FaultAction | undefined {
  if (action.do !== 'cut' || (action.from !== CLIENTS && action.to !== CLIENTS)) return undefined
  if ([...host.nodes, ...roleNames(roles), ...scope.keys()].includes(CLIENTS)) return undefined
  const { from, to, isOneWay, delayUs, port, flapNs } = action
  if (delayUs === undefined)
    throw new Mistake(
      "only `lag` takes 'clients' as a side",
      'Use `client-cut`, `client-reset` or `lost-reply` with the nodes.',
    )
  if (port !== undefined)
    throw new Mistake("a lag of 'clients' always affects the port that they call", 'Remove `port`.')
  const [nodes, direction] = from === CLIENTS ? [to, 'inbound'] : [from, 'outbound']
  const parameters = { direction: isOneWay ? direction : 'both', delayUs }
  return { do: 'fault', family: 'client-lag', nodes, parameters, ...(flapNs !== undefined && { flapNs }) }
}
