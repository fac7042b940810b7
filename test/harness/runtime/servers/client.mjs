// A client for store.mjs that follows the protocol in docs/guide/test-your-own-system.md.
import { createInterface } from 'node:readline'
import { json } from 'node:stream/consumers'

// A run starts dozens of these processes. Both fetch and an import of node:http load undici, which would double their cost.
const { request } = process.getBuiltinModule('node:http')

function send(key, options, body) {
  return new Promise((resolve, reject) => {
    request(`http://${process.env.ORDEAL_TARGET}/${key}`, options, resolve).on('error', reject).end(body)
  }).then(json)
}

for await (const line of createInterface({ input: process.stdin })) {
  const { id, f, key, value, deadlineMs } = JSON.parse(line)
  const method = { read: 'GET', transaction: 'POST' }[f] ?? 'PUT'
  send(key, { method, signal: AbortSignal.timeout(deadlineMs) }, f === 'read' ? undefined : JSON.stringify(value))
    .then(
      (seen) => ({ type: 'ok', value: method === 'PUT' ? undefined : seen }),
      (error) => ({ type: f === 'read' ? 'fail' : 'info', error: String(error.cause ?? error) }),
    )
    .then((answer) => process.stdout.write(`${JSON.stringify({ id, ...answer })}\n`))
}
