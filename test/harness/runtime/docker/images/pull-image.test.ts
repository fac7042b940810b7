import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { connectEngine } from '../../../../../harness/runtime/docker/engine/engine.ts'
import { mirrored } from '../../../../../harness/runtime/docker/images/image-name.ts'
import { imagePolicy } from '../../../../../harness/runtime/docker/images/image-policy.ts'
import { answerMsBefore, pullImage } from '../../../../../harness/runtime/docker/images/pull-image.ts'
import { ImageEngine, recipeWith } from '../../../../support/image-engine.ts'

const onProgress = () => {}

describe('a pull', () => {
  it('waits for a silent registry only once, and still asks another', async () => {
    const engine = await ImageEngine.start()
    const { docker } = await connectEngine()
    engine.registry.set('silent.test/a:1', 'silent').set('silent.test/b:1', 'b').set('alive.test/c:1', 'c')
    const silent = { why: 'silent.test did not answer within 0.05 s' }
    expect(await pullImage(docker, 'silent.test/a:1', { onProgress, answerMs: 50 })).toEqual(silent)
    expect(await pullImage(docker, 'silent.test/b:1', { onProgress, answerMs: 50 })).toEqual(silent)
    expect(await pullImage(docker, 'alive.test/c:1', { onProgress })).toBeUndefined()
    expect(engine.pulls.map(({ name }) => name)).not.toContain('silent.test/b:1')
    // A pull with a longer time limit asks the silent registry again.
    expect(await pullImage(docker, 'silent.test/b:1', { onProgress, answerMs: 50_000 })).toBeUndefined()
  })

  it('gives the registry more time if no build can follow', () => {
    const lacksTool = recipeWith('true', { prepare: { script: 'prepare', tools: ['no-such-tool'] } })
    expect([recipeWith(), lacksTool, undefined].map(answerMsBefore)).toEqual([10_000, 90_000, 90_000])
  })

  it('may take longer than the registry has for its answer, and shows its progress', async () => {
    const engine = await ImageEngine.start()
    const { docker } = await connectEngine()
    engine.registry.set('slow.test/a:1', 'a')
    engine.pauseMs = 20
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    onTestFinished(() => void vi.useRealTimers())
    const lines: string[] = []
    const onProgress = (line: string) => {
      lines.push(line)
      if (line.endsWith('received')) vi.advanceTimersByTime(600)
    }
    const options = { onProgress, answerMs: 1_000 }
    expect(await pullImage(docker, 'slow.test/a:1', options)).toBeUndefined()
    expect(lines.slice(-2)).toEqual(['2 MB received', '3 MB received'])
  })

  it('rejects with the reason when it is aborted halfway', async () => {
    const engine = await ImageEngine.start()
    const { docker } = await connectEngine()
    engine.registry.set('slow.test/a:1', 'a')
    engine.pauseMs = 50_000
    const abort = new AbortController()
    const options = { onProgress, onAnswer: () => abort.abort(new Error('enough')), signal: abort.signal }
    await expect(pullImage(docker, 'slow.test/a:1', options)).rejects.toThrow('enough')
  })
})

describe('a mirror', () => {
  it.each([
    ['rabbitmq:4', 'm.test/all/library/rabbitmq:4'],
    ['apache/kafka:4.3.1', 'm.test/all/apache/kafka:4.3.1'],
    ['vendor.test/a/b:1', 'm.test/all/a/b:1'],
    ['localhost:5000/b@sha256:01', 'm.test/all/b@sha256:01'],
    ['m.test/all/b:1', 'm.test/all/b:1'],
  ])('serves %s as %s', (name, expected) => {
    expect(mirrored(name, 'm.test/all')).toBe(expected)
  })

  // The engine would take 'mirror' for a user of its default registry, and ask that registry.
  it.each(['mirror', 'mirror/path.x', 'https://m.test', 'user:secret@m.test'])('cannot be %s', (mirror) => {
    expect(() => imagePolicy({ ORDEAL_REGISTRY_MIRROR: mirror })).toThrow('must be HOST[:PORT][/PATH]')
  })
})
