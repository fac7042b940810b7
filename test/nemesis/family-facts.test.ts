/**
 * Tests what a fault family declares about itself, such as its sentence in reports and its effects, and that a
 * forgotten registration of a family or port is caught.
 */
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { declaredBy } from '../../harness/contracts/declared-by.ts'
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'
import { PORT_NAMES, type PortName } from '../../harness/contracts/ports.ts'
import type { FaultSummary, RunRecord } from '../../harness/core/results/record.ts'
import { FaultFiles } from '../../harness/plugins/load-nemeses.ts'
import { lacking } from '../../harness/scenario/possible-families.ts'
import { BUILT_IN_FAMILIES, faultFamily, PLAN_FAMILIES } from '../../nemesis/index.ts'
import { faultViews } from '../../reports/fault-view.ts'
import { faultSentence } from '../../reports/suspects/fault-sentence.ts'
import { suspectFaults } from '../../reports/suspects/suspect-faults.ts'
import { etcd } from '../../systems/etcd/system.ts'
import { temporaryFolder } from '../support/ordeal-command.ts'
import { ROOT } from '../support/source-files.ts'

/** Returns a run record in which one fault of each type is in force on these nodes from 1 s to 2 s. */
function recordOf(types: readonly string[], nodes: readonly string[], own = []): RunRecord {
  const phases = { applied: 1e9, verified: 1e9, healed: 2e9 }
  const faults = types.map((type, fault): FaultSummary => ({ fault, type, target: 'one', nodes, phases, detail: null }))
  return { faults, scenario: { nodes: 3 }, declared: declaredBy({ own }, { settings: {} }) } as unknown as RunRecord
}

function sentencesOf(record: RunRecord): readonly string[] {
  return faultViews(record).map((fault) => faultSentence(fault, record))
}

function blamed(record: RunRecord): readonly string[] {
  return suspectFaults(record, { fromNs: 1.2e9, toNs: 1.3e9 }).map(({ summary }) => summary.type)
}

/**
 * Writes and loads a plugin file that defines the fault family 'mine' with these extra fields, and returns its families.
 */
async function loadMine(fields: object) {
  const path = join(temporaryFolder(), 'mine.mjs')
  const data = JSON.stringify({ type: 'mine', summary: 'mine', needs: ['exec'], targets: ['one'], ...fields })
  writeFileSync(path, `export default { ...${data}, plan() {}, apply() {}, verify() {}, heal() {} }`)
  const files = new FaultFiles()
  await files.load([path])
  return files.families
}

describe('the sentence about a fault in a report', () => {
  it.each([
    ['kill', ['n1'], 'n1 was killed at 1.000 s.'],
    ['pause', ['n1', 'n2'], 'n1 and n2 were paused from 1.000 s to 2.000 s.'],
    ['bridge', ['n1'], "The fault 'bridge' hit n1 from 1.000 s to 2.000 s."],
  ])('comes from the built-in family %s', (type, nodes, sentence) => {
    expect(sentencesOf(recordOf([type], nodes))).toEqual([sentence])
  })

  it('comes from the family in a user’s file', async () => {
    const own = await loadMine({ sentence: '{nodes} {was} flooded', isInstant: true })
    expect(sentencesOf(recordOf(['mine'], ['n1'], own))).toEqual(['n1 was flooded at 1.000 s.'])
  })

  it('is generic for a family that the record does not describe', () => {
    const record = recordOf(['gone'], ['n1'])
    expect(sentencesOf(record)).toEqual(["The fault 'gone' hit n1 from 1.000 s to 2.000 s."])
    expect(blamed(record)).toEqual(['gone'])
  })
})

describe('the effects of a user’s family', () => {
  it('put a fault that only slows nodes after the others that may have mattered', async () => {
    expect(blamed(recordOf(['mine', 'kill'], ['n1'], await loadMine({})))).toEqual(['mine', 'kill'])
    expect(blamed(recordOf(['mine', 'kill'], ['n1'], await loadMine({ effects: ['slows'] })))).toEqual(['kill', 'mine'])
  })

  it('are rejected when the file is loaded if one is misspelt', async () => {
    await expect(loadMine({ effects: ['slow'] })).rejects.toMatchObject({ code: 'NEMESIS_SHAPE' })
  })
})

describe('a forgotten registration', () => {
  it('is caught for a family in nemesis/families/ that is missing from BUILT_IN_FAMILIES', async () => {
    const folder = join(ROOT, 'nemesis/families')
    const sources = readdirSync(folder).filter((file) => file.endsWith('.ts'))
    const modules = await Promise.all(sources.map((file) => import(join(folder, file))))
    const families = modules.flatMap((module) => Object.values<FaultFamily>(module)).filter((part) => part.plan)
    const known = [...BUILT_IN_FAMILIES, ...PLAN_FAMILIES].map(({ type }) => type)
    expect(families.map(({ type }) => type).sort()).toEqual(known.sort())
  })

  it('is caught for a port that a built-in family needs and PORTS lacks', () => {
    expect(BUILT_IN_FAMILIES.flatMap(({ needs }) => needs).filter((port) => !PORT_NAMES.includes(port))).toEqual([])
  })

  it('ends a run with an error that names the table, instead of leaving the family out', () => {
    const family = { ...faultFamily('cpu'), needs: ['memory' as PortName] }
    expect(() => lacking(family, etcd, { peers: 'direct' })).toThrow(/'memory' has a row in PORTS/)
  })
})
