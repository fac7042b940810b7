/**
 * The keeper is a separate process that ends the local servers and removes their folder (its argument) when its input
 * closes, which also happens if ordeal is killed. Each input line is 'started PID' or 'ended PID'.
 */
import { rm } from 'node:fs/promises'
import { createInterface } from 'node:readline'
import { endTree, killMarked } from './process-tree.ts'

const servers = new Set<number>()
for await (const line of createInterface({ input: process.stdin })) {
  const [event, pid] = line.split(' ')
  if (event === 'started') servers.add(Number(pid))
  else servers.delete(Number(pid))
}
await Promise.all([...servers].map(endTree))
const [, , folder = ''] = process.argv
if (folder !== '') killMarked(folder)
await rm(folder, { recursive: true, force: true })
