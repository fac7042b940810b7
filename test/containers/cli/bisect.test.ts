import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('ordeal bisect', () => {
  it('finds the etcd version that fixed a bug, but compares two release branches only with --one-branch', async () => {
    expect(await ordeal(['images', 'build', 'etcd:3.5.16'])).toMatchObject({ exitCode: 0 })
    const cwd = temporaryFolder()
    const args = 'bisect stale-read-after-retry --versions 3.5.16,3.7.3 --reproduces 1'.split(' ')
    expect(await ordeal(args, { cwd })).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--one-branch') })
    expect(await ordeal([...args, '--one-branch'], { cwd })).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/FIXED after 3.5.16, at the latest in 3.7.3.*repeat .*--version 3.5.16/s),
    })
  })

  it('reports an image as undecided if it is missing', async () => {
    const cwd = temporaryFolder()
    writeFileSync(join(cwd, 'a.json'), JSON.stringify(scenarioFromOptions({ system: 'etcd' }, 1)))
    expect(
      await ordeal('bisect a.json --images ordeal-test/none:a,ordeal-test/none:b'.split(' '), { cwd }),
    ).toMatchObject({
      exitCode: 5,
      stdout: expect.stringContaining("none:b is undecided: the engine has no image 'ordeal-test/none:b'"),
    })
  })
})
