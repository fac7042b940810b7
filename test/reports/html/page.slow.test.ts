import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { CHECKERS } from '../../../checkers/index.ts'
import type { Anomaly, CheckResult } from '../../../harness/core/verdict.ts'
import { guaranteeText } from '../../../reports/guarantee-sentences.ts'
import { scaleTop } from '../../../reports/html/axis.ts'
import { htmlReport } from '../../../reports/html/page.ts'
import { hostileRun } from '../../support/sample-hostile.ts'
import { figure8Run } from '../../support/sample-inside.ts'
import type { SampleRun } from '../../support/sample-run.ts'
import { emptyRun, invalidRun, largeRun, unknownRun, validRun } from '../../support/sample-run.ts'
import { SAMPLE_WITNESSES } from '../../support/sample-witnesses.ts'

const page = ({ record, history }: SampleRun) => htmlReport(record, history)

const PAGES = [
  ['valid', page(validRun())],
  ['invalid', page(invalidRun())],
  ['unknown', page(unknownRun())],
  ['empty', page(emptyRun())],
  ['hostile', page(hostileRun())],
  ['simulated', page(figure8Run())],
] as const
const [[, valid], [, invalid], [, unknown], [, empty], [, hostile]] = PAGES

const VOID = new Set(['meta', 'link', 'input', 'rect', 'path', 'circle'])

/** Removes the content of the scripts and the packed operations, which legitimately contain words such as `undefined`. */
function withoutScripts(text: string): string {
  return text.replace(/(<script[^>]*>)[\s\S]*?<\/script>/g, '$1</script>').replace(/ data-packed="[^"]*"/, '')
}

/** Returns the names of elements with unbalanced tags. The page never omits an optional end tag. */
function unmatched(text: string): readonly string[] {
  const open: string[] = []
  const wrong: string[] = []
  for (const [, closes, name = '', , empty] of text.matchAll(/<(\/?)([a-z0-9]+)((?:\s+[\w-]+="[^"]*")*)\s*(\/?)>/g)) {
    if (closes === '/') {
      if (open.pop() !== name) wrong.push(name)
    } else if (empty !== '/' && !(VOID.has(name) && ['meta', 'link', 'input'].includes(name))) open.push(name)
  }
  return [...wrong, ...open]
}

describe.each(PAGES)('the page of the %s run', (_, text) => {
  it('loads no resources, and its content security policy allows only its own script and style sheet', () => {
    const [, policy = ''] = /http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(text) ?? []
    const [, style = ''] = /<style>([\s\S]*?)<\/style>/.exec(text) ?? []
    const scripts = [...text.matchAll(/<script([^>]*)>([\s\S]*?)<\/script>/g)]
    const hash = (part: string) => `sha256-${createHash('sha256').update(part).digest('base64')}`
    expect(policy.replaceAll('&#39;', "'")).toBe(
      `default-src 'none'; script-src '${hash(scripts.at(-1)?.[2] ?? '')}'; style-src '${hash(style)}'; base-uri 'none'; form-action 'none'`,
    )
    expect(scripts.slice(0, -1).map(([, attributes]) => attributes)).toEqual(
      _ === 'empty' ? [] : [' type="application/json" id="chart-data"'],
    )
    expect(text).not.toMatch(/<(iframe|object|embed|img|base|form|link)\b/i)
    expect(withoutScripts(text)).not.toMatch(/<[a-z]+[^>]*\s(src|srcset|action|style|on[a-z]+)=/i)
    const links = [...text.matchAll(/\shref="([^"]*)"/g)].map(([, link]) => link as string)
    for (const link of links) expect(link).toMatch(/^(#[a-z0-9-]+|[a-z]+\.jsonl?|nodes\/[^/]+\/)$/)
    expect(text).not.toMatch(/@import|url\(/)
  })

  it('has balanced opening and closing tags', () => {
    expect(unmatched(withoutScripts(text))).toEqual([])
  })

  it('never shows undefined, NaN, Infinity or [object Object]', () => {
    expect(withoutScripts(text)).not.toMatch(/undefined|NaN|Infinity|\[object/)
  })

  it('links only to sections that exist', () => {
    const ids = new Set([...text.matchAll(/\sid="([^"]*)"/g)].map(([, id]) => id))
    for (const [, id] of text.matchAll(/href="#([^"]*)"/g)) expect(ids).toContain(id)
  })

  it('is identical every time it is rendered', () => {
    const again = {
      valid: validRun,
      invalid: invalidRun,
      unknown: unknownRun,
      empty: emptyRun,
      hostile: hostileRun,
      simulated: figure8Run,
    }
    expect(page(again[_]())).toBe(text)
  })
})

const staleReadOf = (page: string) =>
  page.split('<article').find((part) => part.includes('<summary><b>stale-read</b>')) ?? ''

describe('the HTML report of a run', () => {
  it('shows the verdict as both a headline and a symbol', () => {
    for (const [text, word, symbol] of [
      [valid, 'Valid: no violation was found', '✓'],
      [invalid, 'An acknowledged write was lost', '✗'],
      [unknown, 'Unknown: nothing can be concluded', '?'],
    ] as const) {
      expect(text).toContain(`<h1 id="verdict">${word}</h1>`)
      expect(text).toContain(`aria-hidden="true">${symbol}</div>`)
    }
  })

  it('shows each witness as a sentence, one picture and a table', () => {
    for (const { anomaly } of SAMPLE_WITNESSES) expect(invalid).toContain(anomaly.sentence)
    expect(invalid.match(/<svg class="lanes"/g)).toHaveLength(SAMPLE_WITNESSES.length)
    expect(invalid).toContain('The operations of witness 1, by time of invocation')
    expect(invalid).toContain('<td class="mono">write 702</td><td class="mono">[9002, 702]</td><td>900</td><td>n1</td>')
  })

  it('counts all broken keys, not only those that it shows', () => {
    const { record, history } = invalidRun()
    const results = record.results.slice(0, 1).map((result) => ({ ...result, stats: { keys: 85, violatedKeys: 81 } }))
    expect(page({ record: { ...record, results }, history })).toContain('broken on 81 of 85 keys; 9 shown')
  })

  it('draws no vertical line through its first timeline, and only the contradicting operation in red', () => {
    const [picture = ''] = /<svg class="lanes"[\s\S]*?<\/svg>/.exec(invalid) ?? []
    expect(picture).not.toMatch(/<path [^>]*d="M[\d. ]+V/)
    expect(picture.match(/<rect class="strong"/g)).toHaveLength(1)
  })

  it('does not let a short burst of operations set the scale of a chart', () => {
    expect([scaleTop([...Array(50).fill(100), 5000]), scaleTop([0, 90, 100, 150]), scaleTop([])]).toEqual([150, 150, 0])
  })

  it('has a sentence that explains the guarantee of every checker', () => {
    // `stats` checks the test and no guarantee, so the table of guarantees leaves it out.
    for (const { name } of CHECKERS.filter((checker) => checker.name !== 'stats'))
      expect(guaranteeText({ checker: name, verdict: 'valid', anomalies: [], stats: {} }), name).toMatch(
        /^Held in this run: /,
      )
  })

  it('has no section "What broke" for a valid run', () => {
    expect(valid).not.toContain('What broke')
  })

  it('draws the bar of an operation open to the right only if its outcome is unknown', () => {
    const opens = [...invalid.matchAll(/<title>([^<]*)<\/title><path class="strong-open" d="M1088 [^"]*H1088"/g)]
    expect(opens.map(([, title]) => title?.split('\n')[0])).toEqual([
      'write 803 → unknown (timeout)',
      'read → never completed',
    ])
  })

  it('draws the faults that overlap a witness, and names a fault in a folded gap only in the text', () => {
    const [, picture = ''] = staleReadOf(invalid).split('<summary>')
    expect(picture).toContain('>partition leader (n3)</text>')
    expect(picture).not.toContain('kill')
    const lost = invalid.split('<article').find((part) => part.includes('<h3>lost-write'))
    expect(lost).not.toContain('>kill leader (n2)</text>')
    expect(lost).toContain('kill leader (n2) 6.050–11.000 s')
  })

  it('draws concurrent operations on the same key in a pale colour, and omits those on other keys', () => {
    const pale = [...staleReadOf(invalid).matchAll(/<title>([^<]*)<\/title><rect class="pale"/g)].map(
      ([, title]) => title ?? '',
    )
    expect(pale.length).toBeGreaterThanOrEqual(5)
    for (const title of pale) expect(title).toContain('key r7')
  })

  it('marks the end of a witness without counting the timeout of an unknown operation', () => {
    const [, mark] = /<title>nonlinearizable<\/title><path class="found" d="M([\d.]+)/.exec(invalid) ?? []
    // The anomaly's marker must be near pixel 611: its operations end at 34.095 s of 66.9 s, on an axis from pixel 118
    // to 1086. Counting the timeout at 39 s would put it at pixel 680.
    expect(Number(mark)).toBeGreaterThan(600)
    expect(Number(mark)).toBeLessThan(615)
  })

  it('joins the names of phases that are too close together into one label', () => {
    const { record, history } = validRun()
    // The run is stretched to an hour, so that all its phases begin within 20 pixels on the time axis.
    const text = page({ record: { ...record, durationNs: 3600e9 }, history })
    expect(text).toContain('>main, recovery</text>')
    expect(text).toContain('>final</text>')
    expect(text).not.toContain('>recovery</text>')
  })

  it('marks the phases of the run', () => {
    for (const phase of ['main', 'recovery', 'final']) expect(valid).toContain(`>${phase}</text>`)
  })

  it('gives the reasons for an unknown verdict, and lists what the run left out', () => {
    expect(unknown).toContain('kill was asked for and never in force')
    expect(unknown).toContain('its budget of 50 000 000 steps was spent')
    expect(unknown).toContain('clock-skew: this runtime has no port for clocks')
  })

  it('shows an empty run without charts', () => {
    expect(empty).toContain('No operation was recorded.')
    expect(empty).not.toContain('class="chart"')
  })

  it('names the role of each node, and the role that a fault targets', () => {
    const { record, history } = validRun()
    const roles = ['store', 'store', 'store', 'store', 'worker'].map((role) => ({ role }))
    const nemeses = [{ family: 'kill', target: 'one' as const, role: 'worker' }]
    const text = page({ record: { ...record, scenario: { ...record.scenario, roles, nemeses } }, history })
    expect(text).toContain('<dd>5: n1 store, n2 store, n3 store, n4 store, n5 worker</dd>')
    expect(text).toContain('<dd>kill worker</dd>')
  })

  it('has no links to node logs for a simulated system', () => {
    const { record, history } = validRun()
    const { version: _, ...scenario } = record.scenario
    expect(page({ record: { ...record, scenario }, history })).not.toContain('href="nodes/')
    expect(valid).toContain('href="nodes/n1/"')
  })

  it('keeps its links inside the folder of the run, even for a node named ".."', () => {
    expect(hostile).not.toMatch(/href="nodes\/\.+\//)
  })

  it('still renders, with a notice, if the operations of a witness are missing from the history', () => {
    const text = page({ record: invalidRun().record, history: emptyRun().history })
    expect(text).toContain('The operations of this witness are not in this history.')
  })

  it('says that an anomaly without client operations was seen inside the nodes', () => {
    const { record, history } = invalidRun()
    const inside = (anomaly: Anomaly): Anomaly => ({ ...anomaly, ops: [], whiteBox: true })
    const results = record.results.map((result) => ({ ...result, anomalies: result.anomalies.map(inside) }))
    const text = page({ record: { ...record, results }, history })
    expect(text).toContain('Seen inside the nodes: it names no operation of a client.')
    expect(text).not.toContain('not in this history')
  })

  it('writes versioned results and the names of statistics in words, and omits statistics that have their own section', () => {
    const { record, history } = invalidRun()
    const results = record.results.map((result) => ({
      ...result,
      stats: { model: 'versioned-register', observedAfterwards: 3, smallestMarginMs: 4 },
    }))
    const stats: CheckResult = { checker: 'stats', verdict: 'valid', anomalies: [], stats: { functions: { write: 8 } } }
    const text = page({ record: { ...record, results: [...results, stats] }, history })
    expect(text).toContain('<td class="mono">write “702”</td><td class="mono">ok (revision 9002)</td>')
    expect(withoutScripts(text)).not.toMatch(/→ \[\d+, \d+\]|observedAfterwards/)
    expect(text).toContain('smallest margin (ms):\u00a04')
    expect(text).not.toContain('{write: 8}')
  })

  it('stays below 4 MB for 100 000 operations, 1000 faults and 500 anomalies of 10 000 operations', () => {
    const text = page(largeRun(100_000))
    expect(Buffer.byteLength(text)).toBeLessThan(4_000_000)
    expect(text).toContain('the first 30 and the last 10')
    expect(text.match(/<rect class="band-/g)?.length).toBeLessThan(700)
  })
})
