/**
 * Runs the SQL clients' statements on real PostgreSQL and MariaDB servers, in a fixed order. It covers each way of
 * finding a row, such as by its primary key.
 */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import type { Statement } from '../../../harness/core/isolation.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { cockroachdbParts } from '../../../systems/cockroachdb/system.ts'
import { mariadb, mariadbParts } from '../../../systems/mariadb/system.ts'
import { patroni } from '../../../systems/patroni/system.ts'
import { connect, perform } from '../../../systems/postgres/client.ts'
import { postgres } from '../../../systems/postgres/system.ts'
import { ask, sqlClient } from '../../../systems/sql/client.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { startServer } from '../client-check/server.ts'
import { describeWithEngine } from '../engine-gate.ts'

const DEADLINE_MS = 60_000

for (const [system, parts] of [
  [postgres, { connect, perform }],
  [mariadb, mariadbParts],
] as const) {
  describeWithEngine(system.name, () => {
    let server: Awaited<ReturnType<typeof startServer>>
    let nextKey = 0
    beforeAll(async () => {
      server = await startServer(system)
    })
    afterAll(() => server?.cluster.stop())
    const connection = () => parts.connect({ host: server.address.replace(/:.*/, ''), port: system.clientPort })

    /**
     * Opens a session. The returned function runs a transaction and expects it to commit with the given read results.
     */
    function session(settings: Settings, performOf = parts.perform) {
      const client = sqlClient(connection, performOf(resolveSettings(system.options, settings)))
      onTestFinished(() => client.close())
      return async (...value: Statement[]) => {
        const asked = value.map(([f, key, written]) => [f, key, f === 'r' ? null : written])
        expect(await client.invoke({ f: 'transaction', value: asked }, DEADLINE_MS)).toEqual({ type: 'ok', value })
      }
    }

    async function storesAllObjects(settings: Settings, performOf = parts.perform) {
      const [one, other] = [session(settings, performOf), session(settings, performOf)]
      const [list, register, counter] = [nextKey++, nextKey++, nextKey++]
      await one(['r', list, null], ['r', list, null], ['append', list, 1], ['r', list, [1]], ['r', list, [1]])
      await other(
        ['append', list, 2],
        ['w', register, 5],
        ['w', register, 6],
        ['inc', counter, -7],
        ['inc', counter, 3],
      )
      await one(['r', register, 6], ['r', list, [1, 2]], ['r', counter, -4], ['r', register, 6])
    }

    it.each(system.options['access']?.values ?? [])('stores lists, registers and counters with access=%s', (access) =>
      storesAllObjects({ access }),
    )

    if (system === postgres) {
      it.each(['100ms', 'pg-locks'])(
        'stores lists, registers and counters in batched transactions with hold=%s',
        (hold) => storesAllObjects({ batch: 'on', hold }),
      )
      it('also runs the SQL that is written for CockroachDB', () => storesAllObjects({}, cockroachdbParts.perform))
    }

    it('does not allow clients to create users', async () => {
      await expect(ask(connection, ['CREATE USER other'], DEADLINE_MS)).rejects.toThrow(/denied/)
    })

    it('keeps a committed write across a kill and restart', async () => {
      const key = nextKey++
      await session({})(['append', key, 1])
      for (const step of ['kill', 'start'] as const)
        await server.cluster.ports.perform({ port: 'process', do: step, nodes: ['n1'] })
      await server.cluster.ready(DEADLINE_MS)
      await session({})(['r', key, [1]])
    })
  })
}

describeWithEngine('a PostgreSQL replica', () => {
  async function expectValidRun(...more: string[]) {
    // The run is checked at read committed, because a long fork between primary and replica is possible and would make
    // the test flaky at the documented level.
    const args =
      '--system postgres --nodes 2 --set backends=few --set check=read-committed --time 3s --deadline 30s --json'
    const { exitCode, stdout, stderr } = await ordeal(['run', ...args.split(' '), ...more, '--out', temporaryFolder()])
    expect(exitCode, stderr).toBe(0)
    const { errors = [] } = JSON.parse(stdout) as RunRecord
    expect(errors.filter(({ code }) => !code.startsWith('40'))).toEqual([])
  }

  it('starts with few backends, and receives only transactions that a read-only replica can run', () =>
    expectValidRun())

  // Patroni's image stands in for the official ones: it has Debian's PostgreSQL 17, and no seed.
  it('copies its data from the primary in an image that has no initial database', async () => {
    const { docker } = await connectEngine()
    await expectValidRun('--image', await buildImage(docker, patroni.image(patroni.versions[0] ?? '')))
  })
})
