/**
 * Reserves a block of TCP ports for one local node. They are below Linux's ephemeral range, so no outgoing connection
 * takes a killed server's port. Ordeal listens on the last port of the block, which keeps other runs from using it.
 */
import { createServer, type Server } from 'node:net'
import { EnvironmentError } from '../../core/errors.ts'
import { LOOPBACK } from '../../core/server-address.ts'

const FIRST = 20_000
const BLOCK = 10
const BLOCKS = 1_000

/** Reserves `port` and the next eight ports. Rejects with EnvironmentError NO_PORTS if no block is free. */
export async function reservePorts(): Promise<{ readonly port: number; readonly release: () => Promise<void> }> {
  for (let tried = 0; tried < BLOCKS; tried++) {
    const port = FIRST + ((process.pid + tried) % BLOCKS) * BLOCK
    const lock = await listen(port + BLOCK - 1)
    if (lock === undefined) continue
    const others = await Promise.all(Array.from({ length: BLOCK - 1 }, (_, i) => listen(port + i)))
    await Promise.all(others.map(close))
    if (!others.includes(undefined)) return { port, release: () => close(lock) }
    await close(lock)
  }
  throw new EnvironmentError('NO_PORTS', `${LOOPBACK} has no ${BLOCK} free ports in a row from ${FIRST} on`, {
    hint: 'Wait for other runs to end.',
  })
}

function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref()
    server.on('error', () => resolve(undefined)).listen(port, LOOPBACK, () => resolve(server))
  })
}

async function close(server: Server | undefined): Promise<void> {
  if (server !== undefined) await new Promise((resolve) => server.close(resolve))
}
