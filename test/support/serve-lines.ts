/**
 * Serves a client as a command for `ordeal client-check`. It reads operations from stdin and writes answers to stdout,
 * one JSON object per line.
 */
import { createInterface } from 'node:readline'
import type { AsyncClient, ClientRequest } from '../../harness/contracts/client.ts'

type Asked = ClientRequest & { readonly id: number; readonly deadlineMs: number }

export async function serveLines(client: AsyncClient): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const { id, deadlineMs, ...request } = JSON.parse(line) as Asked
    void client.invoke(request, deadlineMs).then(({ type, value, error }) => {
      process.stdout.write(`${JSON.stringify({ id, type, value, error: error && `${error.code} ${error.message}` })}\n`)
    })
  }
  await client.close()
}
