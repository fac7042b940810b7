/**
 * The site of a compose project also has the watchdog and the images that were built. It has no helpers, because those join the
 * network namespaces of the user's services, and so end with them.
 */
import type Docker from 'dockerode'
import { Watchdog } from '../attached/watchdog.ts'
import { createNetwork, type EngineNetwork } from '../cluster-network.ts'
import { CLUSTER_LABEL, TAGS_LABEL } from '../labels.ts'
import type { Lease } from '../reaping/lease.ts'
import { Site } from '../site.ts'

export class ProjectSite extends Site {
  /** The name of the project, and of its one network. */
  readonly name: string
  hasImages = false
  readonly #docker: Docker
  readonly #watchdog: Watchdog
  #network: EngineNetwork | undefined

  constructor(docker: Docker, run: string) {
    const watchdog = Watchdog.start()
    super(docker, run, false, watchdog.identity)
    this.name = `ordeal-${this.labels[CLUSTER_LABEL]?.replace('-', '').slice(0, 12)}`
    this.#docker = docker
    this.#watchdog = watchdog
  }

  /** Makes the lease and the network, unless an earlier project has. The images with these `tags` are removed with the network. */
  async open(helperImage: string, tags: readonly string[]): Promise<EngineNetwork & { readonly lease: Lease }> {
    const { labels } = this
    const { lease, taken } = await this.lease(helperImage)
    const watched = this.#watchdog.watch({ containers: [], labels, helperImage, hasClocks: false, hasPauses: false })
    await Promise.all([watched, taken])
    this.#network ??= await createNetwork(this.#docker, this.name, { ...labels, [TAGS_LABEL]: tags.join() }, 'internal')
    return { ...this.#network, lease }
  }

  /** A container of the user's may have joined the network, and would reach the next project. */
  override async clear(): Promise<boolean> {
    if (!(await super.clear())) return false
    const { Containers = {} } = await this.#docker.getNetwork(this.name).inspect()
    return Object.keys(Containers).length === 0
  }

  override async remove(): Promise<void> {
    await super.remove()
    await this.#watchdog.end()
  }
}
