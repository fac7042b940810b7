import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { withSuiteLink } from '../../reports/html/document.ts'
import { REPORT_FILES, writeReports } from '../../reports/write.ts'
import { hostileRun } from '../support/sample-hostile.ts'
import { invalidRun } from '../support/sample-run.ts'
import { ROOT } from '../support/source-files.ts'

let directory = ''
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ordeal-reports-'))
})
afterEach(() => {
  rmSync(directory, { recursive: true })
})

describe('writeReports', () => {
  it('writes the page, the record and the JUnit file', () => {
    const { record, history } = invalidRun()
    expect(writeReports(directory, record, history)).toEqual([])
    expect(readdirSync(directory).sort()).toEqual(['junit.xml', 'record.json', 'report.html'])
    expect(JSON.parse(readFileSync(join(directory, 'record.json'), 'utf8'))).toEqual(record)
  })

  it.each([
    ['keeps', '../../../a&b/index.html'],
    ['drops', 'https://elsewhere.example/'],
  ])('%s the link to the suite at %s when it writes a page again', (does, address) => {
    const { record, history } = invalidRun()
    const path = join(directory, 'report.html')
    writeReports(directory, record, history)
    const plain = readFileSync(path, 'utf8')
    writeFileSync(path, withSuiteLink(plain, address))
    expect(writeReports(directory, record, history)).toEqual([])
    expect(readFileSync(path, 'utf8')).toBe(does === 'keeps' ? withSuiteLink(plain, address) : plain)
  })

  it('writes the other reports if one renderer throws, and returns the failure', () => {
    const { record, history } = invalidRun()
    const broken = () => {
      throw new Error('no such colour')
    }
    const failed = writeReports(directory, record, history, { ...REPORT_FILES, 'junit.xml': broken })
    expect(failed).toEqual([{ file: 'junit.xml', message: 'no such colour' }])
    expect(readdirSync(directory).sort()).toEqual(['record.json', 'report.html'])
  })

  it('returns failures instead of throwing if the directory is missing', () => {
    const { record, history } = hostileRun()
    const failed = writeReports(join(directory, 'missing'), record, history)
    expect(failed.map(({ file }) => file)).toEqual(['record.json', 'junit.xml', 'report.html'])
    expect(failed[0]?.message).toContain('ENOENT')
  })

  it('leaves the previous report intact if writing the new one fails partway', () => {
    const { record, history } = invalidRun()
    writeReports(directory, record, history)
    const before = readFileSync(join(directory, 'report.html'), 'utf8')
    // A limit on file size makes the write fail partway with EFBIG, just as a full disk does with ENOSPC.
    const script = `
      import { writeWhole } from ${JSON.stringify(join(ROOT, 'reports/write-whole.ts'))}
      process.on('SIGXFSZ', () => {})
      try { writeWhole(${JSON.stringify(join(directory, 'report.html'))}, 'x'.repeat(1_000_000)) }
      catch (error) { console.log(error.code) }`
    const limited = ['-c', 'ulimit -f 100; exec "$0" "$@"', process.execPath, '--input-type=module', '-e', script]
    expect(spawnSync('sh', limited, { encoding: 'utf8' }).stdout).toBe('EFBIG\n')
    expect(readFileSync(join(directory, 'report.html'), 'utf8')).toBe(before)
    expect(readdirSync(directory).sort()).toEqual(['junit.xml', 'record.json', 'report.html'])
  })
})
