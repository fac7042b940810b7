import { beforeEach, describe, expect, it, vi } from 'vitest'
import { plan } from '../../../harness/contracts/plan.ts'
import { examineMachine } from '../../../harness/execute/machine/examine-machine.ts'
import { run } from '../../../harness/run-from-code.ts'
import { tryLauncher } from '../../../harness/runtime/docker/engine-support.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { readRefusals, tryLinks } from '../../../harness/runtime/docker/quality/link-support.ts'
import { getHelperImage, getImages, startServers } from '../../../harness/runtime/start.ts'
import { whyNotInjected } from '../../../harness/scenario/possible-families.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { hold } from '../../../nemesis/families/hold.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { ImageEngine } from '../../support/image-engine.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

vi.mock('../../../harness/runtime/start.ts', { spy: true })
vi.mock('../../../harness/runtime/docker/quality/link-support.ts', { spy: true })
vi.mock('../../../harness/runtime/docker/engine-support.ts', { spy: true })

const WHY = 'lost-reply: the kernel cannot reset connections (nft_reject_ipv4)'

describe('a fault that the engine cannot inject', () => {
  let engine: ImageEngine
  beforeEach(async () => {
    engine = await ImageEngine.start()
    vi.mocked(getHelperImage).mockResolvedValue()
    vi.mocked(getImages).mockResolvedValue()
    vi.mocked(tryLinks).mockResolvedValue(readRefusals('{"reject":1}'))
    vi.mocked(startServers).mockImplementation(async (_, { nemeses }) => {
      throw new Error(`started with ${nemeses.map(({ family }) => family)}.`)
    })
  })

  it.each(['lost-reply', 'kill,lost-reply', 'all,lost-reply'])('is refused in --nemesis %s', async (nemesis) => {
    const error = await run({ system: 'etcd', nemesis, out: temporaryFolder() }).catch((thrown) => thrown)
    expect(error).toMatchObject({ code: 'IMPOSSIBLE_FAULT', message: expect.stringContaining(WHY) })
  })

  it('is listed by doctor', async () => {
    engine.add(imageTag(LINKS_IMAGE))
    const findings = await examineMachine(tryLinks)
    expect(findings.map(({ what, follows }) => `${what}. ${follows}`).join()).toMatch(
      /cannot reset connections.*: client-reset, lost-reply, reset-connections\./,
    )
  })

  it.each([{ hold: 'it' }, { exact: true, kill: 'it' }])('is refused at a log line with %j', async (step) => {
    const nemesis = plan([{ when: { log: 'won' }, ...step }])
    const refusalOn = async (options) => {
      const { code, message, hint } = await run({ nemesis, out: temporaryFolder(), ...options }).catch((error) => error)
      return `${code} ${message} ${hint}`
    }
    vi.mocked(tryLauncher).mockResolvedValueOnce({ lines: 'the kernel is old' })
    expect(await refusalOn({ system: 'etcd' })).toMatch(/^PLAN_MISTAKE .*the kernel is old/)
    expect(await refusalOn({ system: 'raft-kv' })).toMatch(/^PLAN_MISTAKE .*simulated/)
    expect(await refusalOn({ system: 'postgres-local' })).toMatch(/^PLAN_MISTAKE .*local processes/)
  })

  it('is a hold in containers that ordeal has not started', () => {
    const site = { settings: { peers: 'direct' }, attached: { containers: ['db'] } }
    expect(whyNotInjected(hold, etcd, site)).toEqual([expect.stringContaining('containers that it starts')])
    expect(whyNotInjected(hold, etcd, { ...site, attached: { compose: 'compose.yaml' } })).toEqual([])
  })

  it('is explained by doctor if it needs the launcher', async () => {
    engine.add(imageTag(LINKS_IMAGE))
    expect(await examineMachine(async () => ({ lines: 'the kernel is old' }))).toContainEqual(
      expect.objectContaining({ state: 'lacking', what: expect.stringContaining('log lines: the kernel is old') }),
    )
  })

  it('is left out of the defaults, with a note', async () => {
    const onMessage = vi.fn()
    const options = { system: 'rabbitmq', client: 'true', out: temporaryFolder(), onMessage }
    await expect(run(options)).rejects.toThrow('started with kill,kill.')
    expect(onMessage).toHaveBeenCalledWith(expect.stringContaining(WHY))
  })

  it('is left out of all, and the run keeps the reason for its result', async () => {
    const { scenario, leftOut } = await (await loadRunPreparer({ system: 'etcd', nemesis: 'all' })).prepare(1)
    expect(scenario.nemeses).toContainEqual({ family: 'client-cut' })
    expect(scenario.nemeses).not.toContainEqual({ family: 'lost-reply' })
    expect(leftOut).toContain(WHY)
  })
})
