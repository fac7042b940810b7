/** The example store kvdb of uhaha 0.13.2, which speaks the protocol of Redis. See docs/findings/uhaha.md. */
import { connect } from 'node:net'
import { createInterface } from 'node:readline'
import { defineSystem } from 'ordeal'
import { setting } from './store.ts'

const PORT = 11001
/** A node exits if it joins before the first node leads. Starting it again would use up its first restart, which the loss needs. */
const AFTER_LEADER = `
  leads() (exec 3<>/dev/tcp/$0/${PORT} && echo BARRIER >&3 && read -r reply <&3 && [[ $reply == +OK* ]])
  until [ -d /data/kvdb ] || leads 2>/dev/null; do sleep 0.5; done
  exec "$@"`

/** Sends one command on a new connection, and returns the text of the reply, or null for a missing key. */
async function send(options, command) {
  const socket = connect(options)
  try {
    socket.write(`${command}\r\n`)
    for await (const line of createInterface({ input: socket, crlfDelay: Infinity })) {
      if (line.startsWith('-')) throw new Error(line.slice(1))
      if (line === '$-1') return null
      if (!line.startsWith('$')) return line
    }
    throw new Error('the node closed the connection')
  } finally {
    socket.destroy()
  }
}

const client = (server, _folder, { reads }) => ({
  async invoke({ f, key, value }, deadlineMs) {
    const options = { ...server, signal: AbortSignal.timeout(Math.ceil(deadlineMs)) }
    try {
      if (f === 'write') return await send(options, `SET ${key} ${value}`).then(() => ({ type: 'ok', value }))
      if (reads === 'barrier') await send(options, 'BARRIER')
      return { type: 'ok', value: JSON.parse(await send(options, `GET ${key}`)) }
    } catch ({ code = 'ERROR', message }) {
      // MOVED is no refusal, because a leader that steps down also gives it for a write that is in its log.
      return { type: f === 'read' || code === 'ECONNREFUSED' ? 'fail' : 'info', value, error: { code, message } }
    }
  },
  async close() {},
})

export default defineSystem({
  name: 'uhaha',
  image: 'localhost/raft-store-uhaha:1',
  port: PORT,
  options: {
    backend: setting('the storage of the log', 'leveldb', 'bolt'),
    reads: setting('barrier: the client commits an entry before each read', 'plain', 'barrier'),
  },
  start({ nodes: [first], settings }, { name, address }) {
    // Without --localtime, a node asks the internet for the time.
    const kvdb = `kvdb --localtime --backend ${settings.backend} -d /data -n ${name} -a ${address}:${PORT}`.split(' ')
    const joining = ['bash', '-c', AFTER_LEADER, first.address, ...kvdb, '--join', `${first.address}:${PORT}`]
    return { command: name === first.name ? kvdb : joining, data: ['/data'] }
  },
  client,
  functions: ['read', 'write'],
})
