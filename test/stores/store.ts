/** The stores of this folder share the HTTP protocol of docs/examples/raft, and take their settings from the environment. */
import { Agent, request } from 'node:http'

const PORT = 8080
const REDIRECT = 307
const NOT_THE_LEADER = 421
const ROUTES = { read: ['GET', 'kv'], write: ['PUT', 'kv'] }

async function send(url, options, body) {
  const response = await new Promise((resolve, reject) => request(url, options, resolve).on('error', reject).end(body))
  const text = (await response.toArray()).join('').trim()
  return { status: response.statusCode, location: response.headers.location, text }
}

function client({ host, port }, _folder, settings) {
  const agent = new Agent({ keepAlive: true })
  const unwritten = settings.unwritten === 'empty' ? [] : null
  return {
    async invoke({ f, key, value }, deadlineMs) {
      const isRead = f === 'read'
      const [method, path] = ROUTES[f] ?? ['POST', f]
      const options = { agent, method, signal: AbortSignal.timeout(Math.ceil(deadlineMs)) }
      const body = isRead ? undefined : JSON.stringify(value)
      const ended = (isRefused, error) => ({ type: isRefused || isRead ? 'fail' : 'info', value, error })
      try {
        const first = await send(`http://${host}:${port}/${path}/${key}`, options, body)
        const { status, text } = first.status === REDIRECT ? await send(first.location, options, body) : first
        if (status !== 200)
          return ended(status === NOT_THE_LEADER || status === REDIRECT, { code: `HTTP_${status}`, message: text })
        return { type: 'ok', value: JSON.parse(text) ?? (isRead ? unwritten : value) }
      } catch ({ code = 'ERROR', message }) {
        return ended(code === 'ECONNREFUSED', { code, message })
      }
    },
    close: async () => agent.destroy(),
  }
}

export async function leaderSeenBy({ address }, deadlineMs) {
  const { text } = await send(`http://${address}:${PORT}/leader`, {
    signal: AbortSignal.timeout(Math.ceil(deadlineMs)),
  })
  return text || undefined
}

/** Describes a setting whose first value is its default. */
export const setting = (summary, ...values) => ({ summary, values, default: values[0] })

/** Returns the definition of the store whose image `build.sh NAME` makes. */
export function store(name, functions, options, commandOf = () => []) {
  return {
    name,
    image: `localhost/raft-store-${name}:1`,
    port: PORT,
    options,
    start: ({ nodes, settings }, node) => ({
      command: commandOf(settings),
      environment: {
        NAME: node.address,
        PEERS: nodes.map(({ address }) => address).join(),
        ...Object.fromEntries(Object.entries(settings).map(([key, value]) => [key.toUpperCase(), value])),
      },
      data: ['/data'],
    }),
    client,
    functions,
  }
}
