/**
 * TCP doubles the pause between its retransmissions up to two minutes, so a healed link may stay silent for as long as it was
 * cut. From Linux 6.15 on, a network namespace can cap that pause.
 */
import { trialOfEngine } from './engine-trial.ts'
import type { Sysctls } from './node-container.ts'
import { CONTAINER_KINDS } from './rights.ts'

/** With the cap, a healed link is silent for at most this long: one pause for a segment, and one for its answer. */
export const CAPPED_BACK_OFF_MS = 2_000
const DEADLINE_MS = 20_000

/** The kernel gives up after a number of tries. These now come faster, so a connection needs more of them to outlive a cut. */
const CAP: Sysctls = {
  'net.ipv4.tcp_rto_max_ms': '1000',
  'net.ipv4.tcp_retries2': '255',
  'net.ipv4.tcp_syn_retries': '127',
  'net.ipv4.tcp_orphan_retries': '100',
}

/** Resolves with the settings that cap the back-off, unless the engine or its kernel refuses them. */
export const tryBackOffCap: () => Promise<{ readonly sysctls?: Sysctls }> = trialOfEngine<{ sysctls?: Sysctls }>(
  'back-off',
  async (docker, kind) => {
    const { runOnce } = await import('./run-once.ts')
    const { exitCode, stdout } = await runOnce(docker, {
      ...kind,
      command: ['bash', '-c', 'echo "$(< /proc/sys/net/ipv4/tcp_rto_max_ms)"'],
      rights: CONTAINER_KINDS.trial,
      place: { NetworkMode: 'none', Sysctls: CAP },
      deadlineMs: DEADLINE_MS,
    })
    if (exitCode !== 0) throw new Error(`exit code ${exitCode}`)
    return stdout.trim() === CAP['net.ipv4.tcp_rto_max_ms'] ? { sysctls: CAP } : {}
  },
  () => ({}),
)
