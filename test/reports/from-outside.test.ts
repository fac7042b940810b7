import { describe, expect, it } from 'vitest'
import { formOf } from '../../reports/form-attempts.ts'
import { guaranteesJunit } from '../../reports/guarantees-junit.ts'
import { scriptReport } from '../../reports/html/script/page.ts'
import { formsTable, formText } from '../../reports/text/guarantees.ts'
import { heldScript, outsideScript } from '../support/sample-script.ts'
import { pageOfForms } from '../support/simulated-forms.ts'

const { record: VIOLATED, history } = outsideScript()
const reported = (record) => ({
  ...formOf(record.plan, [[{ record, folder: 'x' }]]),
  summary: 'all crash',
  guarantee: 'survives',
})
const unwrapped = (text) => text.replaceAll(/\s+/g, ' ')
const textOf = (page) => unwrapped(page.replaceAll(/<style.*?<\/style>|<.*?>/gs, ' '))
const POWER = { system: 'mine', name: 'survives:power-loss', reason: 'runs only with --power-loss' }

describe.each([
  ['the page of the attempt', (record) => textOf(scriptReport(record, history))],
  ['the page of the guarantees', (record) => textOf(pageOfForms([reported(record)]))],
  ['the text of one form', (record) => unwrapped(formText(reported(record), false))],
  ['the closing table', (record) => unwrapped(formsTable([reported(record)], false))],
  ['JUnit', (record) => guaranteesJunit([reported(record)])],
])('for a form from outside, %s', (_, render) => {
  it.each([
    ['logs', /parsed logs\. .* not when it synced/i],
    ['markers', /a marker in the nodes’ files\. .* not that it was synced/i],
    ['cuts', /measured cuts alone\. Nothing shows which nodes stored the tested write/i],
  ])('names the evidence of %s and its limit, and speaks of logs only if they were read', (evidence, limit) => {
    for (const result of [{}, { outcome: 'held', verdict: 'valid' }]) {
      const text = render({ ...VIOLATED, ...result, evidence })
      expect(text).toMatch(limit)
      expect(/\blogs?\b/.test(text)).toBe(evidence === 'logs')
    }
  })

  it('marks the usual cause as a guess, and makes none without a violation', () => {
    expect(render(VIOLATED)).toMatch(/\(a guess\): A new leader reads \S+early\S+ Usual cure: Wait for a barrier\./)
    expect(render({ ...VIOLATED, outcome: 'not reached', verdict: 'unknown' })).not.toContain('barrier')
  })

  it('keeps the end of a long finding', () => {
    const facts = VIOLATED.facts.map((fact) => ({ ...fact, sentence: `${'and so on, '.repeat(40)}which is the point` }))
    expect(render({ ...VIOLATED, facts })).toContain('which is the point')
  })
})

it('a compose project is named by its file, and its nodes by their services', () => {
  const attached = { compose: 'compose.yaml', containers: ['east', 'west', 'north'] }
  const record = { ...VIOLATED, plan: { ...VIOLATED.plan, system: 'attached', attached } }
  expect(pageOfForms([reported(record)])).toContain('A violation was found on compose.yaml')
  expect(scriptReport(record, history)).toContain('href="nodes/west/"')
})

describe('what was not tested', () => {
  it.each([
    ['on the page', (forms, leftOut) => textOf(pageOfForms(forms, leftOut))],
    ['in the terminal', (forms, leftOut) => unwrapped(formsTable(forms, false, leftOut))],
  ])('is listed %s, with the blind spots only for a system that had no other forms', (_, render) => {
    const [outside, inside] = [VIOLATED, heldScript().record].map(reported)
    const text = render([outside, inside], [POWER])
    expect(text).toMatch(
      /held on mine is no proof.* catch \d+ of the \d+ deliberate bugs.* none of those in .*changes of membership/,
    )
    expect(text).toContain('survives:power-loss runs only with --power-loss (mine).')
    expect(text).toContain('files, in 1 form on mine.')
    expect(render([{ ...outside, plan: inside.plan }, inside], [])).not.toMatch(/not tested/i)
  })

  it('is skipped in JUnit, even if the expectation is met', () => {
    const xml = guaranteesJunit([reported(VIOLATED)], { isMet: true, sentence: '' }, [POWER])
    expect(xml).toContain('<skipped message="survives:power-loss runs only with --power-loss"/>')
  })
})

describe('the picture of the nodes', () => {
  const [picture] = /Step 9 of 9.*?<\/figure>/s.exec(scriptReport(VIOLATED, history))

  it('joins two running nodes only if one group has both', () => {
    expect(picture).toContain('Cut links: n1–n3, n1–n5, n2–n3 and n3–n5.')
    expect(picture.match(/class="link-open"/g)).toHaveLength(2)
  })

  it('tells measured holders from deduced ones', () => {
    expect([...picture.matchAll(/class="slot chip.*?<\/span>/g)].map(([chip]) => textOf(`<${chip}`).trim())).toEqual([
      '★ has the write found in its files',
      '★ has the write deduced',
      'lacks it not found in its files',
      'lacks it deduced',
      '★ had the write reads do not show it',
    ])
  })

  it.each([
    ['store-$1', 'store-2 (2)', '>2</text>'],
    ['$1-store', '2-store (B)', '>B</text>'],
  ])('abbreviates names of the form %s, and explains that in the table', (form, row, mark) => {
    const sequence = JSON.parse(JSON.stringify(VIOLATED.sequence).replaceAll(/\bn(\d)/g, form))
    const page = scriptReport({ ...VIOLATED, sequence }, history)
    expect(page).toContain(row)
    expect(page).toContain(mark)
  })

  it('is on the page of the guarantees for every form of a case', () => {
    const page = pageOfForms([reported(VIOLATED), reported(outsideScript('cuts', 3).record)])
    expect(page.match(/steps-\d(?="[^>]* checked)/g)).toEqual(['steps-0', 'steps-1'])
  })
})
