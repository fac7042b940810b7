/**
 * Compares the CPU time of plain simulated runs with that of the last release whose runs had no monitors. The two take
 * turns, so a change in the machine's load hits both alike. The start of the process dominates the first command, and
 * the simulation dominates the others.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { median, rounded } from '../../bench/numbers.ts'
import { unpackCommit } from '../support/earlier-commit.ts'
import { ROOT } from '../support/ordeal.ts'

const RELEASE = '2fd3d661'
const RATIO_MAX = 1.2
const COMMANDS = ['', '--time 10m --rate 10', '--time 2m --rate 1000'].map((options) =>
  `run --system raft-kv --seed 1 ${options}`.trim(),
)
const KEEP_USAGE = `data:text/javascript,import { writeFileSync } from 'node:fs';
  process.on('exit', () => writeFileSync('usage.json', JSON.stringify(process.resourceUsage())))`

export function plainRunSpeed(out, { rounds = 5 } = {}) {
  const earlier = unpackCommit(RELEASE, out)
  const runs = COMMANDS.map((command) => {
    // The first round fills Node's cache of compiled code.
    const pairs = Array.from({ length: rounds + 1 }, () =>
      [earlier, ROOT].map((root) => measure(root, command, out)),
    ).slice(1)
    const middle = (figure, decimals) => rounded(median(pairs.map(figure)), decimals)
    return {
      command,
      beforeCpuMs: middle(([before]) => before.cpuMs, 0),
      nowCpuMs: middle(([, now]) => now.cpuMs, 0),
      ratio: middle(([before, now]) => now.cpuMs / before.cpuMs, 2),
      beforeMb: middle(([before]) => before.peakMb, 0),
      nowMb: middle(([, now]) => now.peakMb, 0),
    }
  })
  return { figures: { release: RELEASE, runs }, met: runs.every(({ ratio }) => ratio <= RATIO_MAX) }
}

/** Throws unless the run is valid. */
function measure(root, command, cwd) {
  const node = ['--conditions=ordeal-source', '--import', KEEP_USAGE]
  execFileSync(process.execPath, [...node, join(root, 'harness/cli/ordeal.js'), ...command.split(' ')], {
    cwd,
    stdio: 'pipe',
  })
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(readFileSync(join(cwd, 'usage.json'), 'utf8'))
  return { cpuMs: (userCPUTime + systemCPUTime) / 1000, peakMb: maxRSS / 1024 }
}
