/** Signals the container of a service through the engine, as ordeal must for a user without root. */
import { expect, it, onTestFinished } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { signalContainers } from '../../../harness/runtime/docker/marked-containers.ts'
import { markOf } from '../../../harness/runtime/host/process-tree.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

/** Starts a container with the mark of this folder, and returns a function that reads its state. */
async function started(folder, AutoRemove) {
  const { docker } = await connectEngine()
  const container = await docker.createContainer({
    Image: await buildImage(docker, LINKS_IMAGE),
    Cmd: ['sleep', '120'],
    Env: [markOf(folder)],
    HostConfig: { NetworkMode: 'host', AutoRemove },
  })
  onTestFinished(() => container.remove({ force: true }).catch(() => {}))
  await container.start()
  return () =>
    container.inspect().then(
      ({ State }) => State.Status,
      () => 'removed',
    )
}

describeWithEngine('the containers of an instance', () => {
  it('are paused, resumed and killed, and those of another instance are left alone', async () => {
    const folder = temporaryFolder()
    const [own, other] = [`${folder}/app1`, `${folder}/app10`]
    const readers = [await started(own, true), await started(own, false), await started(other, true)]
    const states = () => Promise.all(readers.map((read) => read()))
    await signalContainers(own, 'pause')
    expect(await states()).toEqual(['paused', 'paused', 'running'])
    await signalContainers(own, 'unpause')
    expect(await states()).toEqual(['running', 'running', 'running'])
    await signalContainers(own, 'kill')
    await expect.poll(states, { timeout: 30_000 }).toEqual(['removed', 'exited', 'running'])
  })
})
