import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { isolateProject, requireIsolable } from '../../../../../harness/runtime/docker/compose/isolate-project.ts'
import { copiesOf } from '../../../../../harness/runtime/docker/compose/mounts.ts'
import { membersOf } from '../../../../../harness/runtime/docker/compose/project-config.ts'
import { temporaryFolder } from '../../../../support/ordeal-command.ts'

const LABELS = { 'ordeal.run': 'r' }
const PLACE = {
  name: 'ordeal-x',
  subnet: '198.19.7.0/24',
  labels: LABELS,
}
const APP = { type: 'bind', source: '/src', target: '/app' }

function isolated(services, rest = {}) {
  const copies = copiesOf({ services }).map((copy) => ({ ...copy, folder: `/volumes/${copy.volume}` }))
  return isolateProject({ name: 'shop', services, ...rest }, { ...PLACE, copies })
}

const bind = (source, more = {}) => ({ type: 'bind', source, target: '/t', ...more })

describe('an isolated project', () => {
  it('shares no name, port, network or volume with the user’s, and keeps the names that services call', () => {
    const { config, warnings } = isolated(
      {
        db: {
          container_name: 'pg',
          ports: [{ target: 5432, published: '5432' }],
          networks: { back: { aliases: ['sql'] } },
        },
        web: { links: ['db:store'], network_mode: 'bridge', labels: { own: 'kept' } },
      },
      {
        networks: { back: { name: 'company', external: true } },
        volumes: { data: { name: 'precious', external: true } },
      },
    )
    expect(config).toMatchObject({ name: 'ordeal-x', services: { web: { labels: { own: 'kept', ...LABELS } } } })
    expect(config['networks']).toEqual({ default: { name: 'ordeal-x', external: true } })
    expect(config.volumes).toEqual({ data: { labels: LABELS } })
    expect(config.services['db']).toMatchObject({
      container_name: 'ordeal-x-db',
      networks: { default: { aliases: ['db', 'pg', 'sql', 'store'], ipv4_address: '198.19.7.11' } },
    })
    expect(JSON.stringify(config)).not.toMatch(/published|network_mode|links|back/)
    expect(warnings).toEqual(['an empty volume stands in for the volume data'])
  })

  it('adds kernel settings to those of its nodes, and gives none to a job', () => {
    const services = { db: { sysctls: { own: '1' } }, init: { network_mode: 'none', 'x-ordeal': { once: true } } }
    const { config } = isolateProject({ name: 'shop', services }, { ...PLACE, copies: [], sysctls: { cap: '2' } })
    expect([config.services['db'].sysctls, config.services['init'].sysctls]).toEqual([
      { own: '1', cap: '2' },
      undefined,
    ])
  })

  it('has a service with a fixed address for each replica', () => {
    const { services } = isolated({ kv: { deploy: { replicas: 2 } }, backup: { volumes_from: ['kv:ro'] } }).config
    expect(Object.keys(services)).toEqual(['kv-1', 'kv-2', 'backup'])
    expect(services['kv-2']?.deploy).toEqual({})
    expect(services['kv-2']?.networks).toEqual({
      default: { aliases: ['kv', 'shop-kv-2'], ipv4_address: '198.19.7.12' },
    })
    expect(services['backup']?.volumes_from).toEqual(['kv-1:ro'])
  })

  it('builds each image once under a tag of its own, also for a service that only names that image', () => {
    const build = { context: '/app', tags: ['shop:stable'] }
    const { config, builds } = isolated({
      a: { image: 'shop' },
      b: { build, image: 'shop' },
      c: { build },
      d: { build: { context: '/other' } },
      e: { image: 'postgres' },
    })
    const images = Object.values(config.services).map(({ image }) => image)
    expect(images).toEqual(['ordeal-x:b', 'ordeal-x:b', 'ordeal-x:b', 'ordeal-x:d', 'postgres'])
    expect(builds).toEqual(['b', 'd'])
    expect(config.services['b'].build.labels).toEqual({ 'ordeal.project': 'ordeal-x' })
    expect(JSON.stringify(config)).not.toContain('stable')
  })

  it('cannot write to this machine’s files, even through a link, and says so', () => {
    const at = realpathSync(temporaryFolder())
    mkdirSync(`${at}/src`)
    writeFileSync(`${at}/cookie`, '')
    symlinkSync(`${at}/cookie`, `${at}/src/link`)
    const volumes = [bind(`${at}/src`), bind(`${at}/src/link`), bind('/dev'), bind('/etc', { read_only: true })]
    const { config, warnings } = isolated({ a: { volumes } })
    expect(config.services['a']?.volumes).toEqual([
      { type: 'volume', source: 'ordeal-copy-1', target: '/t', volume: { nocopy: true } },
      bind('/volumes/ordeal-copy-2/file', { bind: { create_host_path: true } }),
      bind('/dev', { read_only: true }),
      bind('/etc', { read_only: true }),
    ])
    expect(warnings).toEqual([
      `a gets a private copy of ${at}/src`,
      `a gets a private copy of ${at}/cookie`,
      'a gets a read-only mount of /dev',
    ])
  })

  it('lets services share a folder, also if one only reads it or mounts a part of it', () => {
    const { config, warnings } = isolated({
      a: { volumes: [bind('/missing')] },
      b: { volumes: [bind('/missing', { read_only: true }), bind('/missing/keys'), bind('/missing-too')] },
    })
    expect(Object.values(config.services).flatMap(({ volumes }) => volumes)).toMatchObject([
      { source: 'ordeal-copy-1' },
      { source: 'ordeal-copy-1', read_only: true },
      { source: '/volumes/ordeal-copy-1/keys' },
      { source: 'ordeal-copy-2' },
    ])
    expect(warnings[0]).toBe('a, b share an empty folder, because /missing does not exist')
  })

  it.each([
    ['--advertise IN://a:9093,OUT://localhost:19092', '--advertise IN://a:9093,OUT://198.19.7.11:9092'],
    ['--advertise=host.docker.internal:19092', '--advertise=198.19.7.11:9092'],
    ['--advertise=198.18.0.1:8000', '--advertise=198.19.7.12:80'],
    ['--cluster-announce-ip 127.0.0.1', '--cluster-announce-ip 198.19.7.11'],
    [
      '--advertise=198.18.0.5:8000 --join 198.18.0.5,198.18.0.55',
      '--advertise=198.19.7.11:8000 --join 198.19.7.11,198.18.0.55',
    ],
    ['--advertise=localhost:1 --listen=localhost:1', undefined],
    ['--initial-advertise-peer-urls=http://localhost:2380 --db localhost:19092', undefined],
  ])('corrects the addresses in %s that would lead elsewhere', (typed, wanted = typed) => {
    const networks = { n: { ipv4_address: '198.18.0.5' } }
    const ports = [{ published: '19092', target: 9092 }]
    const { services } = isolated({
      a: { command: typed.split(' '), environment: { FLAGS: typed }, ports, networks },
      proxy: { ports: [{ published: '8000', target: 80 }] },
    }).config
    expect(services['a']).toMatchObject({ command: wanted.split(' '), environment: { FLAGS: wanted } })
  })

  it('is refused with the line of a mounted file that has such an address', () => {
    const file = `${realpathSync(temporaryFolder())}/server.properties`
    writeFileSync(file, '# 198.18.0.5\nadvertised.listeners=A://localhost:9092\npeer=198.18.0.5')
    const a = { volumes: [bind(file)] }
    expect(() => requireIsolable({ services: { a } }, ['a'])).toThrow(`a advertises localhost:9092 in ${file}:2`)
    expect(() => isolated({ a, b: { networks: { n: { ipv4_address: '198.18.0.5' } } } })).toThrow(
      `project: a has the fixed address 198.18.0.5 in ${file}:3 (write b there)`,
    )
  })

  it('keeps the meaning of an alias that two networks give to different services', () => {
    const on = (network, ...aliases) => ({ networks: { [network]: { aliases } } })
    const { services } = isolated({ a: on('x', 'db'), b: on('y', 'db'), c: on('x'), d: on('y') }).config
    const meanings = ['c', 'd'].map((name) => services[name].extra_hosts.filter((host) => host.startsWith('db:')))
    expect(meanings).toEqual([['db:198.19.7.11'], ['db:198.19.7.12']])
  })

  it('writes the names of the other nodes into /etc/hosts, unless replicas share them or the file defines them', () => {
    const a = { extra_hosts: ['shop-kv-2=198.18.0.1'] }
    const { services } = isolated({ a, b: { hostname: 'host', container_name: 'box' }, kv: { scale: 2 } }).config
    expect(services['a'].extra_hosts).toEqual([
      ...a.extra_hosts,
      ...['host', 'b', 'box'].map((name) => `${name}:198.19.7.12`),
      'kv-1:198.19.7.13',
      'shop-kv-1:198.19.7.13',
      'kv-2:198.19.7.14',
    ])
  })

  it('lets a job use the network of a service', () => {
    const { job } = isolated({ kv: { scale: 2 }, job: { network_mode: 'service:kv', 'x-ordeal': { once: true } } })
      .config.services
    expect([job.network_mode, job.networks]).toEqual(['service:kv-1', undefined])
  })

  it.each([
    [{}, 'no'],
    [{ restart: 'always' }, 'unless-stopped'],
    [{ restart: 'on-failure:3' }, 'on-failure:3'],
    [{ deploy: { restart_policy: { condition: 'any' } } }, 'unless-stopped'],
    [{ restart: 'always', 'x-ordeal': { once: true } }, 'no'],
  ])('turns the restart policy of %j into %s', (service, restart) => {
    expect(isolated({ a: service }).config.services['a']?.restart).toBe(restart)
  })

  it.each([
    [{ healthcheck: { test: ['CMD', 'ok'], start_period: '9s' }, expose: ['1'] }, ['CMD', 'ok'], undefined],
    [{ ports: [{ target: 53, protocol: 'udp' }], expose: ['54/udp', '8080-8090'] }, undefined, 'perhaps 8080'],
    [{ healthcheck: { test: ['NONE'] }, ports: [{ target: 80 }] }, undefined, 'perhaps 80'],
    [{ healthcheck: { test: ['CMD', 'ok'] }, 'x-ordeal': { ready: 9 } }, undefined, '9'],
    [{ expose: ['1'], 'x-ordeal': { ready: 'test -e /up' } }, ['CMD-SHELL', 'test -e /up'], undefined],
  ])('tests the readiness of %j by the command %j or the port %s', (service, test, port) => {
    const { healthcheck, labels } = isolated({ a: service }).config.services['a'] ?? {}
    const guess = labels?.['ordeal.first-port']
    expect([healthcheck?.test, labels?.['ordeal.ready-port'] ?? (guess && `perhaps ${guess}`)]).toEqual([test, port])
  })

  it.each([
    [{ network_mode: 'host' }, 'a has network_mode: host'],
    [{ network_mode: 'service:b' }, 'a has network_mode: service:b'],
    [{ volumes: [{ type: 'bind', source: '/run/engine.sock' }] }, 'a mounts the socket /run/engine.sock'],
    ...['/', '/run', '/var/run/', '/run/user/1000', '/etc/../run'].map((source) => [
      { volumes: [{ type: 'bind', source, target: '/t' }] },
      `a mounts ${source}, where this machine keeps its sockets`,
    ]),
    [{ volumes_from: ['container:db'] }, 'a uses the container:db'],
    [{ external_links: ['db'] }, 'a has external_links'],
    [{ 'x-ordeal': { redy: 1 } }, 'the service a has an invalid x-ordeal.redy'],
  ])('is refused for %j', (service, message) => {
    expect(() => isolated({ a: service })).toThrow(message)
  })

  it('may mount what only resembles a refused mount', () => {
    const others = ['/app/data', '/app/data/missing', '/apple/missing'].map((target) => ({ type: 'volume', target }))
    const volumes = [APP, { type: 'bind', source: '/runner', target: '/run' }, ...others]
    expect(isolated({ a: { volumes } }).config.services['a']?.volumes).toHaveLength(5)
  })
})

describe('the members of a project', () => {
  it('are one-shot if another waits for their end, or if they say so', () => {
    const depends_on = {
      migrate: { condition: 'service_completed_successfully' },
      db: { condition: 'service_healthy' },
    }
    const members = membersOf({
      services: { app: { depends_on }, db: {}, migrate: {}, seed: { 'x-ordeal': { once: true } } },
    })
    expect(members.filter(({ isOneShot }) => isOneShot).map(({ name }) => name)).toEqual(['migrate', 'seed'])
  })

  it.each([
    ['kafka-init', {}, true],
    ['worker', {}, false],
    ['setup', { command: ['sh', '-c', 'prepare && sleep infinity'] }, false],
    ['setup', { restart: 'always' }, false],
    ['create-topics', {}, true],
    ['create-invoice', {}, false],
    ['setup', { expose: ['80'] }, false],
    ['setup', { 'x-ordeal': { once: false } }, false],
  ])('are one-shot only if their name and settings suggest it: %s %j', (name, service, isOneShot) => {
    expect(membersOf({ services: { [name]: { depends_on: { db: {} }, ...service } } })).toMatchObject([{ isOneShot }])
  })

  it('must have different names', () => {
    expect(() => membersOf({ services: { kv: { scale: 2 }, 'kv-1': {} } })).toThrow(
      'kv-1 is the name of a service, and',
    )
  })
})
