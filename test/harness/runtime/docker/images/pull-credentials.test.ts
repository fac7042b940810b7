import { expect, it, vi } from 'vitest'
import { connectEngine } from '../../../../../harness/runtime/docker/engine/engine.ts'
import { pullImage } from '../../../../../harness/runtime/docker/images/pull-image.ts'
import { ImageEngine } from '../../../../support/image-engine.ts'

vi.mock('testcontainers/build/container-runtime/auth/get-auth-config.js', () => ({
  getAuthConfig: () => new Promise(() => {}),
}))

it('a credential helper that hangs neither prevents the pull nor outlasts an abort', async () => {
  const { pulls } = await ImageEngine.start()
  const { docker } = await connectEngine()
  const abort = new AbortController()
  const aborted = pullImage(docker, 'a.test/a:1', { onProgress: () => {}, signal: abort.signal })
  abort.abort(new Error('enough'))
  await expect(aborted).rejects.toThrow('enough')
  await pullImage(docker, 'a.test/b:1', { onProgress: () => {}, answerMs: 1_000 })
  await expect.poll(() => pulls).toMatchObject([{ name: 'a.test/b:1', credentials: undefined }])
})
