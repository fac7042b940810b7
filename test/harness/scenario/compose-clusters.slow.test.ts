/** Plans runs of compose files that have controllers, proxies and dashboards. That needs compose, but no engine. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { projectPreview } from '../../../harness/scenario/attach-option.ts'
import { drawSchedule } from '../../../harness/scenario/check-scenario.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { COMPOSE, withCompose } from '../../support/compose-program.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { needs } from '../../support/prerequisites.ts'

async function planned(services, options, files = {}) {
  vi.stubEnv('PATH', withCompose().PATH)
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries({ 'compose.yaml': JSON.stringify({ services }), ...files }))
    writeFileSync(join(folder, name), text)
  return (await loadRunPreparer({ compose: join(folder, 'compose.yaml'), ...options })).prepareOffline(1)
}

const previewOf = async (...project) => projectPreview((await planned(...project)).scenario)

describe('a compose file of a known system', needs(COMPOSE), () => {
  afterEach(() => void vi.unstubAllEnvs())

  it('may have the seven services of the reference', async () => {
    const page = readFileSync(new URL('../../../docs/reference/compose.md', import.meta.url), 'utf8')
    expect(
      await previewOf({}, { system: 'kafka' }, { 'compose.yaml': /```yaml\n(.*?)```/s.exec(page)[1] }),
    ).toMatchObject({
      clients: ['b1', 'b2', 'b3'],
      controllers: ['c1', 'c2', 'c3'],
      bystanders: ['ui'],
    })
  })

  it('has controllers by their image or their mounted file, and not because a broker names them', async () => {
    const services = {
      broker: { image: 'kafka', volumes: ['./b:/b'], environment: { METRICS: 'prometheus:9090' } },
      voter: { image: 'kafka', volumes: ['./c:/c'] },
      zk: { image: 'cp-zookeeper' },
      prometheus: { image: 'prometheus' },
    }
    const files = { b: 'process.roles=controller, broker', c: '# process.roles=broker\nprocess.roles=controller' }
    expect(await previewOf(services, { system: 'kafka' }, files)).toMatchObject({
      controllers: ['voter', 'zk'],
      bystanders: ['prometheus'],
    })
  })

  it.each([
    ['# default_queue_type = classic', 'quorum', 'assumed'],
    ['default_queue_type = classic', 'classic', 'own'],
    ['{"queues": [{"durable": true, "type": "quorum"}, {"durable": true}]}', 'classic', 'own'],
    ['{"queues": [{"durable": true, "type": "quorum"}, {"durable": false}]}', 'quorum', 'own'],
    ['{"vhosts": [{"name": "x", "default_queue_type": "quorum"}], "queues": [{"durable": true}]}', 'classic', 'own'],
    ['{"vhosts": [{"name": "/", "default_queue_type": "quorum"}], "queues": [{"durable": true}]}', 'quorum', 'own'],
  ])('that mounts %j gets a %s queue', async (own, value, origin) => {
    const { scenario } = await planned(
      { mq: { image: 'rabbitmq', volumes: ['./own:/a'] } },
      { system: 'rabbitmq' },
      { own },
    )
    expect(scenario.settings['queue-type']).toBe(value)
    expect(scenario.configuration.safety[0]).toMatchObject({ value, origin: expect.stringContaining(origin) })
  })

  it('follows load_definitions, which also decide the identity of a cell', async () => {
    const files = { own: 'load_definitions = /b/d.json', 'd.json': '{"queues": [{"durable": true}]}' }
    const mq = { image: 'rabbitmq', scale: 3, volumes: ['./own:/a', '.:/b:ro', './data:/var/lib/rabbitmq'] }
    const { scenario } = await planned({ mq }, { system: 'rabbitmq' }, files)
    expect(scenario.settings['queue-type']).toBe('classic')
    const cell = { system: 'rabbitmq', compose: scenario.attached.compose }
    const identityWith = async (type) => (await cellRunner({ ...cell, settings: { 'queue-type': type } })).identity
    const { identity } = await cellRunner(cell)
    expect(identity).toEqual(await identityWith('classic'))
    expect(identity).not.toEqual(await identityWith('quorum'))
  })

  it.each([
    ['kafka', { image: 'bitnami/kafka', environment: { KAFKA_MIN_INSYNC_REPLICAS: 2 } }, 'insync.replicas', 'unknown'],
    ['etcd', { image: 'etcd', command: 'etcd --unsafe-no-fsync --name a' }, 'no-fsync', 'true'],
  ])('shows what %s makes of %j', async (system, server, key, value) => {
    const { scenario } = await planned({ server }, { system })
    expect(scenario.configuration.safety.find(({ name }) => name.endsWith(key)).value).toBe(value)
  })

  it('loses a bystander that cannot be isolated, unless a server needs it', async () => {
    const proxy = { image: 'traefik', volumes: ['./a.sock:/a.sock'] }
    const preview = (more) => previewOf({ proxy, broker: { image: 'kafka', ...more } }, { system: 'kafka' })
    const { nodes, changes } = await preview({})
    expect([nodes, changes[0]]).toEqual([['broker'], expect.stringContaining('proxy is left out')])
    await expect(preview({ depends_on: ['proxy'] })).rejects.toThrow('mounts the socket')
  })

  it.each([
    ['/data', true],
    ['/data:ro', false],
    ['/var/lib/kafka', false],
  ])('counts a bind mount at %s as a volume: %s', async (target, counts) => {
    const environment = { KAFKA_LOG_DIRS: '/data/logs', KAFKA_MIN_INSYNC_REPLICAS: 2 }
    const broker = { image: 'kafka', scale: 3, environment, volumes: [`./a:${target}`] }
    const { scenario } = await planned({ broker }, { system: 'kafka' })
    expect(scenario.nemeses.some((each) => each.target === 'all')).toBe(counts)
    expect(scenario.configuration.safety[1]).toMatchObject({ name: 'topic.min.insync.replicas', value: '2' })
  })

  it('cannot keep replicas on its controllers', async () => {
    const services = { broker: { image: 'kafka' }, zk: { image: 'zookeeper', scale: 3 } }
    await expect(planned(services, { system: 'kafka', set: ['topic.replication.factor=3'] })).rejects.toMatchObject({
      code: 'NOT_TOGETHER',
    })
  })

  it('has its servers recognised by their Dockerfile, or else asks for --others', async () => {
    const services = { mq1: { build: '.', image: 'own' }, mq2: { image: 'own' }, shop: { image: 'shop' } }
    const built = (Dockerfile, options) => previewOf(services, { system: 'rabbitmq', ...options }, { Dockerfile })
    const expected = { clients: ['mq1', 'mq2'], bystanders: ['shop'] }
    expect(await built('FROM debian AS plugins\nFROM --platform=linux/amd64 rabbitmq:4')).toMatchObject(expected)
    await expect(built('FROM debian')).rejects.toMatchObject({ hint: expect.stringContaining('--others') })
    expect(await built('FROM debian', { others: 'shop' })).toMatchObject(expected)
  })

  it.each([
    [{ old: { image: 'mq-old' }, new: { image: 'mq-new' } }],
    [{ a: { image: 'mq', volumes: ['/data'] }, b: { image: 'mq' }, new: { image: 'mq-new', volumes: ['/data'] } }],
  ])('has clients on the unrecognised servers %j, but not on a dashboard', async (servers) => {
    const { clients, bystanders } = await previewOf({ ...servers, ui: { image: 'grafana' } }, { system: 'rabbitmq' })
    expect([clients.toSorted(), bystanders]).toEqual([Object.keys(servers).sort(), ['ui']])
  })

  it.each([1, 3])('gets the same default faults with proxies as without them, for %i servers', async (scale) => {
    const faultsWith = async (others) => {
      const run = await planned(
        { mq: { image: 'rabbitmq', volumes: ['/data'], scale }, ...others },
        { system: 'rabbitmq' },
      )
      return [run.scenario.nemeses, drawSchedule(run, run.families)]
    }
    expect(await faultsWith({ proxy: { image: 'haproxy', scale: 4 } })).toEqual(await faultsWith({}))
  })
})
