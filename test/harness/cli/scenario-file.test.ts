import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const SCENARIO = scenarioFromOptions({ time: '1s', rate: '50', nemesis: 'none', seed: '1' }, 1)

function runFile(text: string) {
  const folder = temporaryFolder()
  const path = join(folder, 'mine.json')
  writeFileSync(path, text)
  return ordealHere(['run', path, '--out', join(folder, 'runs')])
}

describe('ordeal run mine.json', () => {
  it.each([
    [
      'a field',
      { ...SCENARIO, concurency: 3 },
      /mine\.json: not a scenario: unknown field 'concurency'.*\n.*'concurrency'/,
    ],
    ['a setting', { ...SCENARIO, settings: { read: 'lease' } }, /mine\.json: unknown setting 'read'.*\n.*'reads'/],
    ['a system', { ...SCENARIO, system: 'raft-kw' }, /mine\.json: unknown system 'raft-kw'.*\n.*'raft-kv'/],
  ])('names the file and suggests the right spelling for %s that is misspelt', async (_what, scenario, message) => {
    expect(await runFile(JSON.stringify(scenario))).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(message),
    })
  })

  it('reads a file that starts with a byte order mark', async () => {
    expect((await runFile(`\uFEFF${JSON.stringify(SCENARIO, null, 2)}\r\n`)).exitCode).toBe(0)
  })
})
