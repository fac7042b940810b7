import { globSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Ajv } from 'ajv'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { templateAt } from '../../../harness/cli/commands/templates.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { codeBlocks } from '../../support/markdown.ts'
import { ROOT } from '../../support/source-files.ts'

const require = createRequire(import.meta.url)
const [suiteSchema, planSchema] = ['suite', 'plan'].map((name) => require.resolve(`ordeal/${name}.schema.json`))
// An editor finds the schema of plans by its path from the schema of suites.
const atItsPath = (path) => ({ ...require(path), $id: pathToFileURL(path).href })
const validate = new Ajv({ strictTypes: false, allowMatchingProperties: true, keywords: ['patternErrorMessage'] })
  .addSchema(atItsPath(planSchema))
  .compile(atItsPath(suiteSchema))
const accepts = (yaml) => validate(parse(yaml))
const textsOf = (pattern) =>
  globSync(pattern, { cwd: ROOT, exclude: ['**/node_modules'] }).map((path) => readFileSync(join(ROOT, path), 'utf8'))
const isSuite = (yaml) => /^(matrix|seeds|known|system|nemesis|compose|scenario):/m.test(yaml)

describe('the JSON Schema of suites', () => {
  const blocks = textsOf('{README.md,docs/**/*.md}').flatMap((text) => codeBlocks({ text }))

  it.each([
    ['the pages of the docs', blocks.filter(({ language }) => language === 'yaml').map(({ code }) => code)],
    ['the examples', textsOf('docs/examples/**/*.yaml')],
    ['the pinned releases', textsOf('test/releases/pinned/*/programs/*.yaml.txt')],
  ])('accepts every suite in %s', (_where, texts) => {
    const suites = texts.filter(isSuite)
    expect(suites).not.toEqual([])
    expect(suites.filter((yaml) => !accepts(yaml))).toEqual([])
  })

  it('is named by the suite that `ordeal init` writes, and accepts it', () => {
    const suite = templateAt('harness/templates/init.suite.yaml.txt', (text) => text.replace('TIME', '20s'))
    expect(resolve(/^# yaml-language-server: \$schema=(\S+)\n/.exec(suite)[1])).toBe(suiteSchema)
    expect(accepts(suite)).toBe(true)
  })

  it.each([
    '{ $schema: ./suite.schema.json, system: my-own }',
    "{ fault-time: 5s..8s, version: 3.5, nodes: '5', concurrency: 2n, stopOnViolation: yes }",
    '{ plugin: ./one.ts, seeds: [1, 5..9], env: { EMPTY: } }',
    'nemesis: [partition, [{ every: 10s, pause: leader, for: 2s }]]',
    'matrix: { size: [{ nodes: 3 }, { nodes: 5 }], max-outage: 5s }',
    'include: { campaign: true, standard: true }',
  ])('accepts %s, as ordeal does', (yaml) => {
    expect(expandSuite(parse(yaml, { schema: 'failsafe' })).cells).not.toEqual([])
    expect(accepts(yaml)).toBe(true)
  })

  it.each([
    'sytem: etcd',
    'seed: 1',
    'attach: kv-1',
    'system: [etcd, kafka]',
    'time: 20',
    'max-outage: soon',
    'nodes: many',
    'intensity: wild',
    'campaign: maybe',
    'expect: valid:stale-read',
    'settings: reads=serializable',
    "known: { stale-read: '' }",
    'nemesis: [{ at: 3s, kil: leader }]',
    'matrix: { sytem: [etcd] }',
    'matrix: { time: [20] }',
    'include: [{ budget: 5m }]',
  ])('refuses %s', (yaml) => expect(accepts(yaml)).toBe(false))
})
