/**
 * Prepares a copy of docs/examples/shop that needs no container registry. Its compose files get ordeal's own images in
 * place of the vendors', with the commands that those need, and nothing else changes. To make a copy by hand:
 *
 *     node test/support/shop.ts FOLDER
 */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse, stringify } from 'yaml'
import { connectEngine } from '../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../harness/runtime/docker/images/build-image.ts'
import { imageTag } from '../../harness/runtime/docker/images/image-tag.ts'
import { NODE_IMAGE } from '../../harness/runtime/docker/images/runner-image.ts'
import { kafka } from '../../systems/kafka/system.ts'
import { image as postgresImage } from '../../systems/postgres/images.ts'
import { FIND_SERVER } from '../../systems/rabbitmq/container.ts'
import { image as rabbitmqImage } from '../../systems/rabbitmq/images.ts'

const SHOP = join(import.meta.dirname, '../../docs/examples/shop')

/** The recipes that stand in for the vendors' images, by the vendor's name. */
const RECIPES = {
  node: NODE_IMAGE,
  postgres: postgresImage('18.7'),
  rabbitmq: rabbitmqImage('4.0.5'),
  'apache/kafka': kafka.image('4.3.1'),
}

const POSTGRES = `[ -d /var/tmp/data ] || { cp -a /seed /var/tmp/data; echo 'host all all all trust' > /var/tmp/data/pg_hba.conf; }
rm -f /var/tmp/data/postmaster.pid
exec postgres -D /var/tmp/data -c listen_addresses='*' -c unix_socket_directories=`

/** Each function does what the entry point of the vendor's image would do. */
const STARTS = {
  node: () => ({}),
  postgres: ({ healthcheck }) => ({
    command: ['sh', '-c', POSTGRES],
    // This build has no pg_isready.
    healthcheck: { ...healthcheck, test: ['CMD', 'bash', '-c', '</dev/tcp/127.0.0.1/5432'] },
  }),
  rabbitmq: ({ environment }) => ({
    command: ['sh', '-c', `${FIND_SERVER.replace('$', '$$$$')} exec rabbitmq-server`],
    environment: {
      ...environment,
      HOME: '/var/lib/rabbitmq',
      LANG: 'C.UTF-8',
      RUNNING_UNDER_SYSTEMD: 'true',
      RABBITMQ_LOGS: '-',
      RABBITMQ_ENABLED_PLUGINS_FILE: '/tmp/no-plugins',
    },
  }),
  'apache/kafka': ({ environment: { KAFKA_HEAP_OPTS, ...settings } }) => ({
    command: [
      'sh',
      '/opt/kafka/start.sh',
      'AAAAAAAAAAAAAAAAAAAAAQ',
      settings.KAFKA_NODE_ID,
      settings.KAFKA_LOG_DIRS,
    ].map(String),
    environment: {
      JVM: `${KAFKA_HEAP_OPTS} -XX:+UseSerialGC -XX:TieredStopAtLevel=1`,
      PROPERTIES: Object.entries(settings)
        .map(([name, value]) => `${name.slice('KAFKA_'.length).toLowerCase().replaceAll('_', '.')}=${value}\n`)
        .join(''),
    },
  }),
}

const projectIn = (path) => parse(readFileSync(path, 'utf8'), { merge: true })
const vendorOf = (service) => service.image?.split(':')[0]

/** Rewrites the compose files in the folder. */
function useOwnImages(folder) {
  for (const name of readdirSync(folder).filter((each) => /^compose.*\.yaml$/.test(each))) {
    const project = projectIn(join(folder, name))
    for (const service of Object.values(project.services)) {
      const vendor = vendorOf(service)
      if (vendor in STARTS) Object.assign(service, STARTS[vendor](service), { image: imageTag(RECIPES[vendor]) })
    }
    const kept = Object.entries(project).filter(([key]) => !key.startsWith('x-'))
    writeFileSync(join(folder, name), stringify(Object.fromEntries(kept), { aliasDuplicateObjects: false }))
  }
}

/** Builds the images that one of the shop's compose files needs, unless the engine has them. */
export async function buildShopImages(file) {
  const { docker } = await connectEngine()
  for (const service of Object.values(projectIn(join(SHOP, file)).services))
    if (vendorOf(service) in RECIPES) await buildImage(docker, RECIPES[vendorOf(service)])
}

/** Copies the shop with its packages, which are installed once for each version of its package.json. */
export function prepareShop(folder) {
  const manifest = readFileSync(join(SHOP, 'package.json'))
  const cache = join(tmpdir(), `ordeal-shop-${createHash('sha256').update(manifest).digest('hex').slice(0, 12)}`)
  // npm writes this file last.
  if (!existsSync(join(cache, 'node_modules/.package-lock.json'))) {
    mkdirSync(cache, { recursive: true })
    writeFileSync(join(cache, 'package.json'), manifest)
    const flags = ['--omit=optional', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline']
    execFileSync('npm', ['install', ...flags], { cwd: cache, stdio: ['ignore', 'ignore', 'inherit'] })
  }
  cpSync(SHOP, folder, { recursive: true })
  cpSync(join(cache, 'node_modules'), join(folder, 'node_modules'), { recursive: true, verbatimSymlinks: true })
  useOwnImages(folder)
}

if (import.meta.main) prepareShop(process.argv[2])
