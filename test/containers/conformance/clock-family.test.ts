/**
 * Runs the conformance tests for the clock faults on real containers. `picture` captures the cluster's state by reading
 * the clocks from the servers' processes, through second helpers that know of no fault. One target, such as `one`,
 * is enough, because the injecting code sees only the chosen nodes.
 */
import { setTimeout as later } from 'node:timers/promises'
import { afterAll, beforeAll } from 'vitest'
import { type FaultRig, faultFamilyLaws } from '../../../harness/conformance/fault-family-laws.ts'
import type { AsyncCluster } from '../../../harness/contracts/cluster.ts'
import type { FaultFamily } from '../../../harness/contracts/nemesis.ts'
import { startCluster } from '../../../harness/runtime/docker/cluster.ts'
import { connectEngine, quickRemoval } from '../../../harness/runtime/docker/engine/engine.ts'
import { helperOptions, startProgram } from '../../../harness/runtime/docker/wall-clock/clock-helper.ts'
import type { ClockProgram } from '../../../harness/runtime/docker/wall-clock/clock-program.ts'
import { clock, clockJump } from '../../../nemesis/families/clock.ts'
import { wallDrift, wallJump, wallStrobe } from '../../../nemesis/families/wall-clocks.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { LISTENER, optionsOf } from '../runtime/listener-system.ts'

const PERIOD_MS = 20
/** The fault ids that the conformance tests may use. */
const FAULTS = Array.from({ length: 12 }, (_, i) => [i, i + 100]).flat()
/** Each clock is read this many times, which is enough to see both states of a strobing clock. */
const SAMPLES = Array.from({ length: 20 })
const quickStrobe: FaultFamily = {
  ...wallStrobe,
  plan: (random, target) => {
    const fault = wallStrobe.plan(random, target)
    return { ...fault, parameters: { ...fault.parameters, periodMs: PERIOD_MS } }
  },
}

describeWithEngine('clock faults on containers', () => {
  let cluster: AsyncCluster
  let clocks: readonly ClockProgram[] = []
  beforeAll(async () => {
    const options = { ...(await optionsOf(3)), ports: ['wall-clock'] as const }
    cluster = await startCluster(LISTENER, options)
    const { docker } = await connectEngine()
    clocks = await Promise.all(
      cluster.nodes.map(async (node) => {
        const name = `ordeal-${options.run}-${node}`
        const { Image: image, Labels: labels } = (await docker.getContainer(`${name}-clock`).inspect()).Config
        const server = await docker.getContainer(name).inspect()
        return startProgram(
          await docker.createContainer({ ...helperOptions({ image, labels }, server), ...quickRemoval(docker) }),
        )
      }),
    )
  })
  afterAll(async () => {
    for (const held of clocks) held.hangUp()
    await cluster?.stop()
  })

  const facts = { ports: ['wall-clock', 'clock'], nodes: 3, faultsMax: 4, firstOf: ['minority'] } as const
  faultFamilyLaws(
    'three containers',
    [wallJump, wallDrift, quickStrobe, clock, clockJump],
    facts,
    async (): Promise<FaultRig> => {
      const { nodes, ports } = cluster
      return {
        nodes,
        ports,
        picture: async () => {
          const seen = clocks.map(() => new Set<string>())
          for (const _ of SAMPLES) {
            const [readings] = await Promise.all([Promise.all(clocks.map((held) => held.read())), later(PERIOD_MS / 5)])
            for (const [i, reading] of readings.entries()) {
              const [{ wall, monotonic }] = reading.clocks
              // Only the rate of a drifting clock is recorded, because its offset depends on when the drift began.
              const wallIs = wall.ratePpm === 0 ? `off ${wall.offsetUs}` : `rate ${wall.ratePpm}`
              seen[i]?.add(`${wallIs}, monotonic rate ${monotonic.ratePpm}`)
            }
          }
          // Ask the fault injector which clock jumps are in force. Reading a monotonic clock cannot show that, because
          // it keeps its offset after a jump is healed.
          const jumped = await Promise.all(
            nodes.flatMap((node) =>
              FAULTS.map((jumpedBy) => ports.measure({ port: 'clock', nodes: [node], jumpedBy })),
            ),
          )
          return { seen: seen.map((states) => [...states].sort()), jumped: jumped.map(({ holds }) => holds) }
        },
        close: async () => {
          for (const fault of FAULTS) {
            await ports.perform({ port: 'wall-clock', do: 'reset', fault })
            await ports.perform({ port: 'clock', do: 'end-jump', fault })
          }
          await ports.perform({ port: 'clock', do: 'reset', nodes })
        },
      }
    },
  )
})
