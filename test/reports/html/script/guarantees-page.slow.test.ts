import { describe, expect, it } from 'vitest'
import { scriptReport } from '../../../../reports/html/script/page.ts'
import { formsTable } from '../../../../reports/text/guarantees.ts'
import { pageOfForms, simulatedForms } from '../../../support/simulated-forms.ts'

const FORMS = simulatedForms([])
const HELD = FORMS.map(({ reported }) => reported)
const on = (system, forms) => forms.map((form) => ({ ...form, plan: { ...form.plan, system } }))
const BROKEN = simulatedForms(['leader-crash-after-commit:full'], 'vote-without-log-check').map(
  ({ reported }) => reported,
)
const headline = (forms) => /<h1 id="verdict">(.*?)<\/h1>/.exec(pageOfForms(forms))[1]

describe('the page of the guarantees', () => {
  it('has the two guarantees as headings, followed by Figure 8, and the lesson before the second one’s cases', () => {
    const page = pageOfForms(HELD)
    expect([...page.matchAll(/<h2 [^>]*>(.*?)<\/h2>/g)].map(([, title]) => title.slice(0, 32))).toEqual([
      'A committed entry survives its l',
      'An entry that was not committed ',
      'An earlier leader’s entry is saf',
    ])
    expect(page).toMatch(/id="not-committed".*may still be committed.*id="rolled-back-case"/s)
  })

  it('says that both guarantees held only if every case ran on every system', () => {
    expect(headline([...HELD, ...on('other', HELD)])).toBe('Both guarantees held on raft-kv and other')
    expect(headline([...HELD, ...on('other', HELD.slice(0, 2))])).toBe('The chosen scenarios held on raft-kv and other')
    expect(headline([...HELD, ...on('other', BROKEN)])).toBe('A violation was found on other')
    const missed = { ...HELD[0], results: [{ outcome: 'not reached', verdict: 'unknown', tries: 5, seconds: 1 }] }
    expect(headline([...HELD, ...on('other', [missed])])).toBe('Not everything was proved on other')
  })

  it('steps through the violated form, starting at the step that went wrong', () => {
    const page = pageOfForms([HELD[0], ...BROKEN])
    expect(page).toContain('aria-label="Steps of leader-crash-after-commit:full on raft-kv"')
    expect(page).toMatch(/<label class="step violated"[^>]*><input [^>]*checked=""><b>5</)
    expect(page).toMatch(/Step 5 of 7 · ✗ The violation shows here<\/small> <strong>Found: .*?Expected: /)
  })

  it('leads to the page of a rollback, which opens on the overwritten entry and gives the lesson after it', () => {
    const { record, history } = FORMS.find(({ name }) => name.includes('rolled-back'))
    expect(scriptReport(record, history)).toMatch(/overwrites[^>]*><input [^>]*checked="">.*may still be committed/s)
  })

  it('links every step to a place that exists on the page of its attempt', () => {
    const pages = new Map(FORMS.map(({ name, record, history }) => [name, scriptReport(record, history)]))
    for (const form of HELD) {
      const evidence = pageOfForms([form]).split('class="evidence"').slice(1)
      expect(evidence).toHaveLength(form.shown.record.sequence.steps.length)
      for (const part of evidence) {
        const links = [...part.split('</div>')[0].matchAll(/href="\.\/(.*?)\/report\.html#(.*?)"/g)]
        expect(links).not.toEqual([])
        for (const [, name, id] of links) expect(pages.get(name)).toContain(` id="${id}"`)
      }
    }
  })

  it('keeps the text of a user’s scenario as text', () => {
    const page = pageOfForms(on('<i>', [{ ...HELD[0], summary: '<script>', guarantee: 'mistyped' }]))
    expect(page).toContain('Other scenarios')
    expect(page.match(/<script>|<i>/g)).toEqual(['<script>'])
  })
})

describe('the terminal table of the guarantees', () => {
  it('puts each form under its guarantee, with a sentence on its situation or on what was found', () => {
    expect(formsTable([HELD[4], ...BROKEN], false).split('\n')).toEqual([
      'Totals: 7 writes acknowledged, at least 1 lost; stale reads not counted',
      '  separately.',
      '',
      'A committed entry survives its leader’s crash',
      expect.stringMatching(/^✗ guarantee violated {2}leader-crash-after-commit:full /),
      expect.stringMatching(/^ {2}n\d voted for n\d, whose log was behind its own\.$/),
      '',
      'An entry that was not committed is rolled back, or committed later by a new',
      'leader',
      expect.stringMatching(/^✓ guarantee held +minority-write-rolled-back:server-answers /),
      '  The leader answers with an error and crashes; its successor lacks the entry.',
      '',
    ])
    expect(formsTable([HELD[4], ...on('other', BROKEN)], false)).toContain('✗ guarantee violated  other    leader')
  })
})
