/** A healthy system with default options must be valid, whatever the seed. */
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { recorded } from './support/records.ts'

const SEEDS = 100

function allFaultsWithEverySeed(out) {
  const runs = Array.from({ length: SEEDS }, (_, i) => {
    const folder = join(out, 'seed')
    mkdirSync(folder)
    const { status, record } = recorded(`run --system raft-kv --nemesis all --seed ${i + 1}`, folder)
    rmSync(folder, { recursive: true, force: true })
    return { seed: i + 1, isValid: status === 0 && record.verdict === 'valid' }
  })
  const notValid = runs.filter(({ isValid }) => !isValid).map(({ seed }) => seed)
  return {
    figures: { seeds: SEEDS, valid: SEEDS - notValid.length, notValid },
    met: notValid.length === 0,
  }
}

function withNoOption(system) {
  return (out) => {
    const { status, record, seconds } = recorded(`run --system ${system}`, out)
    const { verdict, reasons, scenario } = record
    return {
      figures: { verdict, reasons, workload: scenario.workload, seed: scenario.seed, seconds },
      met: status === 0,
    }
  }
}

export const CASES = {
  'defaults-all-faults-100-seeds': allFaultsWithEverySeed,
  ...Object.fromEntries(['etcd', 'rabbitmq', 'kafka'].map((system) => [`defaults-${system}`, withNoOption(system)])),
}
