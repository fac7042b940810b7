/** The plan that a simulated run wrote gives the same history, byte for byte, when it is run with the same seed. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { ORIGINS, runAndRepeat } from '../support/written-plans.ts'

const SEEDS = 10

/** The default rate is kept, because at that rate a fault often shares its microsecond with another event. */
async function writtenPlans(out) {
  const rows = []
  for (const [name, options] of Object.entries(ORIGINS)) {
    const row = { name, runs: SEEDS, same: 0, faults: 0 }
    for (let seed = 1; seed <= SEEDS; seed++) {
      const folder = join(out, 'pair')
      const { history, repeated, record } = await runAndRepeat({ ...options, seed, time: '30s' }, folder)
      row.same += Number(history === repeated)
      row.faults += record.faults.length
      rmSync(folder, { recursive: true })
    }
    rows.push(row)
  }
  return { figures: { rows }, met: rows.every(({ same, runs, faults }) => same === runs && faults >= runs) }
}

export const CASES = { 'written-plans': writtenPlans }
