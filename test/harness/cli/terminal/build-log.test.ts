/**
 * These tests check what `ordeal images build` leaves in the folder for temporary files. The fake engine never builds
 * anything.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, delimiter, dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { imageTag } from '../../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../../harness/runtime/docker/images/links-image.ts'
import { removeDeadFolders } from '../../../../harness/runtime/host/temporary-folders.ts'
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

/** Starts a build of etcd with a fake Go compiler that runs the given shell script. */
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
  const output = { text: '' }
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output.text += String(text)))
  return { child, output }
}

/** Lists the temporary folder, without the folders that the test itself created. */
function left(): readonly string[] {
  return readdirSync(temporary).filter((name) => !name.startsWith('ordeal-test-'))
}

it('ordeal clean removes the temporary files of a build that was killed with SIGKILL', async () => {
  const { child, output } = await build('echo compiling; while [ -e "$0" ]; do sleep 0.1; done; exit 1')
  await expect.poll(() => output.text, { timeout: 30_000 }).toContain('building images')
  await expect.poll(() => left().length).toBe(2)
  child.kill('SIGKILL')
  await once(child, 'exit')
  await removeDeadFolders()
  expect(left()).toEqual([])
})

it('a failed build leaves only its log, and ordeal clean keeps that log', async () => {
  const { child, output } = await build('echo why it fails; exit 1')
  expect(await once(child, 'close'), output.text).toEqual([3, null])
  const log = /^all that the build printed: (.*)$/m.exec(output.text)?.[1] ?? ''
  await removeDeadFolders()
  expect(left()).toEqual([basename(dirname(log))])
  expect(readFileSync(log, 'utf8')).toContain('why it fails\n')
})
