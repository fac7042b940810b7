/** Keeps the site of a cluster that has ended (site.ts), for a caller that starts many clusters one after another. */
import { undoLater } from '../host/cleanup.ts'
import type { Site } from './site.ts'

export class SpareSite {
  /** A site fits only clusters of its shape, such as three nodes of one system. */
  #kept: { readonly shape: string; readonly site: Site } | undefined
  #isClosed = false

  /** Removes the site, and keeps none afterwards. It also runs before this process exits. */
  readonly close: () => Promise<void> = undoLater(() => {
    this.#isClosed = true
    return this.#remove()
  }, 'the network and helpers that were kept for the next cluster; remove them with: ordeal clean')

  /** Returns the site if it has this shape. Otherwise it is removed, since the next cluster may need its subnet. */
  async take(shape: string | undefined): Promise<Site | undefined> {
    if (this.#kept?.shape !== shape) await this.#remove()
    const site = this.#kept?.site
    this.#kept = undefined
    return site
  }

  /** Clears and keeps the site. If that is not possible, it resolves with false, and the caller must remove the site. */
  async keep(shape: string, site: Site): Promise<boolean> {
    if (!(await site.clear()) || this.#isClosed) return false
    this.#kept = { shape, site }
    return true
  }

  async #remove(): Promise<void> {
    await this.#kept?.site.remove()
    this.#kept = undefined
  }
}
