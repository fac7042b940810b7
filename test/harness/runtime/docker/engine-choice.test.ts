import { createHash } from 'node:crypto'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { FakeEngine } from '../../../support/fake-engine.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

// The usual sockets are looked for below the test's home folder only.
vi.mock(import('../../../../harness/runtime/docker/engine/engine-addresses.ts'), async (original) => {
  const addresses = await original()
  return { ...addresses, usualHosts: (variables) => addresses.usualHosts(variables, variables['HOME']) }
})

let config = ''
/** ordeal uses this file as the local socket if it exists, so no test reaches the machine's real engine. */
const localSocket = () => join(config, 'run/docker.sock')
const connect = async () => (await import('../../../../harness/runtime/docker/engine/engine.ts')).connectEngine()

beforeEach(() => {
  vi.resetModules()
  const home = temporaryFolder()
  for (const name of ['HOME', 'TMPDIR', 'XDG_RUNTIME_DIR']) vi.stubEnv(name, home)
  config = join(home, '.docker')
  mkdirSync(join(config, 'run'), { recursive: true })
  stopLocal()
  writeFileSync(join(config, 'config.json'), '{ "currentContext": "far" }')
  vi.stubEnv('DOCKER_CONFIG', config)
  for (const name of ['DOCKER_HOST', 'DOCKER_CONTEXT', 'COLIMA_HOME', 'XDG_CONFIG_HOME']) vi.stubEnv(name, '')
})
afterEach(() => vi.unstubAllEnvs())

function startEngine(engine = new FakeEngine()): Promise<string> {
  onTestFinished(() => engine.close())
  return engine.listen()
}

async function startLocal(engine?: FakeEngine): Promise<void> {
  rmSync(localSocket())
  symlinkSync((await startEngine(engine)).replace('unix://', ''), localSocket())
}

function stopLocal(): void {
  rmSync(localSocket(), { force: true })
  writeFileSync(localSocket(), '')
}

function addContext(Host: string): string {
  const folder = join(config, 'contexts/meta', createHash('sha256').update('far').digest('hex'))
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'meta.json'), JSON.stringify({ Endpoints: { docker: { Host } } }))
  return Host
}

describe('the current docker context', () => {
  it('never replaces a local engine that has answered', async () => {
    addContext(await startEngine())
    const local = new FakeEngine()
    await startLocal(local)
    await connect()
    local.close()
    stopLocal()
    await expect(connect()).rejects.toMatchObject({ code: 'NO_ENGINE' })
  })

  it.each([false, true])('is used without a local engine, or if DOCKER_CONTEXT names it (%s)', async (isNamed) => {
    const host = addContext(await startEngine())
    if (isNamed) {
      await startLocal()
      vi.stubEnv('DOCKER_CONTEXT', 'far')
    }
    await connect()
    expect(process.env['DOCKER_HOST']).toBe(host)
  })

  it.each(['deleted', 'stopped'])('that was %s does not hide a local engine that starts later', async (state) => {
    if (state === 'stopped') addContext(`unix://${config}/none.sock`)
    await expect(connect()).rejects.toMatchObject({ code: 'NO_ENGINE' })
    await startLocal()
    await expect(connect()).resolves.toMatchObject({ host: `unix://${localSocket()}` })
  })
})

describe('without a local engine and a context', () => {
  it.each([
    ['rootless Docker', 'docker.sock'],
    ['rootless Podman', 'podman/podman.sock'],
    ['podman machine', 'podman/podman-machine-default-api.sock'],
    ['Docker Desktop for Linux', '.docker/desktop/docker.sock'],
    ['Colima', '.colima/default/docker.sock'],
  ])('the socket of %s is found, and child processes get it', async (_, path) => {
    const socket = join(dirname(config), path)
    mkdirSync(dirname(socket), { recursive: true })
    symlinkSync((await startEngine()).replace('unix://', ''), socket)
    await connect()
    expect(process.env['DOCKER_HOST']).toBe(`unix://${socket}`)
  })

  it('the error names a socket that exists but does not answer', async () => {
    const socket = join(dirname(config), 'docker.sock')
    writeFileSync(socket, '')
    await expect(connect()).rejects.toMatchObject({ hint: expect.stringContaining(`unix://${socket} failed too`) })
  })
})
