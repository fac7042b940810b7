/** Keeps the sites of clusters that have ended (docker/site.ts), for a caller that starts many clusters one after another. */
import type { Site } from './docker/site.ts'
import { undoLater } from './host/cleanup.ts'

export class SpareSites {
  /** A site fits only clusters of its shape, such as three nodes of one system. */
  readonly #byShape = new Map<string, Site>()
  #isClosed = false

  /** Removes all sites, and keeps none afterwards. It also runs before this process exits. */
  readonly close: () => Promise<void> = undoLater(async () => {
    this.#isClosed = true
    for (const [shape, site] of this.#byShape) {
      await site.remove()
      this.#byShape.delete(shape)
    }
  }, 'the network and helpers that were kept for the next cluster; remove them with: ordeal clean')

  take(shape: string): Site | undefined {
    const site = this.#byShape.get(shape)
    this.#byShape.delete(shape)
    return site
  }

  /** Clears and keeps the site. If that is not possible, it resolves with false, and the caller must remove the site. */
  async keep(shape: string, site: Site): Promise<boolean> {
    const isClear = await site.clear().catch(() => false)
    if (!isClear || this.#isClosed || this.#byShape.has(shape)) return false
    this.#byShape.set(shape, site)
    return true
  }
}
