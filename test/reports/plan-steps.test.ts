import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { htmlReport } from '../../reports/html/page.ts'
import { junitReport } from '../../reports/junit.ts'
import { textReport } from '../../reports/text/run.ts'
import { stepLines } from '../../reports/text/steps.ts'
import { writeReports } from '../../reports/write.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { longPlanRun, missedPlanRun, planFault, planRun, planStep } from '../support/sample-plans.ts'
import { invalidRun, validRun } from '../support/sample-run.ts'

const terminal = ({ record, history }, options = {}) => textReport(record, history, { colour: false, ...options })
const page = ({ record, history }) => htmlReport(record, history)
const words = (markup) => markup.replace(/<(script|style).*?<\/\1>|<[^>]*>/gs, ' ').replace(/\s+/g, ' ')
const section = (run, id) => words(new RegExp(`id="${id}".*?</section>`, 's').exec(page(run))[0])

describe('the report of a run with a plan', () => {
  it('lists each step on the terminal with its times and its line, and does not count a wait for a role as lateness', () => {
    const text = terminal(planRun()).replace(/\s+/g, ' ')
    expect(text).toContain('3 nodes · plan failover · seed 7')
    expect(text).toContain(
      'injected 3 faults, healed 2 and waited for 1 event; steps began at most 40.0 ms late (failover.yaml:2)',
    )
    expect(text).toContain(
      'at 9.240 s fault began: kill leader (not old) (n2), from failover.yaml:2; 40.0 ms late; waited 1.2 s for a node',
    )
    expect(text).toContain(
      'at 13.800 s the plan saw the event it waited for: a new leader (n3), from failover.yaml:4; the event was at 13.500 s',
    )
    expect(text).toContain('cut n1 -> n2, from failover.yaml:4; 25 flaps, 24 confirmed')
  })

  it('names a step by its number if its plan has no file', () => {
    const { record, history } = planRun()
    const steps = record.steps.map((step) => ({ ...step, place: { ...step.place, file: 'inline plan' } }))
    const text = terminal({ record: { ...record, steps }, history }).replace(/\s+/g, ' ')
    expect(text).toContain('40.0 ms late (step 2 of the plan)')
    expect(text).toContain('kill leader (not old) (n2); 40.0 ms late')
  })

  it('lists each step on the page, and names each fault by what its step asked for', () => {
    expect(section(planRun(), 'plan')).toContain(
      'planned 8.000 s began 9.240 s 40.0 ms late took 9.0 ms kill leader (not old) waited 1.2 s for a node with its role on n2 fault 1 failover.yaml:2',
    )
    const faults = section(planRun(), 'faults')
    expect(faults).toContain('isolate leader partition · failover.yaml:1 n1 in force')
    expect(faults).toContain('failover.yaml:4 · flap: 100 ms n1 → n2, one-way')
    expect(section(planRun(), 'tested')).toContain('Faults plan failover')
  })

  it('stays short with thousands of steps, and still shows the one that was late', () => {
    const run = longPlanRun(700)
    const lines = terminal(run).trimEnd().split('\n')
    expect(lines.length).toBeLessThanOrEqual(24)
    expect(lines.join('\n')).toMatch(
      /22\.443 s +fault began: pause one \(n3\), from failover.yaml:2; 1\.5 s late\n +and 1\u202f3\d\d more/,
    )
    const [open, folded] = section(run, 'plan').split('The first 1 000 steps')
    expect(open).toMatch(/700 × .* at worst 1\.5 s late pause one .* began 22\.443 s 1\.5 s late/)
    expect(open.length).toBeLessThan(1000)
    expect(folded).toContain('And 400 more in record.json.')
  })

  it('gives the reason for an unknown verdict once, and does not say that no faults were asked for', () => {
    const reason = 'failover.yaml:4: its trigger never fired'
    const run = missedPlanRun(reason)
    for (const text of [terminal(run), terminal(run, { verbose: true }), words(page(run))]) {
      expect(text.split(reason)).toHaveLength(2)
      expect(text).not.toMatch(/none were asked for|none planned|Faults none Clients|guarantees held/i)
    }
    expect(junitReport(run.record)).toContain(`<error type="unknown" message="${reason}">`)
  })

  it('does not cut the advice off a long reason', () => {
    const run = missedPlanRun(`${'x.yaml:1: a step was late; '.repeat(25)}Raise the tolerance.`)
    for (const text of [terminal(run, { verbose: true }), page(run)])
      expect(words(text)).toContain('Raise the tolerance.')
  })

  it("keeps the user's text from becoming markup or terminal codes", () => {
    const evil = '<img src=x>\u001b[2J\n'
    const step = planStep(1, 'inject', evil, [evil], 1, 5, { fault: 0, plan: evil, place: { file: evil, line: 1 } })
    const scenario = { ...planRun().record.scenario, plans: [{ name: evil }] }
    const faults = [planFault(0, 'cut', [evil], 1, 2, { chosen: [evil], parameters: { from: [evil], to: [evil] } })]
    const run = planRun({ steps: [step], scenario, faults })
    expect(page(run) + junitReport(run.record)).not.toContain('<img')
    expect(page(run) + terminal(run) + terminal(run, { verbose: true })).not.toContain('\u001b')
    expect(page(run)).toContain('&lt;img src=x&gt;')
  })
})

describe('the pointers to plan.yaml and to ordeal shrink', () => {
  const written = ({ record, history }, hasPlanFile) => {
    const folder = temporaryFolder()
    if (hasPlanFile) writeFileSync(join(folder, 'plan.yaml'), '[]')
    expect(writeReports(folder, record, history)).toEqual([])
    return ['report.html', 'junit.xml'].map((file) => readFileSync(join(folder, file), 'utf8'))
  }

  it('are in every report of an invalid run', () => {
    const planPath = 'runs/a b/plan.yaml'
    const paths = { planPath, reportPath: 'runs/a b/report.html' }
    const texts = [false, true].map((verbose) => terminal(invalidRun(), { ...paths, verbose }))
    for (const text of [...written(invalidRun(), true), texts[1]]) expect(text).toContain('plan.yaml')
    for (const text of written(invalidRun(), true)) expect(text).toMatch(/ordeal shrink (\/|FOLDER|\.)/)
    for (const text of texts) expect(text).toContain("ordeal shrink 'runs/a b'\n")
  })

  it('do not offer to shrink a run whose damage came before the first fault', () => {
    const { record, history } = invalidRun()
    const late = record.faults.map((fault) => ({ ...fault, phases: { planned: 99e9, applied: 99e9, verified: 99e9 } }))
    const run = { record: { ...record, faults: late }, history }
    const text = terminal(run, { planPath: 'a/plan.yaml', reportPath: 'a/report.html', verbose: true })
    expect(text).toContain('before the first fault')
    for (const each of [...written(run, true), text]) expect(each).not.toContain('ordeal shrink')
  })

  it('do not offer to shrink a valid run', () => {
    const [html] = written(validRun(), true)
    expect(html).toContain('<a href="plan.yaml">')
    expect(html).not.toContain('ordeal shrink')
  })

  it('are absent for a run of an earlier release, which has no such file', () => {
    for (const text of [...written(invalidRun(), false), terminal(invalidRun())])
      expect(text).not.toContain('plan.yaml')
  })
})

it('shows no heal without its fault in a shortened table of steps', () => {
  const steps = [0, 1, 2, 3, 4].flatMap((fault) => [
    planStep(1, 'inject', 'pause', [`n${fault}`], 2 * fault, 0, { fault }),
    planStep(1, 'heal', 'heal pause', [`n${fault}`], 2 * fault + 1, 10 * fault, { fault }),
  ])
  const shown = stepLines(steps, 80, 5).flatMap((line) => /fault (.*), from/.exec(line)?.[1] ?? [])
  expect(shown).toEqual(['began: pause (n3)', 'ended: pause (n3)', 'began: pause (n4)', 'ended: pause (n4)'])
})
