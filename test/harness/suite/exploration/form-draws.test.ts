import { globSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { loadSearchSpace } from '../../../../harness/scenario/exploration/search-space.ts'
import { formsOf, repeatForm, runForm } from '../../../../harness/suite/exploration/form-draws.ts'
import { searchOf } from '../../../../harness/suite/exploration/search.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'

const FORM = 'uncommitted-write-rolled-back:leader-alone'
const FIRST_FINDING = { found: [], fails: () => true, budgetMs: 60_000 }
const formsFor = async (options) => formsOf(await loadSearchSpace(options))
const simulated = (bug) => prepareAttempts([FORM], { system: 'raft-kv', set: [`bug=${bug}`] }, 1)[0]

describe('the forms of an exploration', () => {
  it('begin with those that catch the most on a black box', async () => {
    const { early, others } = await formsFor({ system: 'consul' })
    expect([early[0].spec.form, early.length, others.length > 5]).toEqual(['first-read', 10, true])
  })

  it('are drawn for a definition that the user names by its file', async () => {
    const { early } = await formsFor({ system: join(import.meta.dirname, '../../../stores/hashicorp.ts') })
    expect(early).toHaveLength(10)
  })

  it('include no scenario that was written for a known bug', async () => {
    const { others } = await formsFor({ system: 'etcd', version: '3.5.16', powerLoss: true })
    expect(others.map(({ spec }) => spec.scenario)).toContain('power-loss-after-commit')
    expect(others.filter(({ scenario }) => scenario.upstream !== undefined)).toEqual([])
  })

  it('are left out if the user has chosen the faults', async () => {
    expect(await formsFor({ system: 'etcd', nemesis: 'kill' })).toEqual({ early: [], others: [], untested: [] })
  })
})

it('an exploration ends no draw at a violation if an anomaly is known', async () => {
  const stops = async (known) => {
    const { drawOf } = await searchOf({ system: 'etcd', workload: 'register', known })
    return drawOf(0).options.stopOnViolation
  }
  expect([await stops({ degraded: 'by design' }), await stops({ 'stale-read': 'a link' })]).toEqual([true, undefined])
})

describe('a form that is drawn', () => {
  it('has no finding on a correct store, and counts its faults', async () => {
    const { draw, operations } = await runForm(simulated('none'), { out: temporaryFolder() }, {})
    expect(operations).toBeGreaterThan(0)
    expect([draw.test.form, draw.findings, draw.doubt, draw.confirmed > 0]).toEqual([FORM, [], undefined, true])
  })

  it('has one finding for a broken guarantee, which its follow-up counts and no longer excuses', async () => {
    const form = simulated('no-conflict-truncation')
    const { draw, folder } = await runForm(form, { out: temporaryFolder() }, {})
    expect(draw.findings).toMatchObject([{ kind: 'anomaly', rows: [{ label: 'found' }, {}] }])
    const excused = { ...draw.findings[0], unspecified: 'The machine was overloaded.' }
    const { followed, others } = await repeatForm(form, excused, { ...FIRST_FINDING, folder }, {})
    expect(followed.unspecified).toBeUndefined()
    expect([followed.followUp, others, readdirSync(folder).includes('tries')]).toEqual([
      { tries: 3, hits: 3 },
      [],
      false,
    ])
  })

  it('keeps the first try that shows another finding than the one that is followed', async () => {
    const folder = temporaryFolder()
    const crash = { name: 'crash-out-of-range', kind: 'crash' }
    const form = simulated('no-conflict-truncation')
    const { followed, others } = await repeatForm(form, crash, { ...FIRST_FINDING, folder }, {})
    expect([followed.followUp, others]).toMatchObject([{ tries: 3, hits: 0 }, [{ kind: 'anomaly' }]])
    expect(globSync('*/*/report.html', { cwd: folder })).toEqual([`${others[0].ofTry}/report.html`])
  })
})
