/** Lists the ports of clusters in containers. The lists stand apart from the ports, so that planning a run loads no engine code. */
import { type PortName, portsWhere } from '../../contracts/ports.ts'

/** The ports of every cluster without a peer proxy. */
export const CONTAINER_PORTS: readonly PortName[] = portsWhere(
  ({ containers }) => containers === 'always' || containers === 'direct',
)

/** The ports of every cluster with a peer proxy. */
export const PROXIED_PORTS: readonly PortName[] = portsWhere(
  ({ containers }) => containers === 'always' || containers === 'proxied',
)
