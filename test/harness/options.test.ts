import {
  checkHistory,
  checkOperations,
  checkParts,
  checkText,
  createMonitor,
  register,
  shippedModel,
} from 'porcupine-ts'
import { checkOperationsInWorkers } from 'porcupine-ts/workers'
import { describe, expect, it } from 'vitest'
import { checkClient } from '../../harness/client-check.ts'
import * as ordeal from '../../harness/index.ts'
import { scenario } from '../../harness/vitest.ts'
import { validRun } from '../support/sample-run.ts'

/** A cast for options that the types forbid, but that a JavaScript caller could pass. */
type Untyped = never
const { record, history } = validRun()
const raftKv = ordeal.SYSTEMS.find(({ name }) => name === 'raft-kv') as ordeal.SimSystem
const cluster = { nodes: 3, settings: ordeal.resolveSettings(raftKv.options, {}), seed: 1 }
const facts = { schema: {}, requestedFaults: [], expectsFinalPhase: false }
const budget = { steps: 1, bytes: 1 }
const model = shippedModel('register') as NonNullable<ReturnType<typeof shippedModel>>

/** A call with a misspelt option for every exported function that takes options, and the option that was meant. */
const MISSPELT: readonly (readonly [call: string, meant: string, () => unknown])[] = [
  ['scenario()', 'system', () => scenario('a typo', { sytem: 'etcd' } as Untyped)],
  ['checkClient()', 'target', () => checkClient({ open: () => undefined, taget: '127.0.0.1:1' } as Untyped)],
  ['textReport()', 'colour', () => ordeal.textReport(record, history, { color: true } as Untyped)],
  ['judge()', 'stopped', () => ordeal.judge(record.scenario, history, [], { stoped: 1 } as Untyped)],
  ['runScenario()', 'signal', () => ordeal.runScenario({ sinal: 1 } as Untyped)],
  ['startCluster()', 'image', () => ordeal.startCluster(raftKv as Untyped, { run: 'r', imag: 'x' } as Untyped)],
  ['startSimCluster()', 'seed', () => ordeal.startSimCluster(raftKv, { ...cluster, sead: 2 } as Untyped)],
  [
    'createSimCluster()',
    'order',
    () => ordeal.createSimCluster(raftKv, { ...cluster, network: { ordr: 'any' } } as Untyped),
  ],
  ['compose()', 'readsMayBeOld', () => ordeal.compose([], history, { ...facts, readMayBeOld: true } as Untyped)],
  ['runCheckers()', 'steps', () => ordeal.runCheckers([], history, facts, { ...budget, step: 1 } as Untyped)],
  ['source()', 'observe', () => ordeal.generators.source({ obsrve: () => 1 } as Untyped)],
  ['resolveSettings()', 'reads', () => ordeal.resolveSettings(raftKv.options, { read: 'lease' })],
  ['parseScenario()', 'system', () => ordeal.parseScenario({ ...record.scenario, sytem: 'etcd' })],
  ['checkOperations()', 'steps', () => checkOperations(register, [], { setps: 5 } as Untyped)],
  ['checkParts()', 'bytes', () => checkParts(register, [], { byte: 5 } as Untyped)],
  ['checkHistory()', 'format', () => checkHistory('', model, { fromat: 'jsonl' } as Untyped)],
  ['checkText()', 'validate', () => checkText('file', '', { valdate: false } as Untyped)],
  ['createMonitor()', 'steps', () => createMonitor(register, { stps: 5 } as Untyped)],
  [
    'checkOperationsInWorkers()',
    'workers',
    () => checkOperationsInWorkers({ shipped: 'register', keyed: false } as Untyped, [], { worker: 2 } as Untyped),
  ],
]

describe('a misspelt option is rejected with a suggestion by', () => {
  it.each(MISSPELT)('%s', async (_call, meant, act) => {
    const error = await Promise.resolve()
      .then(act)
      .then(
        () => undefined,
        (refused: unknown) => refused,
      )
    expect(error).toBeInstanceOf(Error)
    const { message, hint = '' } = error as Error & { readonly hint?: string }
    expect(`${message} ${hint}`).toContain(`Did you mean '${meant}'?`)
  })
})

const ELSEWHERE: readonly (readonly [call: string, option: string, () => unknown])[] = [
  ['checkOperations()', 'initial', () => checkOperations(register, [], { initial: 5 } as Untyped)],
  ['checkParts()', 'format', () => checkParts(register, [], { format: 'jsonl' } as Untyped)],
  ['checkHistory()', 'timeLimit', () => checkHistory('', model, { timeLimit: '1s' } as Untyped)],
  ['checkText()', 'deadline', () => checkText('file', '', { deadline: 5 } as Untyped)],
  ['createMonitor()', 'deadline', () => createMonitor(register, { deadline: 5 } as Untyped)],
]

it.each(ELSEWHERE)('%s rejects the option %s, which belongs to another function', (_call, option, act) => {
  expect(act).toThrow(`unknown option '${option}'`)
})

it.each(['steps', 'bytes', 'deadline'])('the budget option %s must be a number', (name) => {
  for (const value of ['5', '1s', null])
    expect(() => checkOperations(register, [], { [name]: value } as Untyped)).toThrow(`'${name}' must be a number`)
  expect(() => checkOperations(register, [], { [name]: Number.NaN })).toThrow('NaN')
  expect(checkOperations(register, [], { [name]: Number.POSITIVE_INFINITY }).type).toBe('linearizable')
})

describe('scenario files', () => {
  const { scenario: stored } = record

  it('are rejected with the location of an unknown field and a suggestion', () => {
    const nemeses = [{ famly: 'kill', family: 'kill' }]
    expect(() => ordeal.parseScenario({ ...stored, nemeses })).toThrow(
      expect.objectContaining({
        message: "not a scenario: unknown field 'famly' in nemeses.0",
        hint: expect.stringContaining("Did you mean 'family'?"),
      }),
    )
  })

  it('are rejected with the name of a field that has an invalid value', () => {
    expect(() => ordeal.parseScenario({ ...stored, nodes: 0 })).toThrow(/^not a scenario: nodes: /)
  })

  it('from the first release are still accepted, with all their optional fields', () => {
    const first = {
      format: 1,
      name: 'mine',
      system: 'etcd',
      version: '3.7.3',
      image: 'etcd:mine',
      settings: { reads: 'linearizable' },
      nodes: 3,
      workload: 'register',
      nemeses: [{ family: 'kill', target: 'leader', from: './mine.ts' }, { family: 'pause' }],
      intensity: 'harsh',
      beyondPromises: true,
      concurrency: 12,
      rate: 0.5,
      timeMs: 60_000,
      stopOnViolation: true,
      deadlineMs: 2_000,
      seed: 4_294_967_295,
      expect: { verdict: 'invalid', anomaly: 'stale-read' },
    }
    expect(ordeal.parseScenario(first)).toEqual(first)
  })
})
