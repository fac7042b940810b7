/**
 * Text from the system under test must never be interpreted by a terminal or a CI system, wherever it is printed. This
 * file has its own model of what those programs treat as a command, written from their sources.
 */
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { print, printColoured, printError, printMessage } from '../../../harness/cli/terminal/output.ts'
import { StatusLine } from '../../../harness/cli/terminal/status-line.ts'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import type { Json } from '../../../harness/core/json.ts'
import { visible } from '../../../harness/core/visible.ts'
import { scenarioText } from '../../../harness/vitest/failure-text.ts'
import { junitReport } from '../../../reports/junit.ts'
import { textReport } from '../../../reports/text/run.ts'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { hostileRun } from '../../support/sample-hostile.ts'
import { ROOT } from '../../support/source-files.ts'

/** Returns the control characters and CI commands in the text that a terminal or a CI system would act on. */
function actsOn(text: string): readonly string[] {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: finding them is the purpose
  const control = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202e]/.exec(text)
  const commands = text.split(/\r\n|[\r\n]/).flatMap((line) => {
    const github = line.trimStart()
    const name = github.startsWith('::') && github.indexOf('::', 2) > 0 ? github.slice(2, github.indexOf('::', 2)) : ''
    const isCommand = /^[a-z]/i.test(name) || /##(\[|vso\[|teamcity\[)/i.test(line)
    return isCommand ? [`command: ${JSON.stringify(line)}`] : []
  })
  return [...(control === null ? [] : [`control character in ${JSON.stringify(text)}`]), ...commands]
}

const NASTY = [
  '::error::',
  '::error file=a.ts,line=1::',
  '::stop-commands::token',
  '::set-output name=a::b',
  '::add-mask::a',
  '::',
  '##[error]',
  '##[group]',
  '[error]',
  '##vso[task.setvariable variable=a]b',
  '##VSO[',
  "##teamcity[testFailed name='a']",
  '\u001b[0Ksection_start:1700000000:a\r\u001b[0K',
  '\u001b[2J',
  '\u001b]0;title\u0007',
  '\u001b[31m',
  '\u009b31m',
  '\r',
  '\n',
  '\r\n',
  ' ',
  '\t',
  '\u00a0',
  '\u3000',
  '\u200b',
  '\u2028',
  '\u202e',
  '\ufeff',
  '\u0000',
  '\ud800',
  '#',
  ':',
  '\\',
  '"',
  'a',
  'x: ',
] as const
const nasty = fc.array(fc.constantFrom(...NASTY), { minLength: 1, maxLength: 12 }).map((parts) => parts.join(''))
const SEED = 18

function forAll(numRuns: number, check: (text: string) => void): void {
  fc.assert(fc.property(nasty, check), { seed: SEED, numRuns })
}

/** Captures what `write` prints. With `isTerminal`, the streams pretend to be a terminal with colours. */
function printed(write: () => void, isTerminal = false): string {
  vi.stubEnv('NO_COLOR', isTerminal ? '' : '1')
  vi.stubEnv('TERM', 'xterm')
  const texts: string[] = []
  const spies = [process.stdout, process.stderr].map((stream) => {
    const wasTerminal = stream.isTTY
    stream.isTTY = isTerminal
    const spy = vi.spyOn(stream, 'write').mockImplementation((text) => texts.push(String(text)) > 0)
    return () => {
      spy.mockRestore()
      stream.isTTY = wasTerminal
    }
  })
  try {
    write()
  } finally {
    for (const restore of spies) restore()
    vi.unstubAllEnvs()
  }
  return texts.join('')
}

/** Removes ordeal's own colour codes, including the reset at the end of each coloured text. */
function withoutColours(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: that is how a colour begins
  return text.replaceAll(/\u001b\[(?:1;)?(?:[0-2]|22|3[1-9])m/g, '')
}

describe('third-party text that is printed', () => {
  it('can contain terminal and CI commands, which the detector of these tests recognises', () => {
    for (const text of ['::error::x', ' \u00a0::Error::x', 'a ##[error]x', '##vso[a]', '\u001b[2J'])
      expect(actsOn(text)).not.toEqual([])
    expect(actsOn('std::vector ::1 # [x] ## a')).toEqual([])
  })

  it('is escaped in results, in messages and in errors', () => {
    forAll(500, (text) => {
      const error = new EnvironmentError('X', `node n1 ended:\n  ${text}`, {
        hint: text,
        cause: new Error(text),
        facts: { [text]: [text] },
      })
      expect(actsOn(printed(() => print(text)))).toEqual([])
      expect(actsOn(printed(() => printMessage(text)))).toEqual([])
      expect(actsOn(printed(() => printError(error)))).toEqual([])
      expect(actsOn(printed(() => printError(new TypeError(text))))).toEqual([])
      // The error's stack, cause and fields must be harmless too, because a test runner prints them.
      expect(
        actsOn(`${error.stack}\n${String(error.cause)}\n${JSON.stringify(error.facts)}\n${inspect(error)}`),
      ).toEqual([])
    })
  })

  it('is escaped in the progress line, and stays on one line', () => {
    forAll(1000, (text) => {
      const [live, plain] = [true, false].map((isLive) => {
        const texts: string[] = []
        const stream = { isTTY: isLive, columns: 10_000, write: (part: string) => texts.push(part) > 0 }
        new StatusLine(stream as never, () => 0, isLive).step(`building ${text}`)
        return texts.join('')
      })
      const line = live?.replace('\r\u001b[K', '') ?? ''
      expect(actsOn(line)).toEqual([])
      expect(plain).toBe(`${line}\n`)
      expect(line).not.toContain('\n')
    })
  })

  it('keeps its value in JSON output', () => {
    forAll(3000, (text) => {
      const value: Json = { [text]: [text, { a: `\\${text}` }] }
      const json = printed(() => print(`${JSON.stringify(value, null, 2)}\n`))
      expect(actsOn(json)).toEqual([])
      expect(JSON.parse(json)).toEqual(value)
    })
  })

  it('is escaped in reports, which contain only the colour codes of ordeal', () => {
    forAll(100, (text) => {
      const { record, history } = hostileRun(text)
      const plain = printed(() => printColoured(textReport(record, history, { colour: false })))
      const coloured = printed(() => printColoured(textReport(record, history, { colour: true })), true)
      expect(actsOn(plain)).toEqual([])
      expect(coloured).toContain('\u001b[1;31m')
      expect(withoutColours(coloured)).toBe(plain)
      expect(actsOn(junitReport(record))).toEqual([])
      expect(actsOn(scenarioText(record, history, 'runs/latest'))).toEqual([])
    })
  })

  it('is left unchanged if it is harmless, and is escaped quickly however long it is', () => {
    const text = 'std::vector<int> ::1 ::ffff:127.0.0.1 # a ## b [error] 😀\n\tindented\n'
    expect(visible(text)).toBe(text)
    const start = performance.now()
    for (const part of [' ', ':', '#', '::a', '##a', ' :']) visible(part.repeat(1_000_000))
    expect(performance.now() - start).toBeLessThan(20_000)
  })
})

describe('the command line', () => {
  const BAD = '::error::x\r##[error]\u001b[2J'

  it('escapes terminal and CI commands in the values of a history', async () => {
    const file = join(temporaryFolder(), 'history.jsonl')
    const op = { process: 0, f: 'read', value: null }
    const lines = [
      { ...op, index: 0, time: 0, type: 'invoke' },
      { ...op, index: 1, time: 1000, type: 'ok', value: `\n${BAD}`, node: BAD },
    ]
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
    const text = await ordeal(['check', file, '--model', 'register'])
    expect([text.exitCode, actsOn(text.stdout + text.stderr)]).toEqual([1, []])
    expect(text.stdout).toContain('\\u0023#[error]\\u001b[2J')
    const json = await ordeal(['check', file, '--model', 'register', '--json'])
    expect(actsOn(json.stdout)).toEqual([])
    expect(JSON.parse(json.stdout)).toMatchObject({ verdict: 'invalid' })
  })

  it('of porcupine-ts also escapes terminal and CI commands', () => {
    const file = join(temporaryFolder(), 'history.jsonl')
    const op = { process: 0, f: 'read', value: `\n${BAD}` }
    const lines = [
      { ...op, index: 0, time: 0, type: 'invoke' },
      { ...op, index: 1, time: 1000, type: 'ok' },
    ]
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
    const command = ['--conditions=ordeal-source', join(ROOT, 'checkers/porcupine-ts/bin/porcupine-ts.js'), 'check']
    for (const args of [[file], [file, '--json'], [`${file}\n${BAD}`]]) {
      const all = [...command, ...args, '--model', 'register']
      const { stdout, stderr } = spawnSync(process.execPath, all, { encoding: 'utf8' })
      expect(stdout + stderr).toContain('\\u0023#[error]')
      expect(actsOn(stdout + stderr)).toEqual([])
    }
  })

  it.each([['run', '--system', `\n${BAD}`], ['run', `--\n${BAD}`], [`\n${BAD}`]])(
    'escapes terminal and CI commands when it refuses the arguments %j',
    async (...args) => {
      const { exitCode, stdout, stderr } = await ordeal(args)
      expect([exitCode, actsOn(stdout + stderr)]).toEqual([2, []])
    },
  )
})
