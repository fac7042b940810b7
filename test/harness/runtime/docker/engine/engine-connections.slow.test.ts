/** Tests the timeouts of engine calls against a fake engine that answers, hangs or stops responding. */
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import { join } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import Docker from 'dockerode'
import { expect, it, onTestFinished } from 'vitest'
import { whileAnswering, withDeadlines } from '../../../../../harness/runtime/docker/engine/engine-connections.ts'
import { execIn } from '../../../../../harness/runtime/docker/exec.ts'
import { lastLogLines } from '../../../../../harness/runtime/docker/logs/container-logs.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

const PATIENCE = { pingMs: 150, callMs: 600, buildMs: 600 }
const SILENT = { code: 'ENGINE_SILENT', exitCode: 3 }

/**
 * Starts a fake engine. `answer` gets each request's path without its query. Pings are answered unless the engine is
 * `dead`.
 */
async function engine(
  answer: (path: string, response: ServerResponse) => void,
  { dead = false, callMs = PATIENCE.callMs } = {},
) {
  const socketPath = join(temporaryFolder(), 'engine.sock')
  const server = createServer((request, response) => {
    const path = (request.url ?? '').replace(/\?.*/, '')
    request.resume()
    if (path !== '/_ping') answer(path, response)
    else if (!dead) response.end('OK')
  })
  await once(server.listen(socketPath), 'listening')
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  return withDeadlines(new Docker({ socketPath }), { ...PATIENCE, callMs })
}

const hang = () => {}
const frame = (text: string) => Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, text.length]), Buffer.from(text)])

it('an engine call fails early if the engine does not even answer pings', async () => {
  const docker = await engine(hang, { dead: true })
  const error = await docker.listContainers().catch((thrown) => thrown)
  expect(error).toMatchObject({ ...SILENT, message: expect.stringContaining('GET /containers/json') })
  // The error counts the silence in intervals of its own timer, which a busy machine does not lengthen.
  expect(error.facts.silentMs).toBeLessThan(PATIENCE.callMs)
})

it('a slow engine call may continue while the engine answers pings, up to a time limit', async () => {
  const slowly = (path: string, response: ServerResponse) => {
    if (path === '/volumes') setTimeout(() => response.end('{"Volumes":[]}'), 4 * PATIENCE.pingMs)
  }
  // The usual limit is four pings too, and would race with the answer.
  const docker = await engine(slowly, { callMs: 8 * PATIENCE.pingMs })
  expect(await docker.listVolumes()).toEqual({ Volumes: [] })
  await expect(docker.listNetworks()).rejects.toMatchObject(SILENT)
})

it('an engine call fails if its response stops halfway', async () => {
  const docker = await engine((_, response) => response.write('[{'))
  await expect(docker.listContainers()).rejects.toMatchObject(SILENT)
})

it('a log stream may outlast the call timeout while data flows, and fails when it stalls', async () => {
  const lines = 2 * (PATIENCE.callMs / PATIENCE.pingMs)
  const docker = await engine(async (path, response) => {
    for (let i = 1; i <= lines; i++) {
      response.write(frame(`line ${i}\n`))
      await later(PATIENCE.pingMs)
    }
    if (path.includes('whole')) response.end()
  })
  expect((await lastLogLines(docker.getContainer('whole'), 100)).length).toBe(lines)
  await expect(lastLogLines(docker.getContainer('cut'), 100)).rejects.toMatchObject(SILENT)
})

it('a command’s output stream fails when it stalls, but waiting for a container’s exit has no time limit', async () => {
  const docker = await engine((path, response) => {
    if (path.endsWith('/exec')) response.writeHead(201).end('{"Id":"x"}')
    else if (path.endsWith('/start')) response.writeHead(200).write(frame('begun\n'))
    else setTimeout(() => response.end('{"StatusCode":7}'), 2 * PATIENCE.callMs)
  })
  await expect(execIn(docker.getContainer('n1'), ['sleep', '1d'])).rejects.toMatchObject(SILENT)
  expect(await docker.getContainer('n1').wait()).toEqual({ StatusCode: 7 })
})

it('an engine connection with an open stdin may stay idle indefinitely', async () => {
  const docker = await engine((_, response) => response.writeHead(200).flushHeaders(), { dead: true })
  const stream = await docker.getContainer('n1').attach({ stream: true, stdin: true, stdout: true })
  await later(3 * PATIENCE.callMs)
  expect(stream.writable).toBe(true)
})

it('work that uses a different engine client is abandoned when the engine stops answering pings', async () => {
  const docker = await engine(hang, { dead: true })
  const work = whileAnswering(docker, 'start n1', new Promise(() => {}), PATIENCE)
  await expect(work).rejects.toMatchObject({ ...SILENT, message: /start n1/ })
})

it.each([
  ['OCI runtime error: crun: cgroups in hybrid mode not supported', 'runtime = "runc"'],
  ['error setting rlimits for ready process: error setting rlimit type 7: operation not permitted', 'default_ulimits'],
  ['something new', 'gave this error for POST /containers/a/start'],
])('the engine’s error “%s” is an error of the environment, with a hint', async (message, hint) => {
  const docker = await engine((_, response) => response.writeHead(500).end(JSON.stringify({ message })))
  const failed = { code: 'ENGINE_FAILED', exitCode: 3, statusCode: 500, message, hint: expect.stringContaining(hint) }
  await expect(docker.getContainer('a').start()).rejects.toMatchObject(failed)
})

it('a connection that the engine breaks is an error of the environment, in a call and in a stream', async () => {
  const docker = await engine((path, response) => {
    if (path.endsWith('/logs')) response.write(frame('a line'), () => response.destroy())
    else response.destroy()
  })
  await expect(docker.listContainers()).rejects.toMatchObject({ code: 'ENGINE_FAILED' })
  await expect(lastLogLines(docker.getContainer('a'), 1)).rejects.toMatchObject({ code: 'ENGINE_FAILED' })
})

it('Podman’s refusal to kill a dead container gets the status that Docker gives it', async () => {
  const message = 'can only kill running containers. a is in state exited: container state improper'
  const docker = await engine((_, response) => response.writeHead(500).end(JSON.stringify({ message })))
  await expect(docker.getContainer('a').kill()).rejects.toMatchObject({ statusCode: 409 })
})
