/** Tests the pause of engines without a freezer. It needs no control group, so any engine can run this test. */
import type Docker from 'dockerode'
import { expect, it, vi } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { runLabels } from '../../../harness/runtime/docker/labels.ts'
import { countThreads, resumeProcesses, stopProcesses } from '../../../harness/runtime/docker/ports/stop-signals.ts'
import { withContainer } from '../../../harness/runtime/docker/with-container.ts'
import { ownIdentity } from '../../../harness/runtime/host/process-identity.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { nextRun } from './listener-system.ts'

/** Both process 1 and its child print all the time. */
const TICKING = ['perl', '-e', '$| = 1; fork; while (1) { print "$$\\n"; select undef, undef, undef, 0.02 }']

const linesOf = async (container: Docker.Container) => String(await container.logs({ stdout: true })).split('\n').length

describeWithEngine('a pause by signals', () => {
  it('stops and resumes process 1 and its child, but no container that shares their namespace', async () => {
    const { docker } = await connectEngine()
    const image = await buildImage(docker, LINKS_IMAGE)
    const helper = { image, labels: runLabels(nextRun(), ownIdentity(), new Date().toISOString()) }
    const ticking = (PidMode: string, use: (container: Docker.Container) => Promise<void>) => {
      const HostConfig = { NetworkMode: 'none', PidMode }
      const options = { Image: image, Labels: helper.labels, Cmd: TICKING, User: '65534', HostConfig }
      return withContainer(docker, 'ticking', options, async (container) => {
        await container.start()
        await vi.waitFor(async () => expect(await linesOf(container)).toBeGreaterThan(2), 20_000)
        await use(container)
      })
    }
    await ticking('', (server) =>
      ticking(`container:${server.id}`, async (sidecar) => {
        await expect(stopProcesses(sidecar, helper)).rejects.toThrow('no process namespace of its own')
        await stopProcesses(server, helper)
        expect(await countThreads(server, helper)).toEqual({ stopped: 2, running: 0 })
        const before = { server: await linesOf(server), sidecar: await linesOf(sidecar) }
        await vi.waitFor(async () => expect(await linesOf(sidecar)).toBeGreaterThan(before.sidecar + 4), 20_000)
        expect(await linesOf(server)).toBe(before.server)
        await resumeProcesses(server, helper)
        expect(await countThreads(server, helper)).toEqual({ stopped: 0, running: 2 })
      }),
    )
  })
})
