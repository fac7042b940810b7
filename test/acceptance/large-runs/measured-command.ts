import { spawnSync } from 'node:child_process'
import { SHIM } from '../support/ordeal.ts'

const PRINT_USAGE =
  'data:text/javascript,process.on("exit", () => console.error(JSON.stringify(process.resourceUsage())))'

/** Runs ordeal, and returns its output with the CPU time and the peak memory of its own processes. */
export function measuredCommand(args, shim = SHIM) {
  const { stdout, stderr } = spawnSync(process.execPath, ['--import', PRINT_USAGE, shim, ...args], {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  })
  // A large history is checked in a child process, which prints its own usage.
  const usages = stderr.match(/^\{"userCPUTime.*/gm)?.map((line) => JSON.parse(line))
  if (usages === undefined || /^error: /m.test(stderr)) throw new Error(stderr)
  const [userCPUTime, systemCPUTime, maxRSS] = ['userCPUTime', 'systemCPUTime', 'maxRSS'].map((name) =>
    usages.reduce((sum, usage) => sum + usage[name], 0),
  )
  return {
    stdout,
    usage: { cpuSeconds: Math.round((userCPUTime + systemCPUTime) / 1e5) / 10, peakMb: Math.round(maxRSS * 0.001024) },
  }
}
