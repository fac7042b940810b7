/** Tests that a client command is started in advance, so that replacing a client does not delay the next operation. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as later } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { commandClient } from '../../../harness/plugins/command-system-client.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

/** A client program that answers every operation with the time since it started, in ms. */
const AGE = `
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    console.log(JSON.stringify({ id: JSON.parse(line).id, type: 'ok', value: Math.round(performance.now()) }))
  })`
const WAIT_MS = 1_000

it.each([1, 3])(
  'when %i clients of a node are replaced together, all their successors are already running',
  async (count) => {
    // A system's definition may call `commandClient` once for each client, and must still get spare processes.
    const open = (...given) => commandClient([process.execPath, '-e', AGE, String(count)])(...given)
    const opened = () => Array.from({ length: count }, () => open({ host: '127.0.0.1', port: 1 }, process.cwd(), {}))
    const ages = (clients: ReturnType<typeof opened>) =>
      Promise.all(
        clients.map(async (client) => Number((await client.invoke({ f: 'read', value: null }, 20_000)).value)),
      )
    const first = opened()
    await ages(first)
    await later(WAIT_MS)
    // Close each client and open its replacement without waiting for the close, as a run does.
    const closing = first.map((client) => client.close())
    const second = opened()
    try {
      expect(Math.min(...(await ages(second)))).toBeGreaterThan(WAIT_MS / 2)
    } finally {
      await Promise.all([...closing, ...second.map((client) => client.close())])
    }
  },
)

it('a spare client that exited while its node was down is never used', async () => {
  const down = join(temporaryFolder(), 'down')
  const open = commandClient(['sh', '-c', `test ! -e '${down}' && exec '${process.execPath}' -e "$0"`, AGE])
  const server = { host: '127.0.0.1', port: 1 }
  writeFileSync(down, '')
  const first = open(server, process.cwd(), {})
  expect(await first.invoke({ f: 'read', value: null }, 20_000)).toMatchObject({ error: { code: 'CLIENT_DIED' } })
  await later(WAIT_MS)
  rmSync(down)
  const closing = first.close()
  const second = open(server, process.cwd(), {})
  expect(await second.invoke({ f: 'read', value: null }, 20_000)).toMatchObject({ type: 'ok' })
  await Promise.all([closing, second.close()])
})

it.runIf(process.platform === 'linux')(
  'a client that starts more slowly than its deadlines is not started over and over',
  async () => {
    const folder = temporaryFolder()
    const program = `
    const { appendFileSync, existsSync } = require('node:fs')
    while (!existsSync('go'));
    require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { id, value } = JSON.parse(line)
      appendFileSync('requests', value + ' ')
      console.log(JSON.stringify({ id, type: 'ok' }))
    })`
    const open = commandClient(['sh', '-c', `echo >> starts; '${process.execPath}' -e "$0"`, program])
    const opened = () => open({ host: '127.0.0.1', port: 1 }, folder, {})
    let client = opened()
    try {
      await later(WAIT_MS)
      for (const value of [1, 2, 3, 4, 5]) {
        const answer = client.invoke({ f: 'write', value }, 100)
        await later(100)
        const closing = client.close()
        client = opened()
        await closing
        expect(await answer).toMatchObject({ type: 'info' })
      }
      expect(readFileSync(join(folder, 'starts'), 'utf8')).toHaveLength(2)
      writeFileSync(join(folder, 'go'), '')
      expect(await client.invoke({ f: 'write', value: 6 }, 20_000)).toMatchObject({ type: 'ok' })
      expect(readFileSync(join(folder, 'requests'), 'utf8')).toBe('6 ')
    } finally {
      await client.close()
    }
  },
)
