// Makes a former leader of a quorum queue deliver an uncommitted message in place of a confirmed one (docs/findings/rabbitmq-replaced-message.md).
//   node replace-rabbitmq-message.mjs IMAGE [control]
// It needs Docker on Linux, with root, and the package amqplib.
import { execFileSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import amqp from 'amqplib'

const [image, form] = process.argv.slice(2)
if (image === undefined) throw new Error('Name an image of RabbitMQ, such as rabbitmq:4.3.6.')

const NETWORK = `replaced-message-${process.pid}`
const NODES = [1, 2, 3]
// A binary search decides which of two entries is read, so the queues get logs of different lengths.
const QUEUES = ['q0', 'q1', 'q2', 'q3', 'q4', 'q5', 'q6', 'q7']
const CONFIGURATION = [
  'cluster_formation.peer_discovery_backend = classic_config',
  ...NODES.map((n) => `cluster_formation.classic_config.nodes.${n} = rabbit@n${n}`),
  'loopback_users = none',
].join('\n')
// Debian's build keeps its real scripts in this folder.
const PATH = 'PATH=/usr/lib/rabbitmq/bin:$PATH'
const START = [
  'mkdir -p /var/lib/rabbitmq && cd /var/lib/rabbitmq',
  'echo "$CONFIGURATION" > /tmp/rabbitmq.conf',
  'echo secret > .erlang.cookie && chmod 400 .erlang.cookie',
  `${PATH} HOME=$PWD RUNNING_UNDER_SYSTEMD=true RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.conf exec rabbitmq-server`,
].join(' && ')

const docker = (...words) => execFileSync('docker', words, { stdio: ['ignore', 'ignore', 'inherit'] })
const container = (n) => `${NETWORK}-n${n}`
const address = (n) => `198.18.77.1${n}`

async function channelTo(n) {
  for (let tries = 0; tries < 300; tries++) {
    const connection = await amqp.connect(`amqp://${address(n)}`, { timeout: 2000 }).catch(() => sleep(200))
    if (connection !== undefined) return connection.on('error', () => {}).createConfirmChannel()
  }
  throw new Error(`n${n} accepted no connection.`)
}

function publish(channel, queue, word, count) {
  for (let i = 0; i < count; i++) channel.sendToQueue(queue, Buffer.from(`${word}-${i}`), { persistent: true })
}

/** A consumer reads from the replica on its own node. Unless it acknowledges the messages, they return when its channel closes. */
async function printQueue(n, queue, options) {
  const channel = await channelTo(n)
  const messages = []
  await channel.consume(queue, (message) => messages.push(String(message.content)), options)
  await sleep(500)
  await channel.close()
  const later = messages.filter((message) => !message.startsWith('first'))
  console.log(
    `After its first messages, ${queue} on n${n} delivers ${later.slice(0, 2).join(', ')} and ${later.length - 2} more.`,
  )
}

async function provoke() {
  console.log('n1 leads, and confirms the first messages.')
  await channelTo(2)
  await channelTo(3)
  const old = await channelTo(1)
  for (const [i, queue] of QUEUES.entries()) {
    await old.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } })
    publish(old, queue, 'first', 3 + i)
  }
  await old.waitForConfirms()
  // A queue that is younger than this may be lost for another reason (docs/findings/rabbitmq-young-queue.md).
  await sleep(4000)

  console.log('n1 loses its followers, takes messages that it cannot commit, and is paused.')
  docker('kill', container(2), container(3))
  for (const queue of QUEUES) publish(old, queue, 'unconfirmed', 20)
  await sleep(1000)
  // Otherwise its channel would send those messages again to the next leader.
  old.on('error', () => {}).connection.stream.destroy()
  await sleep(300)
  docker('pause', container(1))

  console.log('n2 and n3 return, and confirm other messages.')
  docker('start', container(2), container(3))
  await channelTo(3)
  const current = await channelTo(2)
  for (const queue of QUEUES) publish(current, queue, 'confirmed', 30)
  await current.waitForConfirms()
  if (form !== 'control')
    docker('exec', container(2), 'sh', '-c', `${PATH} HOME=/var/lib/rabbitmq rabbitmq-queues force_checkpoint`)
  await sleep(2000)

  console.log('n1 catches up, and is then restarted.')
  docker('unpause', container(1))
  await sleep(10_000)
  docker('restart', container(1))
  await channelTo(1)
  await sleep(4000)
  for (const queue of QUEUES) {
    await printQueue(2, queue, { noAck: false })
    await printQueue(1, queue, { noAck: true })
    const { messageCount } = await current.checkQueue(queue)
    console.log(`The consumer on n1 has acknowledged those, and ${queue} has ${messageCount} messages left.`)
  }
}

docker('network', 'create', '--internal', '--subnet', '198.18.77.0/24', NETWORK)
process.on('SIGINT', () => process.exit(130))
process.on('exit', () => {
  docker('rm', '--force', '--volumes', ...NODES.map(container))
  docker('network', 'rm', NETWORK)
})
for (const n of NODES) {
  const place = ['--name', container(n), '--hostname', `n${n}`, '--network', NETWORK, '--ip', address(n)]
  const hosts = NODES.flatMap((peer) => ['--add-host', `n${peer}:${address(peer)}`])
  const start = ['--env', `CONFIGURATION=${CONFIGURATION}`, '--entrypoint', 'sh', image, '-c', START]
  docker('run', '--detach', ...place, ...hosts, ...start)
}
await provoke()
process.exit()
