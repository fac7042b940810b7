import { readdirSync, readFileSync } from 'node:fs'
import { join, parse } from 'node:path'
import { describe, expect, it } from 'vitest'
import { run } from '../../harness/run-from-code.ts'
import { FAULT_FAMILIES } from '../../nemesis/index.ts'
import { ordealHere, temporaryFolder } from '../support/ordeal-command.ts'
import { ROOT } from '../support/source-files.ts'

const FOLDER = join(ROOT, 'nemesis/plans')
const NAMES = readdirSync(FOLDER).map((file) => parse(file).name)

/** Returns the arguments of the command that the comment of a plan suggests. */
function suggested(name: string): readonly string[] {
  const [, args = ''] = /^# +npx ordeal (run .*)$/m.exec(readFileSync(join(FOLDER, `${name}.yaml`), 'utf8')) ?? []
  return args.split(' ')
}

function settingsOf(name: string): Record<string, string> {
  return Object.fromEntries(suggested(name).flatMap((word) => (word.includes('=') ? [word.split('=')] : [])))
}

async function simulated(nemesis: string, settings: Record<string, string>) {
  const { record } = await run({ nemesis, settings, rate: 50, seed: 1, out: temporaryFolder() })
  return record
}

describe('the shipped plans', () => {
  it('have names that no family has, and are all in the manual', () => {
    const page = readFileSync(join(ROOT, 'docs/generated/nemeses.md'), 'utf8')
    expect(FAULT_FAMILIES.filter(({ type }) => NAMES.includes(type))).toEqual([])
    expect(NAMES.filter((name) => !page.includes(`nemesis/plans/${name}.yaml`))).toEqual([])
    for (const name of NAMES) expect(suggested(name).join(' ')).toContain(`--nemesis ${name}`)
  })

  const inSimulator = NAMES.filter((name) => suggested(name).includes('raft-kv'))

  it.each(inSimulator)('%s is valid on raft-kv, with all its faults in force', async (name) => {
    const record = await simulated(name, { ...settingsOf(name), bug: 'none' })
    expect([record.verdict, record.reasons]).toEqual(['valid', []])
    expect(record.warnings).toBeUndefined()
    expect(record.faults.length).toBeGreaterThanOrEqual(2)
    expect(record.faults.filter(({ phases }) => phases.verified === undefined)).toEqual([])
  })

  it.each(inSimulator.filter((name) => 'bug' in settingsOf(name)))('%s catches the bug that it names', async (name) => {
    expect((await simulated(name, settingsOf(name))).verdict).toBe('invalid')
  })

  it.each(NAMES)('%s passes the rehearsal for etcd', async (name) => {
    const peers = name === 'restart-voters' ? 'proxied' : 'direct'
    const args = ['run', '--system', 'etcd', '--nemesis', name, '--set', `peers=${peers}`, '--dry-run']
    const { exitCode, stdout, stderr } = await ordealHere(args)
    expect(exitCode, stderr).toBe(0)
    expect(stdout).toContain(`${name}.yaml:`)
    expect(stdout).not.toContain('warning')
  })
})
