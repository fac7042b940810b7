/** A container that is needed for a moment: it is removed when its work has ended, also after a signal. */
import { randomUUID } from 'node:crypto'
import type Docker from 'dockerode'
import { undoLater } from './cleanup.ts'
import { tolerating } from './engine/engine-errors.ts'
import { type Labels, RUN_LABEL } from './labels.ts'

export type ShortLived = Omit<Docker.ContainerCreateOptions, 'name' | 'Labels'> & { readonly Labels: Labels }

/**
 * Names the container `ordeal-RUN-PURPOSE-XXXXXXXX`, since several may exist at a time. The undo is registered before the engine
 * is asked for the container: a signal that comes while the engine creates it waits for that, and then removes it.
 */
export async function withContainer<Result>(
  docker: Docker,
  purpose: string,
  { Labels, ...options }: ShortLived,
  use: (container: Docker.Container) => Promise<Result>,
): Promise<Result> {
  const name = `ordeal-${Labels[RUN_LABEL]}-${purpose}-${randomUUID().slice(0, 8)}`
  const created = Promise.withResolvers<Docker.Container | undefined>()
  const remove = undoLater(async () => {
    const container = await created.promise
    // The removal of its cluster may be faster.
    if (container !== undefined) await tolerating([404, 409], container.remove({ force: true, v: true }))
  }, `the container ${name}; remove it with: docker rm --force --volumes ${name}`)
  try {
    const container = await docker.createContainer({ ...options, name, Labels: { ...Labels } })
    created.resolve(container)
    return await use(container)
  } finally {
    created.resolve(undefined) // counts only if the engine refused
    await remove()
  }
}
