import { beforeAll, expect, it } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { image } from '../../../systems/etcd/images.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

/** This etcd release has all three bugs that the crash scenarios reproduce. */
const BAD = '3.5.2'
const BUILD_MS = 900_000

const runGuarantee = (...args: string[]) => ordeal(['guarantees', ...args, '--out', temporaryFolder()])

describeWithEngine('the etcd crash scenario', () => {
  beforeAll(async () => {
    await buildImage((await connectEngine()).docker, image(BAD))
  }, BUILD_MS)

  it.each([
    ['crash-during-apply', 'after the restart the key does not exist'],
    ['crash-after-defragmentation', 'the first one after it got 4, not 3'],
    ['crash-during-compaction', 'the first one after it got 2, not 4'],
  ])('%s is violated in an old release and holds in the default release', async (scenario, sentence) => {
    const old = await runGuarantee(scenario, '--version', BAD)
    expect(old.stdout.replaceAll(/\s+/g, ' ')).toContain(sentence)
    expect(old.exitCode).toBe(1)
    const fixed = await runGuarantee(scenario)
    expect(fixed.exitCode, fixed.stdout).toBe(0)
  })
})
