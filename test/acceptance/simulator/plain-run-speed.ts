/**
 * Compares the CPU time of plain simulated runs with that of the last release whose runs had no monitors. The two run at
 * the same time, so a change in the machine's load hits both alike. Operations dominate the first two commands, and heartbeats
 * the third.
 */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { median, rounded } from '../../bench/numbers.ts'
import { unpackCommit } from '../support/earlier-commit.ts'
import { ROOT } from '../support/ordeal.ts'

const RELEASE = '2fd3d661'
const RATIO_MAX = 1.2
const COMMANDS = [
  'run --system raft-kv --seed 1',
  'run --system raft-kv --seed 1 --time 2m --rate 1000',
  'run --system raft-kv --seed 1 --time 10m --rate 10',
]
const KEEP_USAGE = `data:text/javascript,import { writeFileSync } from 'node:fs';
  process.on('exit', () => writeFileSync('usage.json', JSON.stringify(process.resourceUsage())))`

export async function plainRunSpeed(out, { rounds = 5, commands = COMMANDS } = {}) {
  const roots = [unpackCommit(RELEASE, out), ROOT]
  const measureBoth = (command) => Promise.all(roots.map((root) => measure(root, command, out)))
  await measureBoth('run --system raft-kv --seed 1 --nemesis none --time 1s') // This fills the caches of compiled code.
  const runs = []
  for (const command of commands) {
    const pairs = []
    while (pairs.length < rounds) pairs.push(await measureBoth(command))
    const middle = (figure, decimals) => rounded(median(pairs.map(figure)), decimals)
    runs.push({
      command,
      beforeCpuMs: middle(([before]) => before.cpuMs, 0),
      nowCpuMs: middle(([, now]) => now.cpuMs, 0),
      ratio: middle(([before, now]) => now.cpuMs / before.cpuMs, 2),
      beforeMb: middle(([before]) => before.peakMb, 0),
      nowMb: middle(([, now]) => now.peakMb, 0),
    })
  }
  return { figures: { release: RELEASE, runs }, met: runs.every(({ ratio }) => ratio <= RATIO_MAX) }
}

/** Throws unless the run is valid. */
async function measure(root, command, out) {
  const cwd = mkdtempSync(join(out, 'run-'))
  const node = ['--conditions=ordeal-source', '--import', KEEP_USAGE]
  await promisify(execFile)(process.execPath, [...node, join(root, 'harness/cli/ordeal.js'), ...command.split(' ')], {
    cwd,
  })
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(readFileSync(join(cwd, 'usage.json'), 'utf8'))
  return { cpuMs: (userCPUTime + systemCPUTime) / 1000, peakMb: maxRSS / 1024 }
}
