// A client for store.mjs that follows the protocol in docs/guide/test-your-own-system.md.
import { createInterface } from 'node:readline'
import { json } from 'node:stream/consumers'

// A run starts dozens of these processes. Both fetch and an import of node:http load undici, which would double their cost.
const { request } = process.getBuiltinModule('node:http')

function send(key, options, body) {
  return new Promise((resolve, reject) => {
    request(`http://${process.env.ORDEAL_TARGET}/${key}`, options, resolve).on('error', reject).end(body)
  }).then(async (response) => {
    const seen = await json(response)
    if (response.statusCode === 403) throw Object.assign(new Error('the store is read-only'), { code: 'READ_ONLY' })
    return seen
  })
}

// These errors mean that the store changed nothing. Answering `info` for them would start a new client process each time.
const DEFINITE = ['ECONNREFUSED', 'READ_ONLY']

for await (const line of createInterface({ input: process.stdin })) {
  const { id, f, key, value, deadlineMs } = JSON.parse(line)
  const method = { read: 'GET', transaction: 'POST' }[f] ?? 'PUT'
  send(key, { method, signal: AbortSignal.timeout(deadlineMs) }, f === 'read' ? undefined : JSON.stringify(value))
    .then(
      (seen) => ({ type: 'ok', value: method === 'PUT' ? undefined : seen }),
      (error) => ({
        type: f === 'read' || DEFINITE.includes(error.code) ? 'fail' : 'info',
        error: String(error.cause ?? error),
      }),
    )
    .then((answer) => process.stdout.write(`${JSON.stringify({ id, ...answer })}\n`))
}
