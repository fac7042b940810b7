import { expect, it, onTestFinished, vi } from 'vitest'
import { readdressed } from '../../../harness/runtime/docker/compose/addresses.ts'
import { ACCESS } from '../../../systems/kafka/access.ts'
import { prepareForProducers } from '../../../systems/kafka/producers.ts'

vi.mock('../../../systems/kafka/status.ts', () => ({ withConnection: async () => {} }))

const ADDRESS = '198.18.0.2'

async function prepareWithTls(listener) {
  const stopping = new AbortController()
  onTestFinished(() => stopping.abort())
  const visit = { node: { address: ADDRESS }, cluster: { stopped: stopping.signal } }
  const advertised = new Map([[new URL(listener).host, 1]])
  await ACCESS.choose(visit, [{ id: 1, port: 9094, tls: {}, advertised }], async () => {})
  return prepareForProducers(ADDRESS)
}

it('refuses a TLS listener that still advertises localhost, and says where that setting belongs', async () => {
  await expect(prepareWithTls('SSL://localhost:19094')).rejects.toMatchObject({
    hint: expect.stringContaining('a variable or a flag of the compose file'),
  })
})

it('accepts a TLS listener that a variable of the compose file advertises on localhost', async () => {
  const environment = { KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:19094' }
  const broker = { environment, ports: [{ published: '19094', target: 9094 }] }
  const { service } = readdressed({ services: { broker } }, 'broker', () => ADDRESS)
  const listener = await prepareWithTls(service.environment.KAFKA_ADVERTISED_LISTENERS)
  expect(listener).toEqual({ port: 9094, needsTranslation: false })
})
