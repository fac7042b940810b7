/**
 * Sets up a small correct cluster of each kind in the table of clusters. Each function gets an empty folder and a stack for its clean-up,
 * and returns the arguments and the environment of a run.
 */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { nextRun } from '../../containers/runtime/listener-system.ts'
import { createNetwork } from '../../containers/runtime/users-containers.ts'
import { commandOf } from '../../stores/gateway-etcd.ts'
import { withCompose } from '../compose-program.ts'

const NAMES = ['n1', 'n2', 'n3']
const here = (file) => join(import.meta.dirname, file)

async function etcdImage() {
  return buildImage((await connectEngine()).docker, etcd.image(etcd.versions[0]))
}

async function composeFile(folder) {
  const [image, file] = [await etcdImage(), join(folder, 'compose.json')]
  const members = NAMES.map((name) => ({ name, address: name }))
  const services = NAMES.map((name) => [name, { image, command: commandOf(name, members), volumes: ['/data'] }])
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(services) }))
  return { args: ['--system', 'etcd', '--compose', file], env: withCompose() }
}

async function running(_, cleanUp) {
  const [{ docker }, Image, prefix] = [await connectEngine(), await etcdImage(), `users-${nextRun()}`]
  const network = await createNetwork(docker, prefix)
  cleanUp.defer(() => network.remove())
  const members = NAMES.map((name) => ({ name: `${prefix}-${name}`, address: `${prefix}-${name}` }))
  for (const { name } of members) {
    const HostConfig = { NetworkMode: prefix }
    const container = await docker.createContainer({ name, Image, Cmd: commandOf(name, members), HostConfig })
    cleanUp.defer(() => container.remove({ force: true, v: true }))
    await container.start()
  }
  return { args: ['--system', 'etcd', '--attach', members.map(({ name }) => name).join()] }
}

async function freePorts(count) {
  const listeners = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(listeners.map((listener) => once(listener, 'listening')))
  const ports = listeners.map((listener) => listener.address().port)
  await Promise.all(listeners.map((listener) => listener[Symbol.asyncDispose]()))
  return ports
}

async function servers(folder, cleanUp) {
  const node = `'${process.execPath}'`
  const start = `${node} '${here('shared-store.mjs')}' $ORDEAL_TARGET '${folder}' & echo $! > '${folder}'/pid-$ORDEAL_TARGET`
  const kill = `kill -9 $(cat '${folder}'/pid-$ORDEAL_TARGET)`
  const shell = (command, address) =>
    execFileSync('sh', ['-c', command], { env: { ...process.env, ORDEAL_TARGET: address }, stdio: 'ignore' })
  const addresses = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  for (const address of addresses) {
    shell(start, address)
    cleanUp.defer(() => shell(`${kill} || true`, address))
  }
  const client = `${node} '${here('../../harness/runtime/servers/client.mjs')}'`
  return {
    args: ['--servers', addresses.join(), '--client', client, '--kill', kill, '--start', start, '--concurrency', '2'],
  }
}

export const SET_UPS = {
  simulated: () => ({ args: ['--system', 'raft-kv'] }),
  shipped: () => ({ args: ['--system', 'etcd'] }),
  defined: async () => ({
    args: ['--system', here('../../stores/gateway-etcd.ts')],
    env: { IMAGE: await etcdImage() },
  }),
  'compose file': composeFile,
  running,
  local: (folder) => ({
    args: ['--system', here('../../stores/local-store.ts'), '--nodes', '2', '--concurrency', '2'],
    env: { STORE: folder },
  }),
  servers,
}
