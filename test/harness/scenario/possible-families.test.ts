import { describe, expect, it, onTestFinished } from 'vitest'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { attachedSystem } from '../../../harness/plugins/attached-system.ts'
import { allFamilies } from '../../../harness/scenario/all-families.ts'
import { possibleFamilies } from '../../../harness/scenario/possible-families.ts'
import { BUILT_IN_FAMILIES, FAULT_FAMILIES, faultFamily } from '../../../nemesis/index.ts'
import { etcd } from '../../../systems/etcd/system.ts'
import { ECHO } from '../simulator/runtime/echo-system.ts'

const settings = resolveSettings(etcd.options, {})
const asked = (...families: readonly string[]) => ({ settings, nemeses: families.map((family) => ({ family })) })

describe('fault families of a run', () => {
  it('include every family that the simulator has ports for', () => {
    const { families, leftOut } = possibleFamilies(asked('kill', 'power', 'packet', 'clock', 'disk', 'pause'), ECHO)
    expect(families.map(({ type }) => type)).toEqual(['kill', 'power', 'packet', 'clock', 'disk', 'pause'])
    expect(leftOut).toEqual([])
  })

  it('include disk faults only for containers that ordeal starts, and give a reason for others', () => {
    const wanted = asked('kill', 'power', 'pause', 'disk', 'disk')
    expect(possibleFamilies(wanted, etcd).leftOut).toEqual([])
    const { families, leftOut } = possibleFamilies({ ...wanted, attached: { containers: ['a'] } }, etcd)
    expect(families.map(({ type }) => type)).toEqual(['kill', 'pause'])
    const why = 'ordeal holds the data only of containers that it starts'
    expect(leftOut).toEqual([`power: ${why}`, `disk: ${why}`])
  })

  it('exclude faults that select packets by sender if all traffic passes through a proxy', () => {
    const behindProxy = { ...asked('packet', 'rate'), settings: resolveSettings(etcd.options, { peers: 'proxied' }) }
    expect(possibleFamilies(behindProxy, etcd).leftOut).toEqual([
      'packet: containers with a proxy between them do not support losing or delaying packets',
      'rate: containers with a proxy between them do not support bandwidth limits',
    ])
  })

  it('include wall-clock faults in the simulator and in containers', () => {
    const wallClocks = asked('wall-jump', 'wall-drift', 'wall-strobe')
    expect(possibleFamilies(wallClocks, ECHO).leftOut).toEqual([])
    expect(possibleFamilies(wallClocks, etcd).families).toHaveLength(3)
  })

  it('include monotonic-clock faults in containers only for systems that tolerate them', () => {
    const { bearsMonotonicSkew: _, ...others } = etcd
    expect(possibleFamilies(asked('clock'), others).leftOut).toEqual([
      'clock: containers do not support skewing monotonic clocks',
    ])
    expect(possibleFamilies(asked('clock'), etcd).leftOut).toEqual([])
  })

  it('include monotonic-clock faults for a user’s own system, but only if they are named', () => {
    const attached = { containers: ['a', 'b', 'c'], port: 1, client: 'true' }
    const own = attachedSystem(attached, 'register')
    expect(possibleFamilies({ ...asked('clock', 'clock-jump'), attached }, own).leftOut).toEqual([])
    const { leftOut } = allFamilies(own, { settings: {}, nodes: 3, beyondPromises: true })
    expect(leftOut).toContain('clock: runs on containers only when it is named')
  })

  it('exclude wall-clock faults, with a reason, if the trial of the engine has failed', () => {
    const { families, leftOut } = possibleFamilies(
      { ...asked('kill', 'wall-jump'), refusals: { clocks: 'no room' } },
      etcd,
    )
    expect(families.map(({ type }) => type)).toEqual(['kill'])
    expect(leftOut).toEqual(['wall-jump: no room'])
  })
})

describe('a further family', () => {
  function addedToAll(system, ...registries) {
    const all = () => allFamilies({ ...system, promises: [] }, { settings, nodes: 3 }).families.map(({ type }) => type)
    const before = all()
    const freeze = { ...faultFamily('pause'), type: 'freeze' }
    for (const registry of registries) {
      registry.push(freeze)
      onTestFinished(() => void registry.pop())
    }
    return all().filter((type) => !before.includes(type))
  }

  it("joins the simulator's `all` if it is built in", () =>
    expect(addedToAll(ECHO, BUILT_IN_FAMILIES, FAULT_FAMILIES)).toEqual(['freeze']))

  it('joins `all` on containers', () => expect(addedToAll(etcd, BUILT_IN_FAMILIES, FAULT_FAMILIES)).toEqual(['freeze']))

  it("joins the simulator's `all` if a plugin has registered it", () =>
    expect(addedToAll(ECHO, FAULT_FAMILIES)).toEqual(['freeze']))
})
