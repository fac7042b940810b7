import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { exploreSeed } from '../../../harness/execute/campaign/explore-seed.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { planSuite } from '../../../harness/suite/suite-plan.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

function planOf(name: string, content: string | Buffer) {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, content)
  return planSuite(path, {})
}

describe('the cells of a suite', () => {
  it('have different names without the secrets in `env`', () => {
    const matrix = { env: [{ DB_PASSWORD: 'first' }, { DB_PASSWORD: 'second' }] }
    const { cells } = expandSuite({ matrix, include: [{ env: { DB_PASSWORD: 'second', URL: 'a://u:p@h', BUG: 'x' } }] })
    expect(cells.map(({ name }) => name)).toEqual([
      'DB_PASSWORD=hidden-1',
      'DB_PASSWORD=hidden-2',
      'BUG=x DB_PASSWORD=hidden-2 URL=hidden-1',
    ])
    expect(cells[0]?.options.env).toEqual({ DB_PASSWORD: 'first' })
    expect(expandSuite({ matrix, exclude: [{ env: { DB_PASSWORD: 'first' } }] }).cells).toHaveLength(1)
    expect(() => expandSuite({ matrix, exclude: [{ env: { DB_PASSWORD: 'third' } }] })).toThrow('DB_PASSWORD=hidden-')
  })

  it('have different names without the secrets in their commands', () => {
    const matrix = { producer: ['./p sasl.password=first', './p sasl.password=second', './p --token {secret:T}'] }
    const { cells } = expandSuite({ matrix, include: [{ client: './c amqp://me:first@host' }] })
    expect(cells.map(({ name }) => name)).toEqual([
      'producer=./p sasl.password=hidden-1',
      'producer=./p sasl.password=hidden-2',
      'producer=./p --token {secret:T}',
      'client=./c amqp://me:hidden-1@host',
    ])
    expect(cells[3]?.options.client).toBe('./c amqp://me:first@host')
  })

  it('are the combinations of the matrix, minus the excluded cells, plus the included ones', () => {
    const { cells } = expandSuite({
      time: '1s',
      settings: { a: 1 },
      seeds: [7, '1..2', 2],
      matrix: { system: ['x', { system: 'y', nodes: 5 }], settings: [{}, { b: 2 }] },
      exclude: [{ system: 'x', settings: { b: 2 } }],
      include: [{ campaign: true, seeds: '9' }],
    })
    expect(cells.map(({ name, seeds, options }) => [name, seeds, options.time])).toEqual([
      ['x a=1', [1, 2, 7], '1s'],
      ['y a=1 nodes=5', [1, 2, 7], '1s'],
      ['y a=1 b=2 nodes=5', [1, 2, 7], '1s'],
      ['campaign a=1', [9], undefined],
    ])
  })

  it('may differ in seeds or plugins alone', () => {
    const { cells } = expandSuite({ matrix: { seeds: [1, '2..3'], plugin: ['a', 'b'] } })
    expect(cells.map(({ name, seeds }) => [name, seeds])).toEqual([
      ['plugin=a seeds=1', [1]],
      ['plugin=b seeds=1', [1]],
      ['plugin=a seeds=2..3', [2, 3]],
      ['plugin=b seeds=2..3', [2, 3]],
    ])
  })

  it('take `standard` only if they are campaigns, which take a workload only from their own options', () => {
    const include = [{ nodes: 3 }, { campaign: true }, { campaign: true, standard: false, workload: 'watch' }]
    const { cells } = expandSuite({ workload: 'set', standard: true, include })
    expect(cells.map(({ name, options }) => [name, options.workload, options.standard])).toEqual([
      ['set nodes=3', 'set', undefined],
      ['campaign', undefined, true],
      ['watch campaign', 'watch', false],
    ])
  })

  it.each([
    [{ standard: true, settings: { bug: 'vote-without-log-check' } }, 9, { standard: true }, '--standard'],
    [{ workload: 'set', settings: { bug: 'ack-on-leader-write' } }, 0, { workload: 'set' }, '--workload set'],
  ])('draw and repeat the case of a campaign with %j', async (options, seed, draw, argument) => {
    const runner = await cellRunner({ campaign: true, ...options })
    const ran = await runner.run(seed, { out: temporaryFolder(), keeps: () => false })
    const { result } = exploreSeed({ system: 'raft-kv', seed, draw: { settings: options.settings, ...draw } })
    expect(ran.fingerprint).toBe(result.eventHash)
    expect(JSON.stringify(ran)).toContain(` ${argument} --first-seed ${seed} `)
  })

  it('may have an empty setting', () => {
    expect(expandSuite({ settings: { flags: '' } }).cells[0]?.options.settings).toEqual({ flags: '' })
  })

  const yaml = '# a comment\nmatrix:\n  nemesis:\n    - kill\n    - pause\ninclude:\n  - nodes: 5\n'
  const json =
    '{ // a comment, [\n\t"matrix": {\n\t"nemesis": [\n\t"kill", /* , */\n\t"pause",] },\n"include": [\n{ "nodes": 5 }] }\n'
  it.each([
    ['a.yaml', yaml],
    ['utf-16.yml', Buffer.from(`\uFEFF${yaml.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['a.JSON', `\uFEFF${json}`],
    ['a.mjs', `export default ${json}`],
  ])('know their line numbers in the file %s', async (name, content) => {
    expect((await planOf(name, content)).plan.cells).toMatchObject([
      { name: 'kill', line: 4 },
      { name: 'pause', line: 5 },
      { name: 'nodes=5', line: 7 },
    ])
  })

  it.each([
    ['time: 1s\nmatrx: {}', /:2: unknown option 'matrx'/],
    ['matrix:\n  system:\n  - etcd\n  - etdc', /:4: .*unknown system 'etdc'/],
    ['system: etcd\nversion: 3.10', /'3\.10'/],
    ['system: [a, b]', /system must have one value/],
    ['matrix: { nodes: [] }', /the axis nodes has no value/],
    ['matrix: { nodes: [3, 3] }', /is there twice/],
    ['matrix: { nodes: [3] }\nexclude: [{ nodes: 5 }]', /:2: exclude: no cell/],
    ['include: []', /has no cell/],
    ['include: [{ campaign: true, rate: 5 }]', /a campaign has no option rate/],
    ['include: [{ campaign: true, plugin: ./missing.ts }]', /missing\.ts/],
    ['include: [{ standard: true }]', /a run has no option standard/],
    ['seeds: []', /seeds ''/],
    ['seeds: 5..1', /seeds '5..1'/],
    ['seeds: 0..4000000000', /more than 1000000 seeds/],
    ['time: 1s\ntime: 2s', /:2: the key 'time' is given twice/],
    ['', /a suite must be a mapping/],
  ])('are refused for the invalid suite %j', async (text, message) => {
    await expect(planOf('a.yaml', text)).rejects.toThrow(message)
  })
})
