import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { replayOptions } from '../../../../harness/core/replay-command.ts'
import { givenSettings, withOnlySettings } from '../../../../harness/execute/shrink/settings.ts'
import { loadRunPreparer } from '../../../../harness/scenario/prepare-run.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const prepared = async (options) => (await loadRunPreparer({ nemesis: 'kill', ...options })).prepareOffline(1)

describe('the settings that shrinking removes', () => {
  it('are not those that ordeal chose for the size of the cluster', async () => {
    expect(givenSettings(await prepared({ system: 'postgres', nodes: '1' }))).toEqual([])
    expect(givenSettings(await prepared({ system: 'postgres', nodes: '3' }))).toEqual([])
  })

  it('stay if the default gives up a guarantee, since that could explain the finding by itself', async () => {
    const run = await prepared({ system: 'kafka', set: ['flush=each-record', 'acks=1'] })
    expect(() => withOnlySettings(run, run, ['acks=1'])).toThrow(/flush=never, which gives up a guarantee/)
    expect(withOnlySettings(run, run, ['flush=each-record']).scenario.settings.acks).toBe('all')
  })

  it('include the keys of a file, and the printed command gives the run without one of them', async () => {
    const clientConfig = join(temporaryFolder(), 'producer.properties')
    writeFileSync(clientConfig, 'acks=1\nenable.idempotence=false\nlinger.ms=7\n')
    const run = await prepared({ system: 'kafka', clientConfig: [clientConfig], set: ['server.num.io.threads=3'] })
    const given = givenSettings(run)
    expect(given.toSorted()).toEqual([
      'client.acks=1',
      'client.enable.idempotence=false',
      'client.linger.ms=7',
      'server.num.io.threads=3',
    ])
    const kept = given.filter((each) => each !== 'client.acks=1')
    const { scenario } = withOnlySettings(run, run, kept)
    expect([run.scenario.settings.acks, scenario.settings.acks]).toEqual(['1', 'all'])
    expect(scenario.settings).toMatchObject({ 'client.linger.ms': '7', 'server.num.io.threads': '3' })
    expect((await prepared(replayOptions(scenario))).scenario.settings).toEqual(scenario.settings)
  })
})
