/**
 * Measures twelve client commands that answer immediately. The target is 10 000 operations a second on two idle cores.
 * CPU time is printed too, because it depends less on other load.
 */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { CommandClient } from '../../harness/command-client/command-client.ts'

const CLIENTS = 12
const OPERATIONS = 100_000
const DEADLINE_MS = 60_000

/** This client does as little as possible, because its own time is part of the measurement. */
const AT_ONCE = `
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    process.stdout.write(JSON.stringify({ id: JSON.parse(line).id, type: 'ok' }) + '\\n')
  })`

/**
 * Returns the CPU time of all child processes that have ended. Linux counts it in hundredths of a second, in fields 16
 * and 17 of proc_pid_stat(5).
 */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /, '')
    .split(' ') // The pid and the command name were cut off, so the array begins with field 3 of /proc/self/stat.
  return 10 * (Number(fields[13]) + Number(fields[14]))
}

test('measures the operations per second of twelve client commands', { timeout: 120_000 }, async () => {
  const clients = Array.from(
    { length: CLIENTS },
    () => new CommandClient([process.execPath, '-e', AT_ONCE], process.env, '127.0.0.1:1'),
  )
  const ask = (client: CommandClient, value: number) => client.invoke({ f: 'write', key: 'k1', value }, DEADLINE_MS)
  // This waits until all clients have started.
  for (const answer of await Promise.all(clients.map(ask))) expect(answer.type).toBe('ok')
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
