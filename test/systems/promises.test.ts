/**
 * Checks the systems' tables of guarantees. Each row must cite its source and refer only to settings and faults that
 * exist. Wherever a checker is more lenient than the textbook guarantee for the sake of a system, a row of that system
 * must justify it.
 */
import { describe, expect, it } from 'vitest'
import type { PromiseRow, SystemFacts } from '../../harness/contracts/system-facts.ts'
import type { Scenario } from '../../harness/core/scenario.ts'
import { runFacts } from '../../harness/run/judge/run-facts.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { FAULT_FAMILIES, PLAN_FAMILIES } from '../../nemesis/index.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { systemNamed } from '../../systems/lookup.ts'

/** A citation must name a document: a web page, a paper with its year, a specification, or a program's --help text. */
const DOCUMENT = /\b[a-z0-9-]+(\.[a-z0-9-]+)+\/\S|\b(19|20)\d\d\b|\bspecification\b|`\w+ --help`/
/**
 * A citation must also locate its claim, by a heading, section or figure, or by stating what the page says or omits.
 */
const PLACE = /"[^"]+"|\bsections? \d|\b\d+(\.\d+)+:|\bFigure \d|: \S+( \S+){3}|\bspeaks? of\b/

function problem({ citation }: PromiseRow): string | undefined {
  if (!DOCUMENT.test(citation)) return `no document: ${citation}`
  return PLACE.test(citation) ? undefined : `no place in the document: ${citation}`
}

const ROWS = SYSTEMS.flatMap(({ name, promises }) => promises.map((row) => ({ system: name, ...row })))

describe.each(SYSTEMS as readonly SystemFacts[])('the documented guarantees of $name', ({ promises, options }) => {
  it('each cite a source', () => {
    expect(promises.length).toBeGreaterThan(3)
    expect(promises.flatMap((row) => problem(row) ?? [])).toEqual([])
  })

  it('refer only to settings and faults that exist', () => {
    const values = Object.entries(options).flatMap(([name, option]) => option.values.map((value) => `${name}=${value}`))
    const settings = new Set(promises.flatMap((row) => row.settings))
    expect([...settings].filter((setting) => !values.includes(setting))).toEqual([])
    const families = ['none', ...[...FAULT_FAMILIES, ...PLAN_FAMILIES].map(({ type }) => type)]
    const faults = new Set(promises.flatMap((row) => [...row.faults, ...(row.exposedBy?.faults ?? [])]))
    expect([...faults].filter((fault) => !families.includes(fault))).toEqual([])
  })
})

it.each<[string, string | undefined]>([
  ['kafka.apache.org/documentation, "Design"', undefined],
  ['Ongaro & Ousterhout 2014, section 8', undefined],
  ['"Design", "Persistence": nothing is synced', 'no document: "Design", "Persistence": nothing is synced'],
  ['rabbitmq.com/docs/4.0/confirms', 'no place in the document: rabbitmq.com/docs/4.0/confirms'],
  ['everybody knows', 'no document: everybody knows'],
])('the check of the citation %s reports: %s', (citation, expected) => {
  const row = { guarantee: '', settings: [], faults: [], promised: 'promised', citation } as const
  expect(problem(row)).toBe(expected)
})

/**
 * Lists the cases in which a checker accepts behaviour that the textbook guarantee forbids. Each names the entry in the
 * system's table of documented guarantees that justifies it.
 */
const MILDER: readonly (readonly [
  checker: string,
  system: string,
  guarantee: string,
  promised: string,
  cited: RegExp,
])[] = [
  ['total-queue: delivered twice', 'rabbitmq', 'each message is delivered once', 'not promised', /at least once/],
  [
    'total-queue: a duplicate without the flag',
    'rabbitmq',
    'a message delivered again says so (redelivered)',
    'unspecified',
    /hint/,
  ],
  [
    'queue-order: redelivered ones left out',
    'rabbitmq',
    'messages of one publisher are delivered in order',
    'promised',
    /not redelivered/,
  ],
  ['log: polls that lag', 'kafka', 'polls see the newest acknowledged record', 'not promised', /only committed/],
]

it.each(MILDER)(
  'the checker’s leniency "%s" is justified by a documented guarantee of %s',
  (_checker, system, guarantee, promised, cited) => {
    const row = ROWS.find((each) => each.system === system && each.guarantee === guarantee)
    expect(row).toMatchObject({ promised, citation: expect.stringMatching(cited) })
  },
)

it('every setting under which checkers accept stale reads has a "not promised" row in its system’s guarantees', () => {
  const old = SYSTEMS.flatMap(({ name, options }) =>
    Object.entries(options).flatMap(([option, { values }]) =>
      values.filter((value) => takesReadsToBeOld(option, value)).map((value) => [name, `${option}=${value}`] as const),
    ),
  )
  expect(old.map(([system]) => system)).toEqual(['raft-kv', 'etcd'])
  for (const [system, setting] of old) {
    const rows = systemNamed(system).promises.filter(({ settings }) => settings.includes(setting))
    expect(rows.filter(({ promised }) => promised === 'not promised')).not.toEqual([])
  }
})

function takesReadsToBeOld(option: string, value: string): boolean {
  const scenario = { nemeses: [], settings: { [option]: value } } as unknown as Scenario
  return runFacts(scenario, workloadNamed('register')).readsMayBeOld === true
}

it('MariaDB promises no level above read uncommitted without snapshot-isolation=on', () => {
  const promised = systemNamed('mariadb').promises.filter((row) => row.promised === 'promised')
  const unconditional = promised.filter(({ settings }) => !settings.includes('snapshot-isolation=on'))
  expect(unconditional.map(({ guarantee }) => guarantee)).toEqual([
    'read uncommitted',
    'durability of committed transactions',
  ])
})

it('etcd does not promise how long a lease lasts', () => {
  const rows = systemNamed('etcd').promises.filter(({ guarantee }) => /\bleases?\b/.test(guarantee))
  expect(rows.map(({ promised }) => promised)).toEqual(['unspecified', 'unspecified', 'unspecified'])
})
