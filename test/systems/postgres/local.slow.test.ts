/** Tests PostgreSQL as a local process, without a container engine. */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pg from 'pg'
import { describe, expect, it } from 'vitest'
import type { ScriptRecord } from '../../../harness/core/results/script-record.ts'
import { cluster } from '../../../harness/fixture/cluster.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'
import { ROOT } from '../../support/source-files.ts'

describe('postgres-local', { ...needs(LINUX), timeout: 240_000 }, () => {
  it('shows write skew after many intervening commits, but prevents it after few', async () => {
    const cwd = temporaryFolder()
    const env = { DOCKER_HOST: `unix://${cwd}/no-engine` }
    const { exitCode, stdout, stderr } = await ordeal(['guarantees', '--system', 'postgres-local', '--json'], {
      cwd,
      env,
    })
    expect(exitCode, stderr).toBe(1)
    expect((JSON.parse(stdout) as ScriptRecord[][]).flat()).toMatchObject([
      { outcome: 'violated', results: [{ anomalies: [{ name: 'write-skew' }] }], versions: { server: '18.7' } },
      { outcome: 'held', verdict: 'valid' },
    ])
  })

  it('gives a test the URL of a user who owns the database, but is no superuser', async () => {
    await using postgres = await cluster('postgres-local', { out: temporaryFolder(), onMessage() {} })
    expect(postgres.url).toMatch(/^[\d.]+:\d+$/)
    const client = new pg.Client(postgres.connectionUrl)
    await client.connect()
    try {
      await client.query('CREATE SCHEMA jobs; CREATE EXTENSION pgcrypto; CREATE EXTENSION "uuid-ossp"')
      expect((await client.query('SHOW is_superuser')).rows).toEqual([{ is_superuser: 'off' }])
    } finally {
      await client.end()
    }
  })

  it('does not unpack a downloaded server whose checksum is wrong', () => {
    const cwd = temporaryFolder()
    cpSync(join(ROOT, 'systems/postgres/image'), cwd, { recursive: true })
    const sums = join(cwd, 'npm.sha256')
    writeFileSync(sums, readFileSync(sums, 'utf8').replaceAll(/^\w{8}/gm, '00000000'))
    const { status, stdout } = spawnSync('sh', ['prepare.sh', '18.7', '.'], {
      cwd,
      encoding: 'utf8',
      env: { ...process.env, LC_ALL: 'C' },
    })
    expect([status, existsSync(join(cwd, 'postgres'))]).toEqual([1, false])
    expect(stdout).toContain('has another checksum')
  })
})
