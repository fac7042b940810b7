/** Tests on a real Kafka that a script's copies of the segments prove an overwritten record, also when the attempt is checked again. */
import { existsSync, globSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { describeWithEngine } from '../engine-gate.ts'

describeWithEngine('a scenario on Kafka', () => {
  it('proves from the files that a cut-off leader had a record, and later overwrote it', async () => {
    const out = temporaryFolder()
    const form = 'uncommitted-record-overwritten:partition'
    const { exitCode, stdout, stderr } = await ordeal(['guarantees', form, '--system', 'kafka', '--out', out, '--json'])
    expect(exitCode, stderr).toBe(0)
    const tries = JSON.parse(stdout)[0]
    const { facts, story, sequence } = tries.at(-1)
    const [had, replaced] = ['held-by-the-leader', 'overwritten-on-the-old-leader'].map(
      (name) => facts.find((fact) => fact.name === name).proofs[0],
    )
    expect(had).toMatchObject({
      node: story.roles.L,
      file: `copies/two-leaders/${replaced.file}`,
      offset: replaced.offset,
    })
    const ofLeader = sequence.steps.map(({ logs }) => logs.find(({ node }) => node === story.roles.L))
    expect(ofLeader[1].entries).toMatchObject([{ what: 'send 2' }])
    expect(ofLeader.at(-1).overwritten).toEqual(ofLeader[1].entries)
    const folder = dirname(join(out, globSync(`*/*-try${tries.length}/script.json`, { cwd: out })[0]))
    expect(existsSync(join(folder, 'evidence', had.node, had.file))).toBe(true)
    expect((await ordeal(['check', folder])).exitCode).toBe(0)
  }, 240_000)
})
