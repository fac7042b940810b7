/** Runs work with a temporary container, which is removed when the work ends or this process gets a signal. */
import { randomUUID } from 'node:crypto'
import type Docker from 'dockerode'
import { undoLater } from '../host/cleanup.ts'
import { quickRemoval } from './engine/engine.ts'
import { tolerating } from './engine/engine-errors.ts'
import { type Labels, RUN_LABEL } from './labels.ts'

export type ShortLived = Omit<Docker.ContainerCreateOptions, 'name' | 'Labels'> & { readonly Labels: Labels }

/**
 * Creates a container named `ordeal-RUN-PURPOSE-XXXXXXXX`, passes it to `use` and removes it. The cleanup is registered
 * first, so that a signal during the creation waits for the container and then removes it.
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
    // The removal of the whole cluster may have taken the container already.
    if (container !== undefined) await tolerating([404, 409], container.remove({ force: true, v: true }))
  }, `the container ${name}; remove it with: docker rm --force --volumes ${name}`)
  try {
    const container = await docker.createContainer({ ...quickRemoval(docker), ...options, name, Labels: { ...Labels } })
    created.resolve(container)
    return await use(container)
  } finally {
    created.resolve(undefined) // If the creation failed, unblock the cleanup that waits for the container.
    await remove()
  }
}
