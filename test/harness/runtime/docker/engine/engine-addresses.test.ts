import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { endpointOf } from '../../../../../harness/runtime/docker/engine/engine-addresses.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

function folderWith(...names: readonly string[]): string {
  const folder = temporaryFolder()
  for (const name of names) writeFileSync(join(folder, name), name)
  return folder
}

describe('the TLS variables', () => {
  it.each(['1', 'yes', '0'])('turn TLS on with DOCKER_TLS_VERIFY=%s, with the certificates of ~/.docker', (value) => {
    const DOCKER_CONFIG = folderWith('ca.pem', 'cert.pem', 'key.pem')
    const options = { rejectUnauthorized: true, ca: Buffer.from('ca.pem'), key: Buffer.from('key.pem') }
    expect(endpointOf('tcp://127.0.0.1', { DOCKER_TLS_VERIFY: value, DOCKER_CONFIG })).toMatchObject({
      protocol: 'https',
      port: 2376,
      agent: { options },
    })
  })

  it('need the certificate of the authority, but none of the client', () => {
    const at = (DOCKER_CERT_PATH: string) =>
      endpointOf('tcp://127.0.0.1:9', { DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH })
    expect(at(folderWith('ca.pem'))).toMatchObject({ protocol: 'https', port: 9 })
    expect(() => at(folderWith('cert.pem', 'key.pem'))).toThrow('ca.pem')
  })

  it('skip the check of the engine’s certificate only with DOCKER_TLS alone', () => {
    const variables = { DOCKER_TLS: '1', DOCKER_CERT_PATH: folderWith('ca.pem') }
    const checks = (rejectUnauthorized: boolean) => ({ agent: { options: { rejectUnauthorized } } })
    expect(endpointOf('tcp://127.0.0.1', variables)).toMatchObject(checks(false))
    expect(endpointOf('tcp://127.0.0.1', { ...variables, DOCKER_TLS_VERIFY: '1' })).toMatchObject(checks(true))
  })

  it('leave TLS off for a socket, and if only DOCKER_CERT_PATH is set', () => {
    expect(endpointOf('unix:///a.sock', { DOCKER_TLS_VERIFY: '1' })).toEqual({
      protocol: 'http',
      socketPath: '/a.sock',
    })
    expect(endpointOf('127.0.0.1', { DOCKER_CERT_PATH: '/none' })).toEqual({
      protocol: 'http',
      host: '127.0.0.1',
      port: 2375,
    })
  })
})
