// Defines etcd as a user would who knows only its image, which is in $IMAGE, and its JSON gateway.
import { defineSystem } from 'ordeal'

export function commandOf(name, members) {
  const urlOf = (member) => `http://${member.address}:2380`
  const own = members.find((member) => member.name === name)
  return [
    'etcd',
    `--name=${name}`,
    '--data-dir=/data/etcd',
    '--listen-client-urls=http://0.0.0.0:2379',
    `--advertise-client-urls=http://${own.address}:2379`,
    '--listen-peer-urls=http://0.0.0.0:2380',
    `--initial-advertise-peer-urls=${urlOf(own)}`,
    `--initial-cluster=${members.map((member) => `${member.name}=${urlOf(member)}`)}`,
  ]
}

async function invoke({ host, port }, { f, key, value }, deadlineMs) {
  const isRead = f === 'read'
  try {
    const response = await fetch(`http://${host}:${port}/v3/kv/${isRead ? 'range' : 'put'}`, {
      method: 'POST',
      body: JSON.stringify({ key: btoa(key), ...(!isRead && { value: btoa(JSON.stringify(value)) }) }),
      signal: AbortSignal.timeout(deadlineMs),
    })
    const { kvs, message } = await response.json()
    if (!response.ok) throw new Error(message)
    return { type: 'ok', value: isRead && kvs ? JSON.parse(atob(kvs[0].value)) : value }
  } catch (error) {
    return { type: isRead ? 'fail' : 'info', value, error: { code: 'GATEWAY', message: error.message } }
  }
}

export default defineSystem({
  name: 'gateway-etcd',
  image: process.env.IMAGE ?? 'etcd',
  port: 2379,
  functions: ['read', 'write'],
  start: ({ nodes }, { name }) => ({ command: commandOf(name, nodes), data: ['/data'] }),
  client: (server) => ({ invoke: (request, deadlineMs) => invoke(server, request, deadlineMs), close: async () => {} }),
})
