/**
 * Lists the fault ports (injection mechanisms) of clusters in containers. The lists stand apart from the
 * implementations, so that planning a run loads no engine code.
 */
import { type PortName, portsWhere } from '../../contracts/ports.ts'

/** The fault ports (injection mechanisms) of every cluster without a proxy between its nodes. */
export const CONTAINER_PORTS: readonly PortName[] = portsWhere(
  ({ containers }) => containers === 'always' || containers === 'direct',
)

/** The fault ports (injection mechanisms) of every cluster with a proxy between its nodes. */
export const PROXIED_PORTS: readonly PortName[] = portsWhere(
  ({ containers }) => containers === 'always' || containers === 'proxied',
)
