/**
 * Client commands that answer at once, asked by twelve workers: at least 10 000 operations a second on two cores, on a machine
 * that does nothing else. CPU time, which depends less on other work, is scriptCase beside it.
 */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { CommandClient } from '../../harness/command-client/command-client.ts'

const CLIENTS = 12
const OPERATIONS = 100_000
const DEADLINE_MS = 60_000

/** The client's own time counts, too, so it does as little as a client in Node can. */
const AT_ONCE = `
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    process.stdout.write(JSON.stringify({ id: JSON.parse(line).id, type: 'ok' }) + '\\n')
  })`

/** CPU time of all child processes that have ended. Linux counts it in hundredths of a second (proc_pid_stat(5), from field 16 on). */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /, '')
    .split(' ') // from field 3 on
  return 10 * (Number(fields[13]) + Number(fields[14]))
}

test('command clients', { timeout: 120_000 }, async () => {
  const clients = Array.from(
    { length: CLIENTS },
    () => new CommandClient([process.execPath, '-e', AT_ONCE], process.env, '127.0.0.1:1'),
  )
  const ask = (client: CommandClient, value: number) => client.invoke({ f: 'write', key: 'k1', value }, DEADLINE_MS)
  for (const answer of await Promise.all(clients.map(ask))) expect(answer.type).toBe('ok') // all have started
  const [began, used] = [performance.now(), process.cpuUsage()]
  let asked = 0
  await Promise.all(
    clients.map(async (client) => {
      while (asked < OPERATIONS) await ask(client, ++asked)
    }),
  )
  const tookMs = performance.now() - began
  const { user, system } = process.cpuUsage(used)
  await Promise.all(clients.map((client) => client.close()))
  const perSecond = Math.round((1000 * OPERATIONS) / tookMs)
  process.stdout.write(
    `command clients: ${perSecond} operations a second; CPU time of one: ${((user + system) / OPERATIONS).toFixed(0)} µs here, ` +
      `${((1000 * childrenCpuMs()) / OPERATIONS).toFixed(0)} µs in the client\n`,
  )
})
