import { realpathSync, symlinkSync } from 'node:fs'
import { join, relative } from 'node:path'
import { describe, expect, it } from 'vitest'
import { SuiteFiles } from '../../../../harness/cli/kubernetes/suite-files.ts'
import { ordealHere } from '../../../support/ordeal-command.ts'
import { fakeCluster, folderWith } from './fake-cluster.ts'

async function refused(suite, line, mishaps) {
  const [cluster, folder] = [fakeCluster(mishaps), folderWith({ 'suite.yaml': suite })]
  const ended = await ordealHere(
    ['suite', join(folder, 'suite.yaml'), '--out', join(folder, 'out'), ...line.split(' ')],
    cluster.env,
  )
  expect(cluster.jobs()).toEqual([])
  return { ...ended, calls: cluster.calls() }
}

describe('ordeal suite --on kubernetes', { timeout: 60_000 }, () => {
  it.each([
    ['--shards 3', '--shards needs --on kubernetes'],
    ['--on kubernetes --shard 1/2', 'cannot be used with'],
    ['--on kubernetes', 'add --privileged'],
    ['--on kubernetes --with nowhere', '--with nowhere: there is no such file'],
    ['--on kubernetes --env A=hunter2', '--env A=...: no variable'],
  ])('refuses %s for etcd without calling kubectl', async (line, message) => {
    expect(await refused('system: etcd', line)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(message),
      calls: [],
    })
  })

  it.each([
    ['etcd', 1],
    ['raft-kv', 0],
  ])('says why the namespace forbids the pods of %s, which have %i engines', async (system, engines) => {
    const Pod =
      'Error from server (Forbidden): pods "x" is forbidden: violates PodSecurity "baseline:latest"\nRequested by me'
    const { exitCode, stderr, calls } = await refused(
      `system: ${system}`,
      '--on kubernetes --privileged --namespace strict',
      { Pod },
    )
    expect(exitCode).toBe(3)
    expect(stderr).toMatch(
      /^Kubernetes: context lab, namespace strict\n.*refuses the pods of this suite: violates PodSecurity.*\s+Requested by me/,
    )
    expect(calls[1].args).toEqual(expect.arrayContaining(['--context=lab', '--namespace=strict', '--dry-run=server']))
    expect(calls[1].manifest.spec.initContainers).toHaveLength(engines)
  })

  it('refuses a user who may not use exec', async () => {
    expect((await refused('system: raft-kv', '--on kubernetes', { auth: 'no' })).stderr).toContain('pods/exec')
  })
})

describe('the files of a suite', () => {
  async function found(files, cell = {}, further = []) {
    const folder = folderWith({
      '.env': '',
      'private.key': '',
      'data/a': '',
      'data/.git/config': '',
      'data/out/old': '',
      ...files,
    })
    symlinkSync('../private.key', join(folder, 'data/link'))
    const all = new SuiteFiles(join(folder, 'data/out'))
    const system = { ownImage: cell.dockerfile && { dockerfile: join(folder, cell.dockerfile) } }
    await all.addSuite(
      join(folder, 'suite.yaml'),
      [{ options: {}, code: [], system, ...cell }],
      further.map((each) => join(folder, each)),
    )
    return [...all.files, ...all.packages].map((path) => relative(realpathSync(folder), realpathSync(path))).sort()
  }

  it('include what plans, commands and configuration files name, but nothing from a comment', async () => {
    const files = {
      'suite.yaml':
        '# Do not send .env\nnemesis: kill,./p/plan.yaml # or private.key\nclient: python3 c.py\nclientConfig: my client.properties',
      'p/plan.yaml': 'families: [./family.js]',
      'p/family.js': "const { a } = require('./helper')",
      'p/helper.js': '',
      'package.json': '{ "main": "private.key" }',
      'c.py': '',
      'my client.properties': 'ssl.truststore.location=ca.pem',
      'ca.pem': '',
    }
    expect(await found(files)).toEqual(Object.keys(files).sort())
  })

  it("include a folder of --with without its links, its .git and the suite's results", async () => {
    expect(await found({}, {}, ['data'])).toEqual(['data/a'])
  })

  it('include the context of a Dockerfile as .dockerignore leaves it', async () => {
    const files = { 'data/Dockerfile': '', 'data/.dockerignore': 'b', 'data/b': '' }
    expect(await found(files, { dockerfile: 'data/Dockerfile' })).toEqual([
      'data/.dockerignore',
      'data/Dockerfile',
      'data/a',
    ])
  })

  it('must not have absolute paths', async () => {
    await expect(found({}, { options: { plugin: ['/a.ts'] } })).rejects.toThrow('the absolute path /a.ts')
  })
})
