import { describe, expect, it } from 'vitest'
import { combine } from '../../harness/suite/combine.ts'
import { codeQualityReport } from '../../reports/suite/annotations.ts'
import { bugReport } from '../../reports/suite/exploration/bug-report.ts'
import { analysisPage } from '../../reports/suite/exploration/page.ts'
import { groupsOf } from '../../reports/suite/exploration/sentences.ts'
import { suiteJunit } from '../../reports/suite/junit.ts'
import { suitePage } from '../../reports/suite/page.ts'
import { suiteSummary } from '../../reports/suite/summary.ts'
import { suiteText } from '../../reports/suite/text.ts'
import { drawEntry, finding, journalOf, resultOf, SMALLEST, TEST, UNDECIDED } from '../support/explorations.ts'
import { elements, parseXml } from '../support/well-formed-xml.ts'

const LOSS = finding('lost-write', {
  rank: 0,
  bugs: ['a member skips a write (#1)'],
  followUp: { tries: 5, smallest: SMALLEST },
})
const CRASH = finding('crash-panic-abcdef', { followUp: { tries: 4 } })
const OPEN = finding('stale-read', { unspecified: 'The promises do not cover disk.' })
const ENTRIES = [
  drawEntry(1, [LOSS, CRASH]),
  drawEntry(2, [OPEN]),
  drawEntry(3),
  drawEntry(4, [], { doubt: UNDECIDED }),
]
const RESULT = resultOf(ENTRIES)
const shownIn = ({ cells }) => groupsOf(cells[0].exploration).counting

describe('the analysis of an exploration', () => {
  it('says what another workload showed under the same name, on the page and in the terminal', () => {
    const ofWatch = finding('lost-write', { rows: [{ label: 'what', text: 'The key <k> was lost.' }] })
    const result = resultOf([drawEntry(1, [LOSS]), drawEntry(2, [ofWatch], { test: { ...TEST, workload: 'watch' } })])
    expect(suiteText(result, 'out/index.html').replace(/\s+/g, ' ')).toContain(
      'It also came under the workload watch (seed 2), where it may have a different cause.',
    )
    expect(analysisPage(result, result.cells[0])).toMatch(
      /a\/run-2\/[^>]*>Seed 2<\/a>, with watch: The key &lt;k&gt; was lost\./,
    )
  })

  it('names the setting that the other run lacked, if both had the same workload', () => {
    const java = { test: { ...TEST, workloadSettings: ['client=java'] } }
    const result = resultOf([drawEntry(1, [LOSS], java), drawEntry(2, [finding('lost-write')])])
    expect(suiteText(result, 'out/index.html').replace(/\s+/g, ' ')).toContain(
      `It also came under the workload ${TEST.workload} without client=java (seed 2),`,
    )
    expect(analysisPage(result, result.cells[0])).toContain(`Seed 2</a>, with ${TEST.workload} without client=java:`)
  })

  it('names in the terminal all the unspecified damage that came in the same runs', () => {
    const both = [OPEN, { ...OPEN, name: 'aborted-read' }]
    expect(suiteText(resultOf([drawEntry(1, both), drawEntry(2, both)]), 'out/index.html')).toMatch(
      /\(stale-read\).*\(aborted-read\)/s,
    )
  })

  it('says so if the run of another workload broke no promise', () => {
    const open = finding('lost-write', { unspecified: 'The power failed.' })
    const result = resultOf([drawEntry(1, [LOSS]), drawEntry(2, [open], { test: { ...TEST, workload: 'watch' } })])
    expect(suiteText(result, 'out/index.html').replace(/\s+/g, ' ')).toContain('watch (seed 2, which broke no promise)')
    expect(analysisPage(result, result.cells[0])).toContain('The power failed.')
  })

  it('says that a finding came on a disk that is stricter than ext4, if all its runs did', () => {
    const test = { ...TEST, settings: ['file-system=posix'] }
    const findings = [LOSS, { ...CRASH, isAfterStrictLoss: true }]
    const result = resultOf([drawEntry(1, findings, { test })])
    const [shrunk, whole] = shownIn(result).map((each) => bugReport(each, result.cells[0].exploration))
    const texts = [shrunk, whole, analysisPage(result, result.cells[0]), suiteText(result, 'out/index.html')]
    expect(texts.map((text) => text.includes('POSIX'))).toEqual([false, true, true, true])
    const alsoOnExt4 = resultOf([drawEntry(1, findings, { test }), drawEntry(2, [CRASH])])
    expect(suiteText(alsoOnExt4, 'out/index.html')).not.toContain('POSIX')
  })

  it('joins the faults that are not possible in the terminal, and gives each reason on the page', () => {
    const impossible = ['cpu', 'rate'].map((type) => ({ what: [type], why: `It has no ${type}.`, isImpossible: true }))
    const [cell] = RESULT.cells
    const exploration = { ...cell.exploration, untested: [...impossible, ...cell.exploration.untested] }
    const result = { ...RESULT, cells: [{ ...cell, exploration }] }
    expect(suiteText(result, 'out/index.html')).toContain(`
  untested       power and disk: To allow them, add --power-loss.
                 cpu and rate: This is not possible here. The analysis says why.
`)
    expect(analysisPage(result, result.cells[0])).toContain('It has no rate.')
  })

  it('ends the output of the terminal', () => {
    expect(suiteText(RESULT, 'out/index.html')).toBe(`
✗ 2 findings in 3 runs of store 1.0
  1   Seen: lost-write
      lost-write: 1 of 4 draws; came again with 1 fault (kill leader at 2s) in 2
      of 3 tries
      It has the symptom of a known bug: a member skips a write (#1).
      ordeal run out/a/run-1/shrunk/1 --repeat 5
  2   Seen: crash-panic-abcdef
      crash-panic-abcdef: 1 of 4 draws; did not come again in 4 tries
      Each seed that showed it also showed lost-write.
      ordeal run out/a/run-1 --repeat 5
  unspecified    Seen: stale-read (stale-read), in 1 of 4 draws. The promises do
                 not cover disk.
  no conclusion  1 of 4 draws (1 no-final-read)
                 For example: the final reads are missing
  never reached  No run showed that a node installed a snapshot.
                 No run had the workload watch.
                 No run had the fault partition or members in force.
  untested       power and disk: To allow them, add --power-loss.
  analysis       out/index.html
`)
  })

  it('has its findings, the unspecified damage, what was tested and what never happened on one page, in that order', () => {
    const text = analysisPage(RESULT, RESULT.cells[0]).replace(/^.*<main>/s, '')
    const parts = [
      '2 findings in 3 runs',
      'The smallest plan',
      'log of lost-write',
      'Draft of a bug report',
      'log of crash-panic',
    ]
    const later = [
      'Damage under unspecified conditions',
      'log of stale-read',
      'What was tested',
      'the final reads are missing',
      'No run showed that a node installed',
      '--power-loss',
    ]
    expect(text).toMatch(new RegExp([...parts, ...later].join('.*'), 'is'))
  })

  it('says how to shrink a finding only if one has had no follow-up', () => {
    const texts = [resultOf([drawEntry(1, [finding('stale-read')])]), RESULT].map((each) =>
      suiteText(each, 'index.html'),
    )
    expect(texts.map((text) => text.includes('ordeal shrink'))).toEqual([true, false])
  })

  it('says so if all damage was unspecified', () => {
    expect(suiteText(resultOf([drawEntry(1, [OPEN])]), 'index.html')).toContain(
      '✓ No finding in 1 run of store 1.0, but damage under unspecified conditions',
    )
  })

  it('shows two symptoms as one finding only if they came together several times, and never apart', () => {
    const pair = [finding('not-recovered', { rank: 1 }), finding('unexpected-exit', { rank: 2 })]
    const namesIn = (...runs) =>
      shownIn(resultOf(runs.map((each, seed) => drawEntry(seed, each)))).map(({ name, companions }) => [
        name,
        companions.length,
      ])
    expect(namesIn(pair, pair)).toEqual([['not-recovered', 1]])
    expect(namesIn(pair)).toHaveLength(2)
    expect(namesIn(pair, pair, [pair[1]])).toHaveLength(2)
  })

  it('names a worse finding only if that came in every draw of the lesser one', () => {
    const sentence = 'Each seed that showed it also showed lost-write.'
    expect(suiteText(RESULT, 'index.html').replace(/\s+/g, ' ').split(sentence)).toHaveLength(2)
    expect(analysisPage(RESULT, RESULT.cells[0])).toContain(sentence)
    const apart = resultOf([...ENTRIES, drawEntry(5, [CRASH])])
    expect(analysisPage(apart, apart.cells[0])).not.toContain('Each seed that showed it also showed')
  })

  it('gives every finding of a run to JUnit, the summary and the annotations', () => {
    const cases = elements(parseXml(suiteJunit(RESULT)), 'testcase')
    expect(cases.map((each) => [each.attributes.name, elements(each, 'failure').length])).toEqual([
      [LOSS.name, 1],
      [CRASH.name, 1],
      [OPEN.name, 0],
      ['search', 0],
    ])
    for (const text of [suiteSummary(RESULT), codeQualityReport(RESULT)])
      expect(text).toMatch(/lost-write.*crash-panic-abcdef/s)
  })

  it('tells CI which stored run repeats a finding that only a try showed', () => {
    const result = resultOf([drawEntry(1, [{ ...CRASH, ofTry: 'tries/7' }])])
    for (const text of [suiteJunit(result), suiteSummary(result), codeQualityReport(result)])
      expect(text).toMatch(/may not show it\. To repeat that try, give ordeal run \S+\/tries\/7, /)
  })

  it('has a page of its own beside other cells', () => {
    const journal = journalOf([...ENTRIES, { cell: 1, seed: 1, verdict: 'valid', status: 'passed', seconds: 1 }])
    const result = combine([
      { ...journal, plan: { ...journal.plan, cells: [...journal.plan.cells, { name: 'kill', line: 2, seeds: [1] }] } },
    ])
    expect(suitePage(result)).toContain('<a href="analysis-1.html">store</a>: 2 findings in 3 runs')
    expect(suiteText(result, 'out/index.html')).toMatch(/analysis +out\/analysis-1.html\n\n✗ FAILED/)
  })

  it("keeps a server's text from becoming markup", () => {
    const hostile = '<script>alert(1)</script> ```\n# [a](http://127.0.0.1)'
    const result = resultOf([
      drawEntry(1, [
        finding('crash-a', { headline: hostile, evidence: hostile, rows: [{ label: 'what', text: hostile }] }),
      ]),
    ])
    expect(analysisPage(result, result.cells[0])).not.toContain('<script>alert')
    const lines = bugReport(shownIn(result)[0], result.cells[0].exploration).split('\n')
    expect(lines.filter((line) => !line.startsWith('    ') && /(?<!\\)(<script|`|\[a)/.test(line))).toEqual([])
  })
})

describe('the draft of a bug report', () => {
  it('has the smallest plan with its command, or else the command of the whole test', () => {
    const [small, whole] = shownIn(RESULT).map((each) => bugReport(each, RESULT.cells[0].exploration))
    expect(small).toMatch(
      /^# store 1.0: Seen: lost-write\n.* {4}log of lost-write.*1 of 4 draws.*2 of 3 runs.* {4}steps: .* {4}ordeal run --nemesis .\/plan.yaml\n$/s,
    )
    expect(whole).toMatch(/It did not come again in 4 tries\..*register on 3 nodes.* {4}ordeal run --seed 1\n$/s)
  })
})
