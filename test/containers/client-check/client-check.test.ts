/** Tests `ordeal client-check` and its library functions against an etcd server that they start. */
import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { checkClient, expectHonest } from '../../../harness/client-check.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { openClient } from '../../../systems/etcd/client.ts'
import { codeBlocks, pages } from '../../support/markdown.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { etcd3Client } from './careless-clients.ts'

/** Creates a folder with the example program from docs/reference/checking-a-client.md and the packages that it imports. */
function folderOfThePage(): string {
  const folder = temporaryFolder()
  const page = pages().find(({ path }) => path === 'docs/reference/checking-a-client.md')
  const [program] = page === undefined ? [] : codeBlocks(page).filter(({ code }) => code.startsWith('// my-client.js'))
  writeFileSync(join(folder, 'my-client.js'), program?.code ?? '')
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  return folder
}

describeWithEngine('the client check on etcd', () => {
  it('finds the wrong outcomes of the guide’s example client, and leaves no container behind', async () => {
    const args = ['client-check', '--system', 'etcd', '--functions', 'write', '--', process.execPath, 'my-client.js']
    const { exitCode, stdout, stderr } = await ordeal(args, { cwd: folderOfThePage() })
    expect(stdout).toMatch(/write {2}reply-lost +ok {4}2x {4}2x .* sent-again, applied-again\n/)
    expect(stdout).toMatch(/write {2}server-lost +fail {2}1x {4}1x/)
    expect(stdout).toMatch(/fail-though-applied: .* said fail \(.*No connection established.*\), and it was applied\./)
    expect(exitCode).toBe(1)
    const network = /making the network (\S+)/.exec(stderr)?.[1]
    const { docker } = await connectEngine()
    expect(await docker.listContainers({ all: true, filters: { name: [network ?? ''] } })).toEqual([])
    expect(await docker.listNetworks({ filters: { name: [network ?? ''] } })).toEqual([])
  })

  it('makes expectHonest throw with the whole report for a faulty client', async () => {
    const check = expectHonest({ system: 'etcd', functions: ['write'], open: (target) => etcd3Client(target, {}) })
    await expect(check).rejects.toThrow(/the client is not honest\n.*f +when +said[\s\S]*fail-though-applied/)
  })

  it('rejects with OTHER_KEY if the client writes different keys than it is given', async () => {
    const open = (target: string) => openClient(target, 'linearizable')
    await expect(checkClient({ system: 'etcd', functions: ['write'], open })).rejects.toMatchObject({
      code: 'OTHER_KEY',
    })
  })
})
