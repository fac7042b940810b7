import { describe, expect, it } from 'vitest'
import { run } from '../../harness/run-from-code.ts'
import { ordealHere, temporaryFolder } from '../support/ordeal-command.ts'
import { NAMES, suggested } from './shipped-plans.ts'

function settingsOf(name: string): Record<string, string> {
  return Object.fromEntries(suggested(name).flatMap((word) => (word.includes('=') ? [word.split('=')] : [])))
}

async function simulated(nemesis: string, settings: Record<string, string>) {
  const { record } = await run({ nemesis, settings, rate: 50, seed: 1, out: temporaryFolder() })
  return record
}

describe('the shipped plans', () => {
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
