import { describe, expect, it } from 'vitest'
import { htmlReport } from '../../reports/html/page.ts'
import { textReport } from '../../reports/text/run.ts'
import { invalidRun, validRun } from '../support/sample-run.ts'

/** A stored record has its fields in the order of the alphabet. */
const timings = {
  checksMs: 400,
  evidenceMs: 900,
  finalMs: 53_800,
  imagesMs: 0,
  mainMs: 20_200,
  recoveryMs: 3_400,
  removalMs: 600,
  startMs: 15_800,
}

describe('the wall time of a run', () => {
  it.each([validRun, invalidRun])('is in the verbose text, stage by stage in their order (%o)', (run) => {
    const { record, history } = run()
    const text = (verbose) => textReport({ ...record, timings }, history, { colour: false, verbose })
    expect(text(true).replace(/\s+/g, ' ')).toContain(
      'wall time 95.1 s images 0.0 s start of the cluster 15.8 s main phase 20.2 s healing and recovery 3.4 s ' +
        'final reads 53.8 s evidence 0.9 s removal 0.6 s checks 0.4 s',
    )
    expect(text(false)).not.toContain('wall time')
  })

  it('is on the page, unless the record has none', () => {
    const { record, history } = validRun()
    const page = htmlReport({ ...record, timings }, history)
    expect(page).toContain('The run took 95.1 s')
    expect(page).toContain('<dt>Final reads</dt><dd>53.8 s</dd>')
    expect(htmlReport(record, history)).not.toContain('Where the time went')
  })
})
