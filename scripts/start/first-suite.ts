/** Defines the suite that `npm start` runs, and the table that it ends with. */

import { join } from 'node:path'
import { harmlessCrashes } from '../../harness/contracts/known-bug.ts'
import type { CellResult, SuiteResult } from '../../harness/core/results/suite-result.ts'
import type { CellDefinition, SuiteDefinition } from '../../harness/suite/definition.ts'
import { STATUS_SYMBOL } from '../../reports/suite/rows.ts'
import { table } from '../../reports/text/table.ts'
import { PACKAGED_RABBITMQ } from '../../systems/rabbitmq/images.ts'
import { knownBugs } from '../../systems/rabbitmq/known-bugs.ts'

/** The reasons why this machine cannot run everything. */
export type Missing = { readonly [what in 'engine' | 'clockSkew' | 'fixedRabbitmq' | 'newestEtcd']?: string }

export type Tested = { readonly system: string; readonly version?: string }

export const OUT = join('runs', 'start')
/** Debian's etcd is built in seconds, whereas the default version takes minutes to compile. */
export const PACKAGED_ETCD = '3.5.16'
const SEED = 8
/**
 * With this seed, a partition comes first and is healed before the first kill, so neither is skipped in a short run. Its clocks are
 * wrong by at most 5 s. A step back of minutes can keep a Kafka broker fenced for longer than a run waits (docs/findings/kafka-clock.md).
 */
const FAULTS_SEED = 3052

/** One test of the suite. `passed` is the text that the closing table shows if the test passes. */
type Step = { readonly cell: CellDefinition; readonly passed: string }

const PLANTED_DEFECT: Step = {
  cell: {
    name: 'simulator: a deliberate bug (a reply before fsync) is found',
    system: 'raft-kv',
    settings: { bug: 'log-before-fsync' },
    nemesis: 'power:all',
    time: '10s',
    rate: 500,
    expect: 'invalid:lost-write',
  },
  passed: 'a committed write was lost',
}

/** These options of `ordeal run` make the same run as the cell above. */
export const PLANTED_DEFECT_RUN: readonly string[] =
  `--system raft-kv --set bug=log-before-fsync --nemesis power:all --time 10s --rate 500 --expect invalid:lost-write --seed ${SEED}`.split(
    ' ',
  )

function underFaults(system: string, label: string, hasClockSkew: boolean, fault: 'kill' | 'pause' = 'kill'): Step {
  const name = `${label}: ${fault}s, partitions${hasClockSkew ? ', clock skew' : ''}`
  const nemesis = `${fault}:leader,partition${hasClockSkew ? ',wall-jump:all' : ''}`
  return { cell: { name, system, nemesis, time: '20s', rate: 200, seeds: [FAULTS_SEED] }, passed: 'valid' }
}

/** Kills can trigger a known bug in Debian's RabbitMQ, so its leader is paused instead. */
function rabbitmq({ clockSkew, fixedRabbitmq }: Missing): Step {
  const isFixed = fixedRabbitmq === undefined
  const { cell, passed } = underFaults('rabbitmq', 'RabbitMQ', clockSkew === undefined, isFixed ? 'kill' : 'pause')
  // At a higher rate, Ra takes a snapshot and deletes the entries that the checker broker-logs needs.
  return {
    cell: { ...cell, known: harmlessCrashes(knownBugs), rate: 50, ...(!isFixed && { version: PACKAGED_RABBITMQ }) },
    passed,
  }
}

function guarantees(system: string, label: string): readonly Step[] {
  return [
    ['a committed entry survives its leader', 'leader-crash-after-commit:small'],
    ['an uncommitted entry is rolled back', 'minority-write-rolled-back:client-deadline'],
    ['an uncommitted entry is committed later', 'minority-write-committed-later:follower-wins'],
  ].map(([claim, scenario = '']) => ({ cell: { name: `${label}: ${claim}`, system, scenario }, passed: 'held' }))
}

function stepsFor(missing: Missing): readonly Step[] {
  const { engine, clockSkew } = missing
  if (engine !== undefined)
    return [PLANTED_DEFECT, underFaults('raft-kv', 'simulator', true), ...guarantees('raft-kv', 'simulator')]
  const hasClockSkew = clockSkew === undefined
  const version = missing.newestEtcd === undefined ? {} : { version: PACKAGED_ETCD }
  const etcd = [...guarantees('etcd', 'etcd'), underFaults('etcd', 'etcd', hasClockSkew)]
  // etcd comes first, because its image is ready soonest. So there are verdicts to look at while the images of the brokers are fetched.
  return [
    ...etcd.map(({ cell, passed }) => ({ cell: { ...cell, ...version }, passed })),
    PLANTED_DEFECT,
    rabbitmq(missing),
    underFaults('kafka', 'Kafka', hasClockSkew),
  ]
}

export function testedSystems({ newestEtcd, fixedRabbitmq }: Missing): readonly Tested[] {
  return [
    { system: 'etcd', ...(newestEtcd !== undefined && { version: PACKAGED_ETCD }) },
    { system: 'rabbitmq', ...(fixedRabbitmq !== undefined && { version: PACKAGED_RABBITMQ }) },
    { system: 'kafka' },
  ]
}

export function firstSuite(missing: Missing): SuiteDefinition {
  return { name: 'npm start', seeds: [SEED], include: stepsFor(missing).map(({ cell }) => cell) }
}

/** Returns the last lines of `npm start`: what went wrong, what was left out, the table, and the path of the page. */
export function closingText({ cells }: SuiteResult, missing: Missing, page: string): string {
  const steps = stepsFor(missing)
  const rows = cells.map((cell) => {
    const outcome = cell.status === 'passed' ? steps.find((step) => step.cell.name === cell.name)?.passed : undefined
    const [run] = cell.runs
    const seconds = run === undefined ? '' : `${Math.ceil(run.seconds)} s`
    return [`${STATUS_SYMBOL[cell.status]} ${cell.name}`, outcome ?? run?.verdict ?? 'not run', seconds]
  })
  const paragraphs = [
    ...cells.flatMap(troubleOf),
    ...cells.flatMap(crashesOf),
    missing.engine && `etcd, RabbitMQ and Kafka were left out: ${missing.engine}`,
    missing.clockSkew && `Clock skew was left out: ${missing.clockSkew}`,
    missing.newestEtcd && `etcd is Debian's ${PACKAGED_ETCD}, because no newer one was pulled: ${missing.newestEtcd}`,
    missing.fixedRabbitmq &&
      `Kills of RabbitMQ were left out, because ${PACKAGED_RABBITMQ} has a known bug and the default version is not available: ${missing.fixedRabbitmq}`,
    table(rows).trimEnd(),
    `report  ${page}`,
  ]
  return `\n${paragraphs.filter(Boolean).join('\n\n')}\n`
}

/** A known crash of a release fails no test of this suite, but is worth a mention. */
function crashesOf({ name, runs }: CellResult): readonly string[] {
  return runs
    .flatMap(({ figures }) => figures?.crashes ?? [])
    .map(({ text }) => `${name}\n  A server logged a crash. ${text}`)
}

/** An error may quote many lines of a log between its first line and its remedy. The page has them all. */
const LAST_LINES = 6

function troubleOf({ name, runs, notRun }: CellResult): readonly string[] {
  const reasons = [...runs.flatMap(({ failure }) => failure?.cause ?? []), ...notRun.map(({ why }) => why)]
  return reasons.map((reason) => {
    const [first, ...rest] = reason.split('\n')
    const gap = rest.length > LAST_LINES ? ['...'] : []
    return [name, first, ...gap, ...rest.slice(-LAST_LINES)].join('\n  ')
  })
}
