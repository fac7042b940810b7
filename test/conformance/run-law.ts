/**
 * The one conformance test that applies to every system, whatever its client can do: a short run of its own workload
 * under faults must be valid.
 */
import { expect, onTestFinished, vi } from 'vitest'
import type { Settings } from '../../harness/contracts/options.ts'
import { isLocal, type System } from '../../harness/contracts/system.ts'
import { unsupported } from '../../harness/contracts/workload.ts'
import { type RunOptions, run } from '../../harness/run-from-code.ts'
import { scenarioText } from '../../harness/vitest/failure-text.ts'
import { WORKLOADS } from '../../harness/workloads/index.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'

const SHORT_SECONDS = 8
const LONG_SECONDS = 30

/** Returns the system's default workload, or else the first workload that its client supports. */
function ownWorkload(system: System): string {
  const workload = system.usual?.workload ?? WORKLOADS.find((each) => unsupported(each, system) === undefined)?.name
  if (workload === undefined) throw new Error(`${system.name} supports no workload`)
  return workload
}

/**
 * Makes the system use ordinary short faults. A system with leases would otherwise ask for faults that outlast a lease,
 * which would take minutes.
 */
function shortenFaults(system: System): void {
  const { election } = system
  if (election === undefined) return
  const spy = vi.spyOn(system, 'election').mockImplementation((given) => {
    const { faultMs: _, ...facts } = election(given)
    return facts
  })
  onTestFinished(() => spy.mockRestore())
}

/** Runs the system on up to three nodes, with these fault families aimed at one node each. */
function runOf(system: System, families: readonly string[], seconds: number, options: RunOptions) {
  return run({
    system: system.name,
    workload: ownWorkload(system),
    ...(system.roles === undefined && { nodes: Math.max(system.nodes.min, Math.min(3, system.nodes.max)) }),
    nemesis: families.map((family) => `${family}:one`).join(),
    time: `${seconds}s`,
    rate: 100,
    ...options,
    seed: 1,
    out: temporaryFolder(),
  })
}

/**
 * Runs the system under kills and partitions, and asserts that the run is valid. A single server and local processes
 * cannot be partitioned, so they are only killed.
 */
export async function expectValidRun(system: System, settings: Settings = {}, version?: string): Promise<void> {
  const families = system.nodes.max === 1 || isLocal(system) ? ['kill'] : ['kill', 'partition']
  shortenFaults(system)
  const options = { settings, ...(version && { version }) }
  const short = await runOf(system, families, SHORT_SECONDS, options)
  // A run with the verdict unknown is repeated for longer, because on a busy machine a short run can end before any
  // write succeeds. An invalid run is never repeated.
  const { record, history, directory } =
    short.record.verdict === 'unknown' ? await runOf(system, families, LONG_SECONDS, options) : short
  const { verdict, reasons, faults } = record
  expect({ verdict, reasons }, scenarioText(record, history, directory)).toEqual({ verdict: 'valid', reasons: [] })
  const inForce = faults.filter(({ phases }) => phases.verified !== undefined).map(({ type }) => type)
  expect(new Set(inForce)).toEqual(new Set(families))
}
