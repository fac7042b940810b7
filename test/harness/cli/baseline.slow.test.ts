import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const STALE = { nemesis: 'partition', time: '8s', settings: { reads: 'serializable' } }
const GATE = '--baseline ~/main --fail-on-new'
const ending = (exitCode, text) => ({ exitCode, stdout: expect.stringContaining(text) })

describe('--fail-on-new', () => {
  let folder = ''
  beforeEach(() => {
    folder = temporaryFolder()
  })
  const command = (line) => ordealHere(line.replaceAll('~', folder).split(' '), { GITHUB_STEP_SUMMARY: '' })
  const suite = (cell, options = `${GATE} --out ~/branch`) => {
    writeFileSync(join(folder, 'suite.json'), JSON.stringify({ rate: 15, seeds: [1], include: [cell] }))
    return command(`suite ~/suite.json ${options}`)
  }

  it('fails if known is deleted while the bug remains', async () => {
    await suite({ ...STALE, known: { 'stale-read': 'bug 12' } }, '--out ~/main')
    expect(await suite(STALE)).toMatchObject(ending(1, 'no longer listed as known'))
  })

  it('excuses nothing in a cell with expect', async () => {
    await suite(STALE, '--out ~/main')
    expect(await suite({ ...STALE, expect: 'valid' })).toMatchObject(ending(1, 'the cell expects valid'))
  })

  it('stays red if it is repeated on its own result', async () => {
    await suite(STALE, `${GATE} --out ~/main/.`)
    expect(await suite(STALE, `${GATE} --out ~/main`)).toMatchObject(ending(1, 'its own baseline'))
  })

  it('follows a renamed cell through shards, and stays green if the merge replaces its baseline', async () => {
    await suite({ ...STALE, name: 'old' }, '--out ~/main')
    for (const i of [1, 2]) await suite({ ...STALE, name: 'new' }, `--shard ${i}/2 --out ~/shards`)
    expect(await command(`merge ~/shards ${GATE} --out ~/main`)).toMatchObject(ending(0, "baseline's cell 'old'"))
    expect(await command(`merge ~/shards ${GATE} --out ~/main`)).toMatchObject({ exitCode: 0 })
  })

  it('notices an outage that grew, beside a longer one without a majority', async () => {
    const nemesis = [
      { at: '2s', partition: 'leader', direction: 'inbound', for: '8s' },
      { at: '13s', kill: 'all', for: '20s' },
    ]
    const cell = { name: 'failover', rate: 60, maxOutage: '500ms', deadline: '200ms', nemesis }
    expect(await suite(cell, '--out ~/main')).toMatchObject(ending(1, 'long-outage'))
    expect(await suite(cell)).toMatchObject({ exitCode: 0 })
    expect(await suite({ ...cell, settings: { 'check-quorum': 'off' } })).toMatchObject(ending(1, 'the outage grew'))
  })
})
