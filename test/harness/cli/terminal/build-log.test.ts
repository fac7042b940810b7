/** What `ordeal images build` leaves in the folder for temporary files, on an engine that is never asked to build. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, delimiter, dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { imageTag } from '../../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../../harness/runtime/docker/images/links-image.ts'
import { removeDeadFolders } from '../../../../harness/runtime/docker/temporary-folders.ts'
import { FakeEngine } from '../../../support/fake-engine.ts'
import { SHIM, temporaryFolder } from '../../../support/ordeal-command.ts'

let engine: FakeEngine
let temporary: string
beforeEach(() => {
  engine = new FakeEngine()
  engine.images = [{ id: 'i', tag: imageTag(LINKS_IMAGE), layers: [] }]
  temporary = temporaryFolder()
  vi.stubEnv('TMPDIR', temporary)
})
afterEach(() => {
  engine.close()
  vi.unstubAllEnvs()
})

/** Builds etcd with a Go compiler that does this. */
async function build(go: string) {
  const tools = join(temporaryFolder(), 'tools')
  mkdirSync(tools)
  writeFileSync(join(tools, 'go'), `#!/bin/sh\n${go}\n`, { mode: 0o755 })
  const env = {
    ...process.env,
    PATH: `${tools}${delimiter}${process.env['PATH']}`,
    DOCKER_HOST: await engine.listen(),
  }
  const child = spawn(process.execPath, [SHIM, 'images', 'build', 'etcd:3.5.4'], { env })
  onTestFinished(() => void child.kill('SIGKILL'))
  const said = { text: '' }
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (said.text += String(text)))
  return { child, said }
}

/** Without the folders of this test. */
function left(): readonly string[] {
  return readdirSync(temporary).filter((name) => !name.startsWith('ordeal-test-'))
}

it('is removed by ordeal clean after a SIGKILL', async () => {
  const { child, said } = await build('echo compiling; while [ -e "$0" ]; do sleep 0.1; done; exit 1')
  await expect.poll(() => said.text, { timeout: 30_000 }).toContain('building images')
  await expect.poll(() => left().length).toBe(2)
  child.kill('SIGKILL')
  await once(child, 'exit')
  await removeDeadFolders()
  expect(left()).toEqual([])
})

it('is the log alone after a build that failed, and ordeal clean leaves it', async () => {
  const { child, said } = await build('echo why it fails; exit 1')
  expect(await once(child, 'close'), said.text).toEqual([3, null])
  const log = /^all that the build printed: (.*)$/m.exec(said.text)?.[1] ?? ''
  await removeDeadFolders()
  expect(left()).toEqual([basename(dirname(log))])
  expect(readFileSync(log, 'utf8')).toContain('why it fails\n')
})
