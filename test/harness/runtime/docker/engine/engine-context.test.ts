import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { connectEngine } from '../../../../../harness/runtime/docker/engine/engine.ts'
import { contextVariables } from '../../../../../harness/runtime/docker/engine/engine-context.ts'
import { engineSocket } from '../../../../../harness/runtime/docker/runner.ts'
import { skipWithoutEngine } from '../../../../../harness/vitest/test-run.ts'
import { systemNamed } from '../../../../../systems/lookup.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

const ID = createHash('sha256').update('far').digest('hex')

function configWith(Host: string): string {
  const folder = temporaryFolder()
  mkdirSync(join(folder, 'contexts/meta', ID), { recursive: true })
  writeFileSync(join(folder, 'contexts/meta', ID, 'meta.json'), JSON.stringify({ Endpoints: { docker: { Host } } }))
  writeFileSync(join(folder, 'config.json'), '\uFEFF{ "currentContext": "far" }')
  return folder
}

afterEach(() => vi.unstubAllEnvs())

describe('a docker context', () => {
  it('selects the engine and its certificates, unless an environment variable selects another engine', () => {
    const DOCKER_CONFIG = configWith('tcp://127.0.0.1:2376')
    const DOCKER_CERT_PATH = join(DOCKER_CONFIG, 'contexts/tls', ID, 'docker')
    mkdirSync(DOCKER_CERT_PATH, { recursive: true })
    expect(contextVariables({ DOCKER_CONFIG })).toEqual({
      DOCKER_HOST: 'tcp://127.0.0.1:2376',
      DOCKER_CERT_PATH,
      DOCKER_TLS_VERIFY: '1',
    })
    expect(contextVariables({ DOCKER_CONFIG, DOCKER_HOST: 'unix:///a' })).toEqual({})
    expect(contextVariables({ DOCKER_CONFIG, DOCKER_CONTEXT: 'default' })).toEqual({})
    expect(() => contextVariables({ DOCKER_CONFIG, DOCKER_CONTEXT: 'other' })).toThrow("the docker context 'other'")
  })

  it('that is misspelt in DOCKER_CONTEXT makes a container test fail instead of being skipped', async () => {
    const variables = {
      DOCKER_HOST: '',
      DOCKER_CONTEXT: 'typo',
      DOCKER_CONFIG: temporaryFolder(),
      ORDEAL_CONTAINERS: '',
    }
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
    await expect(skipWithoutEngine(systemNamed('etcd'), () => {})).rejects.toMatchObject({ code: 'BAD_CONTEXT' })
  })

  it('with an ssh address connects through the ssh program, and reports that program’s error', async () => {
    const folder = configWith('ssh://me@127.0.0.1:9/run/e.sock')
    writeFileSync(join(folder, 'ssh'), '#!/bin/sh\necho "$@" >&2\nexit 255\n', { mode: 0o755 })
    const variables = {
      DOCKER_HOST: '',
      DOCKER_CONTEXT: 'far',
      DOCKER_CONFIG: folder,
      PATH: `${folder}${delimiter}${process.env['PATH']}`,
    }
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value)
    await expect(connectEngine()).rejects.toThrow(
      'ssh failed: -l me -p 9 -T -- 127.0.0.1 docker --host unix:///run/e.sock system dial-stdio',
    )
  })
})

describe('the socket that the runner mounts', () => {
  it.each([
    ['unix:///run/user/7/docker.sock', false, '/run/user/7/docker.sock'],
    ['unix:///desktop.sock', true, '/var/run/docker.sock'],
    ['tcp://127.0.0.1:2376', false, '/var/run/docker.sock'],
    ['ssh://127.0.0.1/run/e.sock', false, '/run/e.sock'],
  ])('for %s (in a virtual machine: %s) is %s', (host, isVirtual, socket) => {
    expect(engineSocket({ host, traits: { isVirtual } })).toBe(socket)
  })
})
