import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { UsageError } from '../../../harness/core/errors.ts'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import type { Scenario } from '../../../harness/core/scenario.ts'
import { checkScenario } from '../../../harness/scenario/check-scenario.ts'
import { partsOfScenario } from '../../../harness/scenario/parts.ts'
import { type ScenarioOptions, scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'

const RANDOM_SEED = 12_345

function made(options: ScenarioOptions = {}): Scenario {
  return scenarioFromOptions(options, RANDOM_SEED)
}

function refusal(action: () => unknown): UsageError {
  try {
    action()
  } catch (error) {
    if (error instanceof UsageError) return error
    throw error
  }
  throw new Error('was not refused')
}

describe('the scenario of `ordeal run`', () => {
  it('has a default for every choice when no option is given', () => {
    expect(made()).toEqual({
      format: 1,
      monitors: true,
      name: 'raft-kv-register-kill-partition',
      pace: 'adaptive',
      system: 'raft-kv',
      settings: {
        reads: 'linearizable',
        'pre-vote': 'on',
        'check-quorum': 'on',
        elections: 'default',
        batch: '1000',
        snapshots: 'never',
        members: 'all',
        retries: 'on',
        bug: 'none',
      },
      nodes: 3,
      workload: 'register',
      nemeses: [{ family: 'kill' }, { family: 'partition' }, { family: 'kill', target: 'all' }],
      intensity: 'normal',
      concurrency: 12,
      rate: 1_000,
      timeMs: 60_000,
      deadlineMs: 2_000,
      seed: RANDOM_SEED,
    })
  })

  it.each<readonly [options: ScenarioOptions, part: Partial<Scenario>]>([
    [{ system: 'etcd' }, { version: '3.7.3', settings: { reads: 'linearizable', fsync: 'on', snapshots: 'rare' } }],
    [{ system: 'etcd', version: '3.5.16' }, { version: '3.5.16' }],
    [
      { system: 'etcd', set: ['reads=serializable', 'fsync=off', 'fsync=off'] },
      { settings: { reads: 'serializable', fsync: 'off', snapshots: 'rare' } },
    ],
    [{ nodes: '5' }, { nodes: 5, concurrency: 20 }],
    [
      { system: 'rabbitmq', workload: 'queue' },
      { concurrency: 24, rate: 4_000 },
    ],
    [
      { system: 'rabbitmq', workload: 'queue', concurrency: '1n', rate: '7' },
      { concurrency: 3, rate: 7 },
    ],
    [{ nodes: '5', concurrency: '3' }, { concurrency: 3 }],
    [{ nodes: '5', concurrency: '3n' }, { concurrency: 15 }],
    [{ rate: '0.5' }, { rate: 0.5 }],
    [{ time: '500ms' }, { timeMs: 500 }],
    [
      { time: '1.5s', deadline: '250ms' },
      { timeMs: 1_500, deadlineMs: 250 },
    ],
    [{ time: '2m' }, { timeMs: 120_000 }],
    [{ nemesis: 'none' }, { nemeses: [], name: 'raft-kv-register-calm' }],
    [
      { nemesis: 'partition:leader,kill:one,kill:all' },
      {
        nemeses: [
          { family: 'partition', target: 'leader' },
          { family: 'kill', target: 'one' },
          { family: 'kill', target: 'all' },
        ],
        name: 'raft-kv-register-partition-kill',
      },
    ],
    [{ seed: '0' }, { seed: 0 }],
    [{ seed: '4294967295' }, { seed: 4_294_967_295 }],
    [{ expect: 'valid' }, { expect: { verdict: 'valid' } }],
    [{ expect: 'invalid:stale-read' }, { expect: { verdict: 'invalid', anomaly: 'stale-read' } }],
    [{ name: 'mine' }, { name: 'mine' }],
  ])('with the options %j contains %j', (options, part) => expect(made(options)).toMatchObject(part))

  it('has no version if the user names an image', () => {
    const scenario = made({ system: 'etcd', image: 'my/etcd:1' })
    expect([scenario.image, 'version' in scenario]).toEqual(['my/etcd:1', false])
  })

  it.each<readonly [options: ScenarioOptions, code: string, message: string]>([
    [{ system: 'etdc' }, 'UNKNOWN_SYSTEM', "unknown system 'etdc'"],
    [{ workload: 'registers' }, 'UNKNOWN_WORKLOAD', "unknown workload 'registers'"],
    [{ nemesis: 'kill,partiton' }, 'UNKNOWN_NEMESIS', "unknown nemesis 'partiton'"],
    [{ nemesis: 'kill,' }, 'UNKNOWN_NEMESIS', "unknown nemesis ''"],
    [{ nemesis: 'kill:leeder' }, 'UNKNOWN_TARGET', "unknown target of nemesis 'kill': 'leeder'"],
    [{ set: ['raeds=linearizable'] }, 'UNKNOWN_SETTING', "unknown setting 'raeds'"],
    [{ set: ['constructor=1'] }, 'UNKNOWN_SETTING', "unknown setting 'constructor'"],
    [{ set: ['reads=liniarizable'] }, 'SETTING_VALUE', "unknown value of setting 'reads': 'liniarizable'"],
    [{ set: ['reads'] }, 'BAD_OPTION', '--set reads: expected name=value, such as --set reads=serializable'],
    [{ set: ['=x'] }, 'BAD_OPTION', '--set =x: expected name=value, such as --set reads=serializable'],
    [{ system: 'etcd', set: ['fsync=on', 'fsync=off'] }, 'SETTING_TWICE', "--set fsync is given as 'on' and as 'off'"],
    [{ system: 'etcd', version: 'v3.7' }, 'UNKNOWN_VERSION', "unknown version of etcd: 'v3.7'"],
    [{ system: 'patroni', version: '4.0' }, 'UNKNOWN_VERSION', "unknown version of patroni: '4.0'"],
    [{ system: 'etcd', sameImage: ['etcd:1'] }, 'BAD_OPTION', expect.stringContaining('--same-image')],
    [{ system: 'etcd', version: '3.7.3', image: 'x' }, 'VERSION_AND_IMAGE', '--version and --image exclude each other'],
    [{ version: '1' }, 'SIMULATED', 'raft-kv is simulated: it has no version'],
    [{ image: 'x' }, 'SIMULATED', 'raft-kv is simulated: it has no image'],
    [{ nodes: '0' }, 'BAD_OPTION', '--nodes 0: expected an integer from 1 to 1000'],
    [{ nodes: '-1' }, 'BAD_OPTION', '--nodes -1: expected an integer from 1 to 1000'],
    [{ nodes: '2.5' }, 'BAD_OPTION', '--nodes 2.5: expected an integer from 1 to 1000'],
    [{ nodes: '' }, 'BAD_OPTION', "--nodes '': expected an integer from 1 to 1000"],
    [{ system: 'etcd', nodes: '10' }, 'NODE_COUNT', 'etcd runs on 1 to 9 nodes, not on 10'],
    [{ nodes: '1', nemesis: 'partition' }, 'IMPOSSIBLE_FAULT', 'partition cannot hit anything in a cluster of 1'],
    [{ concurrency: '0' }, 'BAD_OPTION', '--concurrency 0: expected an integer from 1 to 1000'],
    [{ concurrency: '400n' }, 'BAD_OPTION', '--concurrency 400n: expected an integer from 1 to 1000'],
    [{ rate: '0' }, 'BAD_OPTION', '--rate 0: expected operations a second, from 0.001 to 1000000'],
    [{ rate: '1e3' }, 'BAD_OPTION', '--rate 1e3: expected operations a second, from 0.001 to 1000000'],
    [
      { system: 'etcd', nodeMemory: '512' },
      'BAD_OPTION',
      '--node-memory 512: expected a size such as 512m or 2g, at least 6m',
    ],
    [
      { system: 'etcd', nodeMemory: '1m' },
      'BAD_OPTION',
      '--node-memory 1m: expected a size such as 512m or 2g, at least 6m',
    ],
    [
      { system: 'etcd', nodeProcesses: 'all' },
      'BAD_OPTION',
      '--node-processes all: expected an integer from 1 to 4194304',
    ],
    [{ nodeLog: '1g' }, 'SIMULATED', 'raft-kv is simulated: its nodes use no memory, processes or logs'],
    [{ time: '60' }, 'BAD_OPTION', '--time 60: expected a length of time such as 500ms, 60s or 2m, and not zero'],
    [{ time: '0s' }, 'BAD_OPTION', '--time 0s: expected a length of time such as 500ms, 60s or 2m, and not zero'],
    [
      { deadline: 'soon' },
      'BAD_OPTION',
      '--deadline soon: expected a length of time such as 500ms, 60s or 2m, and not zero',
    ],
    [{ seed: '4294967296' }, 'BAD_OPTION', '--seed 4294967296: expected an integer from 0 to 4294967295'],
    [{ seed: 'x' }, 'BAD_OPTION', '--seed x: expected an integer from 0 to 4294967295'],
    [{ expect: 'invalld' }, 'BAD_OPTION', "unknown verdict for --expect: 'invalld'"],
    [
      { expect: 'valid:stale-read' },
      'BAD_OPTION',
      '--expect valid:stale-read: expected valid, unknown[:CODE], invalid, or invalid:ANOMALY such as invalid:stale-read',
    ],
    [
      { expect: 'invalid:' },
      'BAD_OPTION',
      '--expect invalid:: expected valid, unknown[:CODE], invalid, or invalid:ANOMALY such as invalid:stale-read',
    ],
  ])('is refused for %j with %s', (options, code, message) => {
    expect(refusal(() => made(options))).toMatchObject({ code, message, exitCode: 2 })
  })
})

describe('a scenario from a file', () => {
  const checkStored = (scenario) => checkScenario(scenario, partsOfScenario(scenario))

  it.each<readonly [part: Partial<Scenario>, code: string]>([
    [{ system: 'none' }, 'UNKNOWN_SYSTEM'],
    [{ workload: 'none' }, 'UNKNOWN_WORKLOAD'],
    [{ nemeses: [{ family: 'none' }] }, 'UNKNOWN_NEMESIS'],
    [{ nodes: 100 }, 'NODE_COUNT'],
    [{ settings: { ...made().settings, more: 'x' } }, 'UNKNOWN_SETTING'],
    [{ settings: { ...made().settings, bug: 'x' } }, 'SETTING_VALUE'],
    [{ version: '1' }, 'SIMULATED'],
  ])('is refused with %j: %s', (part, code) => {
    expect(refusal(() => checkStored({ ...made(), ...part })).code).toBe(code)
  })

  it('is checked against the election timing of its system, even if the file does not store it', () => {
    const { election: _, ...stored } = scenarioFromOptions(
      { system: 'etcd', workload: 'leadership', nemesis: 'kill', time: '60s' },
      1,
    )
    expect(() => checkStored({ ...stored, timeMs: 8_000 })).toThrow('each fault must last 8 s')
  })

  it('is accepted if all of its values are valid', () => expect(() => checkStored(made())).not.toThrow())
})

describe('the replay command', () => {
  const scenarios = fc
    .record(
      {
        system: fc.constantFrom('raft-kv', 'etcd'),
        nodes: fc.integer({ min: 3, max: 7 }).map(String),
        nemesis: fc.constantFrom('none', 'kill', 'partition:leader', 'kill:one,partition,kill:minority'),
        concurrency: fc.constantFrom('1', '7', '2n'),
        rate: fc.constantFrom('0.001', '12.5', '500'),
        time: fc.integer({ min: 1, max: 10_000_000 }).map((ms) => `${ms}ms`),
        deadline: fc.constantFrom('1ms', '2s', '1m', '1h'),
        seed: fc.nat(4_294_967_295).map(String),
        expect: fc.constantFrom('valid', 'unknown', 'invalid', 'invalid:stale-read'),
        set: fc.constant(['reads=linearizable']),
        stopOnViolation: fc.boolean(),
        name: fc.constantFrom('mine', "it's mine", 'a b', '$HOME'),
      },
      { requiredKeys: ['system'] },
    )
    .map((options) => made(options as ScenarioOptions))

  it('reproduces the same scenario for random options', () => {
    fc.assert(
      fc.property(scenarios, (scenario) => {
        expect(scenarioFromOptions(optionsOf(replayCommand(scenario)), 0)).toEqual(scenario)
      }),
      { numRuns: 300 },
    )
  })

  it('keeps exactly the node limits that were given', () => {
    const limited = made({ system: 'etcd', nodeMemory: '1.5g', nodeProcesses: '200', nodeLog: '100 MB' })
    expect(limited.limits).toEqual({ memoryBytes: 1.5 * 2 ** 30, processes: 200, logBytes: 100 * 2 ** 20 })
    expect(replayCommand(limited)).toContain(' --node-memory 1536m --node-processes 200 --node-log 100m ')
    const memoryAlone = made({ system: 'etcd', nodeMemory: '64m' })
    expect(memoryAlone.limits).toEqual({ memoryBytes: 64 * 2 ** 20 })
    // If no node limits are given, the field `limits` is left out, so that older releases of ordeal can read the
    // scenario.
    expect(made({ system: 'etcd' })).not.toHaveProperty('limits')
  })

  it('keeps an image, and omits the name if it is the default one', () => {
    const command = replayCommand(made({ system: 'etcd', image: 'my/etcd:1', seed: '7', nemesis: 'none' }))
    expect(command).toBe(
      'ordeal run --system etcd --image my/etcd:1 --set reads=linearizable --set fsync=on --set snapshots=rare ' +
        '--set backend-commits=default --set peers=direct --set recipe=lock --set elections=default ' +
        '--set watch-progress=default --set compaction=default ' +
        '--workload register --nemesis none --pace adaptive --nodes 3 --concurrency 12 --rate 1000 --time 60s --deadline 2s --seed 7',
    )
  })
})

/**
 * Parses a replay command as a shell and commander would: arguments, single quotes, and options with one value each.
 */
function optionsOf(command: string): ScenarioOptions {
  const all = [...command.matchAll(/(?:'[^']*'|\\'|[^\s'\\])+/g)].map(([arg]) =>
    arg.replaceAll(/'([^']*)'|\\(')/g, (_all, quoted?: string, escaped?: string) => quoted ?? escaped ?? ''),
  )
  // --stop-on-violation is handled separately, because it is the only option that takes no value.
  const args = all.filter((arg) => arg !== '--stop-on-violation')
  const options: Record<string, string | string[] | boolean> = args.length < all.length ? { stopOnViolation: true } : {}
  for (let i = 2; i < args.length; i += 2) {
    const name = (args[i] as string).slice(2)
    const value = args[i + 1] as string
    options[name] = name === 'set' ? [...((options[name] as string[] | undefined) ?? []), value] : value
  }
  return options as ScenarioOptions
}
