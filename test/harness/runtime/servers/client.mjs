// A client for store.mjs that follows the protocol in docs/guide/test-your-own-system.md.
import { createInterface } from 'node:readline'

for await (const line of createInterface({ input: process.stdin })) {
  const { id, f, key, value, deadlineMs } = JSON.parse(line)
  const request = f === 'read' ? {} : { method: f === 'transaction' ? 'POST' : 'PUT', body: JSON.stringify(value) }
  fetch(`http://${process.env.ORDEAL_TARGET}/${key}`, { ...request, signal: AbortSignal.timeout(deadlineMs) })
    .then((response) => response.json())
    .then(
      (seen) => ({ type: 'ok', value: request.method === 'PUT' ? undefined : seen }),
      (error) => ({ type: f === 'read' ? 'fail' : 'info', error: String(error.cause ?? error) }),
    )
    .then((answer) => process.stdout.write(`${JSON.stringify({ id, ...answer })}\n`))
}
