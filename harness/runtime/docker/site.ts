/**
 * A site is all that a cluster needs besides its servers and their data: the lease, the network and each node's helper. Making
 * and removing it takes seconds, so a site can be cleared for the next cluster (spare-site.ts).
 */
import type Docker from 'dockerode'
import { EnvironmentError } from '../../core/errors.ts'
import type { ProcessIdentity } from '../host/process-identity.ts'
import { createNetwork, type EngineNetwork } from './cluster-network.ts'
import { execIn } from './exec.ts'
import { allDone } from './in-turn.ts'
import { CLUSTER_LABEL, clusterLabels, type Labels } from './labels.ts'
import { helperName } from './node.ts'
import { findClusters } from './reaping/found-clusters.ts'
import { createLease, type Lease } from './reaping/lease.ts'
import { removeCluster, removeClusters } from './reaping/reaper.ts'
import { prefixOf } from './run-name.ts'

/** Prints all that a fault or a server can leave in a helper's namespace, or in the files that the server shares with it. */
const SHOW = `
nft --stateless list ruleset
tc qdisc show
ip -4 -brief address
ip route
ss --no-header --all --numeric --tcp --udp
cat /etc/hosts /etc/resolv.conf`

/** Ends the programs that ordeal has started in a helper, and with them any packets that they hold. The helper's own program is `sleep`. */
const CLEAR = `
for folder in /proc/[0-9]*; do
  pid=\${folder#/proc/}
  [ $pid = 1 ] || [ $pid = $$ ] || [ "$(< $folder/comm)" = sleep ] || kill -KILL $pid
done
nft list tables | while read -r _ family name; do
  case $name in ordeal* | raw) echo "delete table $family $name" ;; esac
done | nft --file -
ss --kill --tcp state connected > /dev/null
ip tcp_metrics flush all`

type Helper = { readonly container: Docker.Container; readonly freshState: string }

export class Site {
  /** The run that made the site. All clusters on the site are named after it. */
  readonly run: string
  readonly labels: Labels
  readonly #docker: Docker
  readonly #keepsHelpers: boolean
  readonly #helpers = new Map<string, Helper>()
  #lease: Lease | undefined
  #taken: Promise<void> | undefined
  #network: EngineNetwork | undefined

  constructor(docker: Docker, run: string, keepsHelpers: boolean, maker?: ProcessIdentity) {
    this.run = run
    this.labels = clusterLabels(run, maker)
    this.#docker = docker
    this.#keepsHelpers = keepsHelpers
  }

  /** Creates the lease before anything else. Its container starts meanwhile, and the caller must await `taken`. */
  async lease(image: string): Promise<{ readonly lease: Lease; readonly taken: Promise<void> }> {
    this.#lease ??= await createLease(this.#docker, image, this.labels)
    this.#taken ??= this.#lease.take()
    this.#taken.catch(() => {})
    return { lease: this.#lease, taken: this.#taken }
  }

  async network(onProgress?: (text: string) => void): Promise<EngineNetwork> {
    if (this.#network === undefined) onProgress?.(`making the network ${prefixOf(this)}`)
    this.#network ??= await createNetwork(this.#docker, prefixOf(this), this.labels)
    return this.#network
  }

  /** Returns the helper of this node, and calls `start` if there is none yet. */
  async helper(node: string, start: () => Promise<Docker.Container>): Promise<Docker.Container> {
    const kept = this.#helpers.get(node)
    if (kept !== undefined) return kept.container
    const container = await start()
    if (this.#keepsHelpers) this.#helpers.set(node, { container, freshState: await outputOf(container, SHOW) })
    return container
  }

  /**
   * Removes the servers, their data and all faults. Resolves with true only if every helper then looks as it did before its first
   * server, so that nothing of this cluster can reach the next.
   */
  async clear(): Promise<boolean> {
    const [cluster] = await findClusters(this.#docker, `${CLUSTER_LABEL}=${this.labels[CLUSTER_LABEL]}`)
    if (cluster?.lease !== 'held') return false
    const helperNames = [...this.#helpers.keys()].map((node) => helperName(prefixOf(this), node))
    const containers = cluster.containers.filter(({ name }) => !helperNames.includes(name))
    const servers = { ...cluster, containers, leaseContainer: undefined, networks: [] }
    const { failures } = await removeClusters([servers], 'always')
    if (failures.length > 0) return false
    const areFresh = await allDone(
      [...this.#helpers.values()].map(
        async ({ container, freshState }) => (await outputOf(container, `${CLEAR}\n${SHOW}`)) === freshState,
      ),
    )
    return areFresh.every(Boolean)
  }

  /** Removes the site with all that stands on it. Throws EnvironmentError NOT_REMOVED. */
  async remove(): Promise<void> {
    this.#lease?.release()
    const { failures } = await removeCluster(this.#docker, this.labels)
    if (failures.length > 0) throw new EnvironmentError('NOT_REMOVED', failures.join('; '))
  }
}

async function outputOf(helper: Docker.Container, script: string): Promise<string> {
  return (await execIn(helper, ['bash', '-c', script])).stdout
}
