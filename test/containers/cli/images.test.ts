import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { FakeEngine } from '../../support/fake-engine.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'

describe('ordeal images build', () => {
  it('prints only the last lines of a failed build, and names the file with the full output', async () => {
    const tools = temporaryFolder()
    const lines = Array.from({ length: 500 }, (_, i) => `::error::line ${i}.`)
    writeFileSync(join(tools, 'lines'), `${lines.join('\n')}\n`)
    writeFileSync(join(tools, 'go'), `#!/bin/sh\ncat ${tools}/lines\nexit 1\n`, { mode: 0o755 })
    // A fake Docker engine is used because the real one may already have the image, in which case nothing is built.
    const engine = new FakeEngine()
    engine.images = [{ id: 'links', tag: imageTag(LINKS_IMAGE), layers: [] }]
    onTestFinished(() => engine.close())
    const env = { DOCKER_HOST: await engine.listen(), PATH: `${tools}${delimiter}${process.env['PATH']}` }
    const { exitCode, stderr } = await ordeal(['images', 'build', 'etcd:3.5.4'], { env })
    expect([exitCode, stderr]).toEqual([3, expect.stringContaining('IMAGE_PREPARE_FAILED')])
    const log = /^all that the build printed: (.*)$/m.exec(stderr)?.[1] ?? ''
    expect(readFileSync(log, 'utf8')).toContain(lines.join('\n'))
    rmSync(dirname(log), { recursive: true })
    // The error message includes only the last 20 lines of the build's output.
    expect(stderr.split('\n').length).toBeLessThan(35)
    expect(stderr).toContain('\\u003a:error::line 499.')
    expect(stderr).not.toMatch(/^\s*::error::/m)
  })
})
