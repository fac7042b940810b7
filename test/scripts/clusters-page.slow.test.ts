/** Plans each cell of docs/generated/clusters.md from a user's options. That needs compose, but no engine. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { createProgram } from '../../harness/cli/program/program.ts'
import { UsageError } from '../../harness/core/errors.ts'
import { defineSystem } from '../../harness/plugins/define-system.ts'
import { requirePossible } from '../../harness/scenario/possible-families.ts'
import { loadRunPreparer } from '../../harness/scenario/prepare-run.ts'
import { cellRunner } from '../../harness/suite/cell-runner.ts'
import { expandSuite } from '../../harness/suite/cells.ts'
import { knownFamily } from '../../nemesis/index.ts'
import { familiesOn, KINDS, ROWS } from '../support/cluster-table.ts'
import { COMPOSE, withCompose } from '../support/compose-program.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { needs } from '../support/prerequisites.ts'

function optionsOf(kind) {
  const compose = join(temporaryFolder(), 'compose.yaml')
  writeFileSync(compose, 'services: { kv: { image: kv, volumes: [/data], deploy: { replicas: 3 } } }')
  const mine = (fields) => ({
    system: 'mine',
    ownSystems: [
      defineSystem({
        name: 'mine',
        client: () => ({ invoke: async () => ({ type: 'fail', value: null }), close: async () => {} }),
        ...fields,
      }),
    ],
  })
  return {
    simulated: { system: 'raft-kv' },
    shipped: { system: 'etcd' },
    defined: mine({ image: 'mine', port: 1 }),
    'compose file': { compose, port: '1', client: 'client' },
    running: { attach: 'a,b,c', port: '1', client: 'client' },
    local: mine({ local: true, start: () => ({ command: ['server'] }) }),
    servers: { servers: '127.0.0.1:1,127.0.0.1:2', client: 'client', kill: 'kill', start: 'start' },
  }[kind]
}

const planned = async (options) => (await loadRunPreparer(options)).prepareOffline(1)

function takes(command, { ownSystems, ...typed }) {
  const { options } = createProgram(() => {}).commands.find((each) => each.name() === command)
  return Object.keys(typed).every((name) => options.some(({ long }) => long === `--${name}`))
}

const COMMANDS = {
  'ordeal run': planned,
  'ordeal run --nemesis crash-points': (options) => planned({ ...options, nemesis: 'crash-points' }),
  'ordeal guarantees': (options) => cellRunner({ ...options, scenario: 'all' }),
  'ordeal suite': ({ ownSystems, ...typed }) => cellRunner({ ...expandSuite(typed).cells[0].options, ownSystems }),
  async 'ordeal bisect'(options) {
    const runner = takes('bisect', options) && (await cellRunner({ ...options, image: 'other' }))
    // A local system refuses an image only when its run begins.
    return runner.system?.localProcess ? runner.run(1, { out: temporaryFolder() }) : runner
  },
  'ordeal explore': (options) =>
    takes('explore', options) &&
    cellRunner({ ...options, [options.system === 'raft-kv' ? 'campaign' : 'explore']: true }),
}

async function cellOf(attempt) {
  try {
    return (await attempt()) ? 'yes' : '–'
  } catch (error) {
    if (error instanceof UsageError) return '–'
    throw error
  }
}

describe('the table of clusters', needs(COMPOSE), () => {
  it.each(KINDS)('says what ordeal accepts on the kind "%s"', async (kind) => {
    vi.stubEnv('PATH', withCompose().PATH)
    onTestFinished(() => void vi.unstubAllEnvs())
    const options = optionsOf(kind)
    const { scenario, system } = await planned(options)
    const inject = (family) => requirePossible({ ...scenario, nemeses: [{ family }] }, system, [knownFamily(family)])
    const found = []
    for (const [head] of ROWS)
      found.push([head, await cellOf(() => (head in COMMANDS ? COMMANDS[head](options) : inject(head)))])
    expect(found).toEqual(ROWS.map(([head, ...cells]) => [head, cells[KINDS.indexOf(kind)]]))
  })

  it('gives a compose file every fault of a defined system but `restart`', () => {
    expect(familiesOn('compose file')).toEqual(familiesOn('defined').filter((type) => type !== 'restart'))
    expect(familiesOn('compose file')).toEqual(expect.arrayContaining(['power', 'graceful-stop']))
  })
})
