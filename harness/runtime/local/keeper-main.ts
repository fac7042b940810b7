/**
 * The keeper is a separate process that ends the local servers and removes their folder (its argument) when its input
 * closes, which also happens if ordeal is killed. Each input line is 'started PID' or 'ended PID'.
 */
import { rm } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { endTree } from './process-tree.ts'

const servers = new Set<number>()
for await (const line of createInterface({ input: process.stdin })) {
  const [event, pid] = line.split(' ')
  if (event === 'started') servers.add(Number(pid))
  else servers.delete(Number(pid))
}
await Promise.all([...servers].map(endTree))
await rm(process.argv[2] ?? '', { recursive: true, force: true })
