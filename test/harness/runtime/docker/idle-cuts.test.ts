import { describe, expect, it } from 'vitest'
import { LinksPort } from '../../../../harness/runtime/docker/ports/links-port.ts'
import { IdlePorts } from '../../../../harness/runtime/docker/quality/idle-ports.ts'

describe('a cut of whole links', () => {
  /** Returns a function that cuts n2 off from n1, and says whether the cut was idle if n1 then has these counters. */
  async function cutting() {
    let counters = {}
    const rules = () =>
      Object.entries(counters).map(([comment, packets]) => ({ rule: { comment, expr: [{ counter: { packets } }] } }))
    const nft = async () => ({ isOk: true, output: JSON.stringify({ nftables: rules() }) })
    const port = new LinksPort([{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }], () => ({ nft }))
    await port.install()
    return async (after, meanwhile = undefined) => {
      await port.perform({ port: 'links', do: 'drop', fault: 0, grudge: { n1: ['n2'] } })
      await meanwhile?.(port)
      counters = after
      await port.perform({ port: 'links', do: 'restore', fault: 0 })
      return port.idle.droppedNothing(0)
    }
  }

  it('is idle if it dropped only probes, whatever other cuts have dropped', async () => {
    const isIdle = await cutting()
    expect(await isIdle({ 'drop n2': 2, 'own n2': 2, 'drop n3': 9 })).toBe(true)
    expect(await isIdle({ 'drop n2': 4, 'own n2': 3 })).toBe(false)
    expect(await isIdle({ 'drop n2': 5, 'own n2': 4 })).toBe(true)
  })

  it('is not called idle if its counters are missing, or were reset by a restart', async () => {
    const isIdle = await cutting()
    expect(await isIdle({})).toBe(false)
    expect(await isIdle({ 'drop n2': 0 }, (port) => port.install())).toBe(false)
  })
})

describe('a cut of one port', () => {
  it.each([
    [true, 'it dropped only its probe', [1]],
    [false, 'it dropped one packet more', [2]],
    [false, 'an earlier flap dropped something', [2, 1]],
    [false, 'a daemon was replaced', [1], (idle) => idle.noteNewDaemon()],
  ])('is idle: %s, if %s', async (expected, _, flaps, meanwhile = undefined) => {
    const step = { do: 'set', fault: 3, links: { n1: ['n2'] }, tcpPort: 80, quality: { lossPpm: 1e6 } }
    const seen = new Map()
    const idle = new IdlePorts({ seen: async () => seen })
    for (const packets of flaps) {
      await idle.before(step)
      idle.noteProbes(step)
      meanwhile?.(idle)
      seen.set('n2 -> n1:80', packets)
      await idle.before({ do: 'reset', fault: 3 })
    }
    expect(idle.droppedNothing(3)).toBe(expected)
  })
})
