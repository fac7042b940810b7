import { describe, expect, it } from 'vitest'
import { scriptReport } from '../../../../reports/html/script/page.ts'
import { heldScript, type SampleScript, stoppedScript, violatedScript } from '../../../support/sample-script.ts'

const pageOf = ({ record, history }: SampleScript) => scriptReport(record, history)
const count = (page: string, part: string) => page.split(part).length - 1

describe('the page of a directed scenario', () => {
  it('says that the guarantee held, and lists each fact as proved', () => {
    const sample = heldScript()
    const page = pageOf(sample)
    expect(pageOf({ ...sample, record: { ...sample.record, summary: 'a write survives (Raft paper 5.4)' } })).toContain(
      '<h1 id="verdict">The guarantee held: a write survives</h1>',
    )
    expect(count(page, '✓ proved')).toBe(sample.record.facts.length)
    for (const { name } of sample.record.facts) expect(page).toContain(`<th scope="row">${name}</th>`)
    expect(page).toContain('may still be committed')
  })

  it('says that the guarantee was violated, and marks a fact as refuted', () => {
    const page = pageOf(violatedScript())
    expect(page).toContain('<h1 id="verdict">The guarantee is violated: ')
    expect(page).toContain('✗ refuted')
    // The write was acknowledged, so the warning about unknown writes is absent.
    expect(page).not.toContain('may still be committed')
  })

  it.each([
    ['invalid', 'A checker found a violation', '✗ invalid'],
    ['unknown', 'Undecided', '? undecided'],
  ])(
    'does not say that the guarantee held if its facts are proved but a checker says %s',
    (verdict, headline, title) => {
      const { record, history } = heldScript()
      const anomalies = verdict === 'invalid' ? [{ name: 'stale-read', sentence: 'a read was stale', ops: [] }] : []
      const page = scriptReport(
        { ...record, verdict, results: [{ checker: 'linearizability', verdict, anomalies, stats: {} }] },
        history,
      )
      expect(page).toContain(`<h1 id="verdict">${headline}</h1>`)
      expect(page).toContain(`<title>${title}`)
      expect(page).not.toContain('guarantee held')
      expect(page.split('What was proved')[0].includes('a read was stale')).toBe(verdict === 'invalid')
    },
  )

  it('shows the escaped reason why a script stopped early, and marks no fact as proved', () => {
    const page = pageOf(stoppedScript())
    expect(page).toContain('<h1 id="verdict">Not reached</h1>')
    expect(page).toContain('no leader &lt;b&gt;came&lt;/b&gt;')
    expect(page).not.toContain('✓ proved')
  })

  it('shows the logs of all members at each key moment, and highlights the entry under test', () => {
    const sample = heldScript()
    const page = pageOf(sample)
    expect(count(page, '<table class="log">')).toBe(sample.record.logs.length)
    expect(page).toContain('when each entered term 4')
    expect(page).toContain('class="entry term-1 subject"')
    expect(page).toContain('>n1<small class="role">S1 in Figure 8<')
    expect(page).toContain('another node has another entry here')
  })

  it('shows the steps of the script between the messages, and labels a dropped message', () => {
    const { record, history } = heldScript()
    const messages = record.messages.map((each, i) => (i === 0 ? { ...each, fate: 'dropped' as const } : each))
    const page = scriptReport({ ...record, messages }, history)
    for (const { name } of record.story.moments) expect(page).toContain(`>${name.replace(/S(\d)/, 'n$1')}</text>`)
    expect(page).toContain('append (1, 2) commit 1: dropped</text>')
  })

  it('draws every message, and links each fact to the messages and operations that prove it', () => {
    const { record, history } = heldScript()
    const page = scriptReport(record, history)
    for (const { n } of record.messages) expect(page).toContain(`id="message-${n}"`)
    const links = [...page.matchAll(/href="#((?:op|message)-\d+)"/g)].map(([, anchor]) => anchor)
    expect(links.length).toBeGreaterThan(3)
    for (const anchor of links) expect(page).toContain(`id="${anchor}"`)
  })

  it('shows the seed and simulated time of a simulated attempt, and has no links to server logs', () => {
    const { record, history } = heldScript()
    const { version: _, ...plan } = record.plan
    const page = pageOf({ record: { ...record, plan: { ...plan, system: 'raft-kv', seed: 7 } }, history })
    expect(page).toContain('<dt>Seed</dt><dd>7</dd>')
    expect(page).toContain('<dt>Simulated time</dt><dd>10.1 s</dd>')
    expect(page).toContain('href="evidence/n1/"')
    expect(page).not.toContain('href="nodes/')
    expect(page).toContain('· raft-kv ·')
  })

  it('replaces a role by its node only in the names that the script noted', () => {
    const { record, history } = heldScript()
    const facts = [{ ...record.facts[0], sentence: "the key S1 changed before 'killed S1'" }]
    expect(scriptReport({ ...record, facts }, history)).toContain('the key S1 changed before &#39;killed n1&#39;')
  })

  it('loads no resources and has no script but its player', () => {
    for (const sample of [heldScript(), violatedScript(), stoppedScript()]) {
      const page = pageOf(sample)
      expect(page.match(/<script.*/g)).toEqual(["<script>'use strict';"])
      expect(page).not.toMatch(/<img|<link rel="stylesheet"|https?:\/\//)
      expect(page).toContain('default-src &#39;none&#39;')
    }
  })
})
