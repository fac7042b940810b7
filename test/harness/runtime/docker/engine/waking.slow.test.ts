import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished, vi } from 'vitest'
import { connectEngine } from '../../../../../harness/runtime/docker/engine/engine.ts'
import { ENGINE_TIMEOUTS } from '../../../../../harness/runtime/docker/engine/engine-connections.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

it('an engine is found although it takes longer to wake than a ping may take', { timeout: 60_000 }, async () => {
  const socket = join(temporaryFolder(), 'engine.sock')
  const awake = sleep(ENGINE_TIMEOUTS.pingMs + 1_000)
  const server = createServer((_, response) => awake.then(() => response.end('{"Arch":"arm64"}')))
  await once(server.listen(socket), 'listening')
  vi.stubEnv('DOCKER_HOST', `unix://${socket}`)
  onTestFinished(() => {
    server.close().closeAllConnections()
    vi.unstubAllEnvs()
  })
  expect((await connectEngine()).facts.architecture).toBe('arm64')
})
