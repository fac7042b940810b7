import { describe, expect, it } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import type { System } from '../../../harness/contracts/system.ts'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { parseScenario } from '../../../harness/core/scenario.ts'
import { allFamilies } from '../../../harness/scenario/all-families.ts'
import { filesOfItems } from '../../../harness/scenario/load-faults.ts'
import { itemsOf } from '../../../harness/scenario/nemesis-items.ts'
import { type ScenarioOptions, scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { kill } from '../../../nemesis/families/kill.ts'
import { FAULT_FAMILIES } from '../../../nemesis/index.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'

const MINE = { ...kill, type: 'mine' }
const OWN = new Map([['./mine.ts', [MINE]]])
const made = (options: ScenarioOptions) => scenarioFromOptions(options, 1, OWN)
const kindsOf = (system: System, set: Readonly<Record<string, string>> = {}, nodes = 5, beyond = false) =>
  allFamilies(system, {
    settings: resolveSettings(system.options, set),
    nodes,
    ...(beyond ? { beyondPromises: true } : {}),
  }).families.map(({ type }) => type)

describe('--nemesis all', () => {
  it('rotates through the faults that the runtime supports and the system promises to tolerate', () => {
    const { nemeses, intensity, beyondPromises, name } = made({ nemesis: 'all', nodes: '5' })
    expect(nemeses.map(({ family }) => family)).toEqual(kindsOf(raftKv))
    expect([intensity, beyondPromises, name]).toEqual(['normal', undefined, 'raft-kv-register-rotation-normal'])
    expect(kindsOf(raftKv)).toEqual(
      expect.arrayContaining(['kill', 'power', 'partition', 'packet', 'clock-jump', 'members']),
    )
    expect(kindsOf(raftKv)).not.toContain('bit-flip')
    expect(kindsOf(etcd)).toEqual(expect.arrayContaining(['kill', 'pause', 'partition']))
    expect(kindsOf(etcd)).not.toContain('power')
  })

  it('follows the promises that apply under the chosen settings', () => {
    expect(kindsOf(raftKv, { reads: 'lease' })).toContain('clock')
    expect(kindsOf(raftKv, { reads: 'lease' })).not.toContain('clock-jump')
    expect(kindsOf(raftKv, { bug: 'vote-without-log-check' })).toEqual(kindsOf(raftKv))
  })

  it('adds unpromised faults on request, and gives a reason for every family that it leaves out', () => {
    expect(kindsOf(raftKv, {}, 5, true)).toContain('bit-flip')
    const settings = resolveSettings(etcd.options, {})
    const { families, leftOut } = allFamilies(etcd, { settings, nodes: 1 })
    expect(families.length + leftOut.length).toBe(FAULT_FAMILIES.length)
    expect(leftOut).toContain('power: runs on containers only when it is named')
    expect(leftOut).toContain('partition: can hit nothing in a cluster of 1')
  })

  it('rotates several families, while a single family keeps its own pace', () => {
    expect(made({ nemesis: 'kill,partition:leader' }).intensity).toBe('normal')
    expect(made({ nemesis: 'kill,./mine.ts' }).intensity).toBe('normal')
    expect(made({ nemesis: 'kill,kill:leader' }).intensity).toBeUndefined()
  })

  it('names a scenario after its fault families and its intensity', () => {
    expect(made({ nemesis: 'kill,partition' }).name).toBe('raft-kv-register-kill-partition')
    expect(made({ nemesis: 'kill,partition', intensity: 'harsh' }).name).toBe('raft-kv-register-kill-partition-harsh')
    for (const nemesis of ['none', '', '  ']) expect(made({ nemesis }).name).toBe('raft-kv-register-calm')
  })

  it.each<readonly [ScenarioOptions, object]>([
    [
      { nemesis: 'kill,pause', intensity: 'harsh' },
      { intensity: 'harsh', nemeses: [{ family: 'kill' }, { family: 'pause' }] },
    ],
    [
      { nemesis: 'all', intensity: 'calm', beyondPromises: true },
      { intensity: 'calm', beyondPromises: true },
    ],
    [{ nemesis: './mine.ts' }, { nemeses: [{ family: 'mine', from: './mine.ts' }] }],
    [
      { nemesis: 'kill:follower, ./mine.ts : leader' },
      {
        nemeses: [
          { family: 'kill', target: 'follower' },
          { family: 'mine', target: 'leader', from: './mine.ts' },
        ],
      },
    ],
  ])(
    '%j gives a scenario that survives a round trip through its file and through its replay command',
    (options, part) => {
      const scenario = made(options)
      expect(scenario).toMatchObject(part)
      expect(parseScenario(JSON.parse(JSON.stringify(scenario)))).toEqual(scenario)
      expect(made(optionsOf(replayCommand(scenario)))).toEqual(scenario)
    },
  )

  it.each<readonly [ScenarioOptions, string]>([
    [{ nemesis: 'kill,,pause' }, 'UNKNOWN_NEMESIS'],
    [{ nemesis: 'kill', beyondPromises: true }, 'NO_LIMITS'],
    [{ nemesis: 'none', intensity: 'calm' }, 'NOTHING_IN_TURN'],
    [{ nemesis: 'all', intensity: 'mild' }, 'BAD_OPTION'],
    [{ nemesis: './mine.ts:leadr' }, 'UNKNOWN_TARGET'],
  ])('%j is refused with %s', (options, code) => {
    expect(() => made(options)).toThrow(expect.objectContaining({ code }))
  })

  it('extracts the files to load from the option', () => {
    const nemesisFilesIn = (text: string) => filesOfItems(itemsOf(text))
    expect(nemesisFilesIn('kill,./a.ts:leader, ../b.mjs,all,sub/c.js')).toEqual(['./a.ts', '../b.mjs', 'sub/c.js'])
    expect(nemesisFilesIn('kill:leader,none')).toEqual([])
  })
})

/** Parses a replay command as commander would, as far as these scenarios need. */
function optionsOf(command: string): ScenarioOptions {
  const args = command.split(' ').slice(2)
  const options: Record<string, string | string[] | boolean> = {}
  for (let i = 0; i < args.length; i++) {
    const name = (args[i] as string).slice(2)
    if (name === 'beyond-promises') options['beyondPromises'] = true
    else if (name === 'set') options[name] = [...((options[name] as string[] | undefined) ?? []), args[++i] as string]
    else options[name] = args[++i] as string
  }
  return options
}

describe('the promises of each system', () => {
  it('mention every fault family that its runtime supports, except those that are beyond all promises', () => {
    const beyond = FAULT_FAMILIES.filter((family) => family.beyondPromises === true).map(({ type }) => type)
    for (const system of SYSTEMS) {
      const settings = resolveSettings(system.options, {})
      const { leftOut } = allFamilies(system, { settings, nodes: 5 })
      const open = system.promises.filter(({ promised }) => promised !== 'promised').flatMap(({ faults }) => faults)
      const uncovered = leftOut.filter((reason) => reason.endsWith(`beyond what ${system.name} promises`))
      const types = uncovered.map((reason) => reason.split(':')[0] ?? '')
      expect(types.filter((type) => !beyond.includes(type) && !open.includes(type))).toEqual([])
    }
  })
})
