/** Runs Debian's `docker-registry` on loopback, so that a test can pull images without asking a real registry. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const STARTS_WITHIN_MS = 30_000

/**
 * Serves the images that are stored in `folder`, which may be new. Port 0 takes a free port. Returns the value for
 * --registry-mirror, and a function that stops the registry.
 */
export async function startRegistry(folder, port = 0) {
  const mirror = `127.0.0.1:${await freePort(port)}`
  const config = join(folder, 'config.json')
  const storage = { filesystem: { rootdirectory: resolve(folder) } }
  const log = { level: 'error', accesslog: { disabled: true } }
  mkdirSync(folder, { recursive: true })
  writeFileSync(config, JSON.stringify({ version: '0.1', log, storage }))
  // The address is not in the file, so that several registries can share one folder.
  const env = { ...process.env, REGISTRY_HTTP_ADDR: mirror }
  const server = spawn('docker-registry', ['serve', config], { env, stdio: 'ignore' })
  await once(server, 'spawn').catch((cause) => {
    throw new Error('docker-registry is not installed. Debian has it in the package of that name.', { cause })
  })
  const ended = once(server, 'exit')
  const kill = () => server.kill()
  process.once('exit', kill)
  const stop = async () => {
    process.off('exit', kill)
    kill()
    await ended
  }
  const endMs = performance.now() + STARTS_WITHIN_MS
  while (!(await answers(mirror))) {
    if (server.exitCode !== null || performance.now() > endMs) {
      await stop()
      throw new Error(
        `docker-registry did not start. To see why, run: REGISTRY_HTTP_ADDR=${mirror} docker-registry serve ${config}`,
      )
    }
    await sleep(100)
  }
  return { mirror, stop }
}

/** Returns true if the registry has the image, whose name begins with the registry's host. */
export async function isStored(name) {
  const [, host, path, tag] = /^([^/]+)\/(.+):([^:]+)$/.exec(name)
  const response = await fetch(`http://${host}/v2/${path}/tags/list`)
  return (await response.json()).tags?.includes(tag) === true
}

function answers(mirror) {
  return fetch(`http://${mirror}/v2/`, { signal: AbortSignal.timeout(1_000) }).then(
    ({ ok }) => ok,
    () => false,
  )
}

/** Rejects if the port is taken, so that another program is never taken for the registry. */
async function freePort(wanted) {
  const probe = createServer().listen(wanted, '127.0.0.1')
  await once(probe, 'listening')
  const { port } = probe.address()
  await once(probe.close(), 'close')
  return port
}
