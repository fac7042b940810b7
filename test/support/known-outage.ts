/** Simulates outages whose length is known without the history. */
import { run } from '../../harness/run-from-code.ts'

const DEADLINES = ['200ms', '500ms', '2s', '5s', '10s']

/**
 * Returns the verdicts for limits 0.3 s below and above the truth. Without check-quorum, a leader that hears nobody commits nothing and
 * keeps its followers from electing another, so the outage lasts as long as the fault.
 */
export async function verdictsAround(seed, out) {
  const lengthMs = 600 + ((seed * 7919) % 4000)
  const verdicts = []
  for (const limitMs of [lengthMs - 300, lengthMs + 300]) {
    const { record } = await run({
      system: 'raft-kv',
      nodes: seed % 4 === 0 ? 5 : 3,
      rate: [5, 20, 50][seed % 3],
      settings: { 'check-quorum': 'off' },
      nemesis: [{ at: '2s', partition: 'leader', direction: 'inbound', for: `${lengthMs}ms` }],
      deadline: DEADLINES[seed % 5],
      maxOutage: `${limitMs}ms`,
      seed,
      out,
    })
    verdicts.push(record.results.find(({ checker }) => checker === 'availability').verdict)
  }
  return verdicts
}
