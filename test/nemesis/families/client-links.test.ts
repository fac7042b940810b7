import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { rehearsePlans } from '../../../harness/scenario/check-plans.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { clientFaultOf } from '../../../nemesis/interpreter/client-side.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

async function rehearsed(nemesis, system = 'etcd') {
  const run = (await loadRunPreparer({ system, nemesis })).prepareOffline(1)
  return rehearsePlans(run, run.faultPlans)
}

describe('faults for clients in a plan', () => {
  it.each([
    ['{ lag: [clients, n2], by: 40ms }, { heal: lag }', ['lag clients <-> n2 by 40ms', 'heal client-lag']],
    [
      '{ reset-connections: [n1, n2], port: 2380 }',
      ['reset-connections n1 <-> n2 on port 2380', 'heal reset-connections'],
    ],
  ])('%s is injected and healed, but refused in the simulator', async (steps, expected) => {
    expect((await rehearsed(`[${steps}]`)).steps.map(({ text }) => text)).toEqual(expected)
    await expect(rehearsed(`[${steps}]`, 'raft-kv')).rejects.toThrow('is not possible on raft-kv')
  })

  it.each([
    ['clients', 'n1', 'inbound'],
    ['n1', 'clients', 'outbound'],
  ])('a lag from %s to %s is %s, unless a node is called clients', (from, to, direction) => {
    const among = (nodes) =>
      clientFaultOf({ host: { nodes } }, { do: 'cut', from, to, isOneWay: true, delayUs: 5 }, { scope: new Map() })
    expect(among(['n1'])).toMatchObject({ nodes: 'n1', parameters: { direction, delayUs: 5 } })
    expect(among(['n1', 'clients'])).toBeUndefined()
  })

  it.each(['lost-reply', 'client-lag', 'reset-connections'])(
    "a user's own family %s takes precedence",
    async (type) => {
      const folder = temporaryFolder()
      const family = `export default {
      type: '${type}', summary: 'mine', needs: ['process'], targets: ['one'],
      plan: (_, target) => ({ type: '${type}', target, parameters: {} }),
      apply: ({ hit }) => [{ port: 'process', do: 'pause', nodes: hit }],
      verify: ({ hit }) => [{ port: 'process', state: 'paused', nodes: hit }],
      heal: ({ hit }) => [{ port: 'process', do: 'resume', nodes: hit }],
    }`
      writeFileSync(join(folder, 'mine.mjs'), family)
      writeFileSync(join(folder, 'plan.yaml'), `{ families: [./mine.mjs], steps: [{ ${type}: n1, for: 1s }] }`)
      expect((await rehearsed(join(folder, 'plan.yaml'), 'raft-kv')).families).toMatchObject([
        { type, summary: 'mine' },
      ])
    },
  )
})
