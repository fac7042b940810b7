/** Plans attempts on a compose file. That needs compose, but no engine. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { acceptsAnyFunction } from '../../../../harness/contracts/workload.ts'
import { parseAttemptSpec } from '../../../../harness/core/results/attempt-schema.ts'
import { withProject } from '../../../../harness/execute/guarantees/own-project.ts'
import {
  prepareAgain,
  prepareAttempts,
  replayOf,
  resolveAttempt,
} from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { cellRunner } from '../../../../harness/suite/cell-runner.ts'
import { COMPOSE, withCompose } from '../../../support/compose-program.ts'
import { ordeal, temporaryFolder } from '../../../support/ordeal-command.ts'
import { needs } from '../../../support/prerequisites.ts'

const PROJECT = 'services: { kv: { image: kv, deploy: { replicas: 3 } }, dashboard: { image: dashboard } }'
const OPTIONS = { port: '80', others: 'dashboard', client: 'client --token correct-horse' }
const ALWAYS_OK = `while read -r line; do echo '{"id":1,"type":"ok","value":null}'; done`

describe('the guarantees of a compose file', needs(COMPOSE), () => {
  let compose = ''
  const planned = async (options = {}) => prepareAttempts([], await withProject({ compose, ...OPTIONS, ...options }), 1)
  beforeEach(() => {
    vi.stubEnv('PATH', withCompose().PATH)
    vi.stubEnv('KV_TOKEN', 'correct-horse')
    compose = join(temporaryFolder(), 'compose.yaml')
    writeFileSync(compose, PROJECT)
  })
  afterEach(() => void vi.unstubAllEnvs())

  it('are the forms for its three members, also in a suite', async () => {
    const forms = (await planned()).map(({ spec }) => spec.form)
    expect(forms).toContain('holders-crash')
    expect(forms.filter((form) => ['with-follower', 'power-loss'].includes(form))).toEqual([])
    expect(await cellRunner({ scenario: 'all', compose, ...OPTIONS })).toMatchObject({ forms: forms.length })
  })

  it('include the power loss on request', async () => {
    expect((await planned({ powerLoss: true })).map(({ spec }) => spec.form)).toContain('power-loss')
  })

  it('are stored without secrets, which repeating needs and judging does not', async () => {
    const [{ spec, system }] = await planned()
    expect(JSON.stringify(spec)).not.toContain('correct-horse')
    expect(replayOf(spec)).toContain(
      `${compose} --others dashboard --port 80 --client 'client --token {secret:KV_TOKEN}'`,
    )
    expect(prepareAgain(parseAttemptSpec(spec), []).spec).toEqual(spec)
    expect(() => prepareAgain({ ...spec, attached: { ...spec.attached, compose: undefined } }, [])).toThrow(
      'fresh cluster',
    )
    vi.stubEnv('KV_TOKEN', undefined)
    expect(() => prepareAgain(spec, [])).toThrow(expect.objectContaining({ code: 'SECRET_MISSING' }))
    for (const each of [system, resolveAttempt(spec).system]) {
      expect(each.roles).toMatchObject([...Array(3).fill({ role: 'kv' }), { role: 'dashboard', clients: false }])
      expect(acceptsAnyFunction(each)).toBe(true)
    }
  })

  it('are tested from outside with a built-in client too, and claim no version', async () => {
    const plans = await planned({ system: 'etcd', port: undefined, client: undefined })
    expect(plans.map(({ spec }) => spec.form)).toEqual((await planned()).map(({ spec }) => spec.form))
    expect(plans[0].spec).not.toHaveProperty('version')
  })

  it.each([
    [{ nodeMemory: '1g' }, 'NOT_TOGETHER'],
    [{ system: 'raft-kv', port: undefined, client: undefined }, 'NOT_TOGETHER'],
    [{ seed: '1' }, 'NOT_SIMULATED'],
    [{ others: 'kv' }, 'NODE_COUNT'],
  ])('refuse %j', async (options, code) => {
    await expect(planned(options)).rejects.toMatchObject({ code })
  })

  it('refuse a client that ignores its address, before they need an engine', async () => {
    const cwd = temporaryFolder()
    const env = { ...withCompose(), DOCKER_HOST: `unix://${cwd}/no-engine` }
    const { stderr } = await ordeal(['guarantees', '--compose', compose, '--port', '80', '--client', ALWAYS_OK], {
      cwd,
      env,
    })
    expect(stderr).toContain('CLIENT_FALSE_OK')
  })
})
