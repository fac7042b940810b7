import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { openStored, recorded } from '../../../../harness/execute/stored-folder.ts'
import { prepareStoredRun } from '../../../../harness/scenario/prepare-stored-run.ts'
import { FollowUpOfFinding } from '../../../../harness/suite/exploration/follow-up.ts'
import { occurrencesIn } from '../../../../harness/suite/exploration/occurrences.ts'
import { ordeal, temporaryFolder } from '../../../support/ordeal-command.ts'

async function followUpOfLoss(isLossTolerated, onProgress = () => {}) {
  const cwd = temporaryFolder()
  const options = '--set bug=ack-on-leader-write --nemesis kill,partition --time 12s --rate 50 --seed 1'
  await ordeal(['run', ...options.split(' ')], { cwd })
  const folder = realpathSync(join(cwd, 'runs/latest'))
  const { system } = await prepareStoredRun(folder, true, undefined, false)
  const [loss] = occurrencesIn(recorded(openStored(folder)), system)
  const fails = ({ name }) => name !== loss.name || !isLossTolerated
  return new FollowUpOfFinding(
    { ...loss, isAfterStrictLoss: true },
    { folder, system, found: [loss.name], fails, onProgress },
  ).run(60_000, {})
}

it('the tries of a loss do not make findings of its other symptoms', async () => {
  const { followed, others } = await followUpOfLoss(false)
  expect([followed.name, followed.followUp.smallest.faults > 0, others]).toEqual(['lost-write', true, []])
})

it('a finding no longer points to strict disks once a try has shown it without a power loss', async () => {
  const interim = []
  const { followed } = await followUpOfLoss(false, (soFar) => interim.push(soFar.followed))
  expect([interim[0].isAfterStrictLoss, followed.isAfterStrictLoss]).toEqual([undefined, undefined])
})

it('a tolerated loss does not hide an anomaly that fails the exploration', async () => {
  const { others } = await followUpOfLoss(true)
  expect(others).toContainEqual(expect.objectContaining({ kind: 'anomaly', ofTry: expect.any(String) }))
})
