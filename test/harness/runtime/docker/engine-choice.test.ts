import { createHash } from 'node:crypto'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { FakeEngine } from '../../../support/fake-engine.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

let config = ''
/** dockerode uses this file as the local socket if it exists, so no test reaches the machine's real engine. */
const localSocket = () => join(config, 'run/docker.sock')
const connect = async () => (await import('../../../../harness/runtime/docker/engine/engine.ts')).connectEngine()

beforeEach(() => {
  vi.resetModules()
  const home = temporaryFolder()
  vi.spyOn(os, 'homedir').mockReturnValue(home)
  config = join(home, '.docker')
  mkdirSync(join(config, 'run'), { recursive: true })
  stopLocal()
  writeFileSync(join(config, 'config.json'), '{ "currentContext": "far" }')
  vi.stubEnv('DOCKER_CONFIG', config)
  for (const name of ['DOCKER_HOST', 'DOCKER_CONTEXT']) vi.stubEnv(name, '')
})
afterEach(() => {
  vi.unstubAllEnvs()
  vi.restoreAllMocks()
})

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
    await expect(connect()).resolves.toMatchObject({ facts: { engine: 'Docker 1' } })
  })
})
