import { describe, expect, it } from 'vitest'
import { effectiveGrudge, Grudges } from '../../../../harness/runtime/docker/ports/grudges.ts'
import {
  isDecided,
  judgeLinks,
  type LinkState,
  type LinkStates,
  linkState,
} from '../../../../harness/runtime/docker/ports/link-states.ts'
import { LinksPort } from '../../../../harness/runtime/docker/ports/links-port.ts'
import { type Counters, nftDrops, nftRules, parseCounters } from '../../../../harness/runtime/docker/ports/nft-rules.ts'

const NODES = ['n1', 'n2', 'n3']

describe('the effective grudge', () => {
  it('is the union of the grudges of overlapping faults, without duplicates', () => {
    const grudges = [{ n1: ['n2', 'n3'] }, { n1: ['n2'], n3: ['n1'] }]
    expect(effectiveGrudge(NODES, grudges)).toEqual({ n1: ['n2', 'n3'], n2: [], n3: ['n1'] })
  })

  it('keeps a link cut when one fault ends while another still cuts it', () => {
    const grudges = new Grudges(NODES)
    void grudges.change({ port: 'links', do: 'drop', fault: 1, grudge: { n1: ['n2'] } }, async () => {})
    void grudges.change({ port: 'links', do: 'drop', fault: 2, grudge: { n1: ['n2'], n2: ['n1'] } }, async () => {})
    void grudges.change({ port: 'links', do: 'restore', fault: 2 }, async () => {})
    expect(grudges.wanted).toEqual({ n1: ['n2'], n2: [], n3: [] })
  })

  it('never makes a node drop its own packets or those of a node outside the cluster', () => {
    expect(effectiveGrudge(NODES, [{ n1: ['n1', 'n9'] }])).toEqual({ n1: [], n2: [], n3: [] })
  })

  it('counts for a measurement if it was in force at any moment of it, or if its heal was still under way', async () => {
    const grudges = new Grudges(NODES)
    const drop = (fault, grudge) => grudges.change({ port: 'links', do: 'drop', fault, grudge }, async () => {})
    const restore = (fault) => grudges.change({ port: 'links', do: 'restore', fault }, async () => {})
    await drop(1, { n1: ['n2'] })
    await restore(1)
    await drop(2, { n2: ['n3'] })
    const healed = restore(2)
    const cutMeanwhile = grudges.watch()
    await healed
    await drop(3, { n3: ['n1'] })
    await restore(3)
    expect(cutMeanwhile()).toEqual({ n1: [], n2: ['n3'], n3: ['n1'] })
  })
})

describe('the packet rules of a node', () => {
  const peers = [
    { name: 'n2', address: '198.19.0.12' },
    { name: 'n3', address: '198.19.0.13' },
  ]

  it('drop every packet of the sources in the grudge and of no other, in one transaction', () => {
    const lines = nftRules(peers, ['n3']).split('\n')
    expect(lines.slice(0, 2)).toEqual(['add table ip ordeal', 'flush table ip ordeal'])
    expect(lines.filter((line) => line.includes('peer1'))).toEqual([
      'add chain ip ordeal peer1',
      'add rule ip ordeal peer1 udp dport 9 counter comment "own n3"',
      'add rule ip ordeal peer1 counter drop comment "drop n3"',
      'add rule ip ordeal drops ip saddr 198.19.0.13 jump peer1',
    ])
    expect(lines.filter((line) => line.includes('jump'))).toHaveLength(1)
  })

  it('let handshakes pass only while every cut in force asks for that', async () => {
    const sent = []
    const nft = async (text) => ({ isOk: sent.push(text) > 0, output: '' })
    const port = new LinksPort(peers, ({ name }) => ({ nft: name === 'n2' ? nft : async () => ({ isOk: true }) }))
    const drop = { port: 'links', do: 'drop', grudge: { n2: ['n3'] } }
    await port.perform({ ...drop, fault: 1, passesHandshakes: true })
    await port.perform({ ...drop, fault: 2 })
    await port.perform({ port: 'links', do: 'restore', fault: 2 })
    expect(sent.map((text) => /syn accept\n.*jump/.test(text))).toEqual([true, false, true])
  })

  it('keep their counters through a cut or a heal', () => {
    expect(nftDrops(peers, ['n3'])).not.toMatch(/counter|flush table/)
  })

  it('count the probes of every peer, dropped or not', () => {
    const probes = nftRules(peers, ['n3']).match(/ip saddr \S+ udp dport 9 counter drop comment "probe n\d"/g)
    expect(probes).toHaveLength(2)
  })

  it('have their counters parsed from nft’s output, with no count for a source that has no drop rule', () => {
    const rule = (comment: string, packets: number) => ({
      rule: { comment, expr: [{ match: {} }, { counter: { packets, bytes: 1 } }, { drop: null }] },
    })
    const printed = JSON.stringify({
      nftables: [{ metainfo: {} }, { chain: {} }, rule('drop n3', 7), rule('probe n2', 2), rule('probe n3', 0)],
    })
    const { dropped, arrived } = parseCounters(printed)
    expect([...dropped]).toEqual([['n3', 7]])
    expect([...arrived]).toEqual([
      ['n2', 2],
      ['n3', 0],
    ])
    expect(() => parseCounters('Error: no such table')).toThrow(/not its JSON/)
  })
})

describe('the state of a link', () => {
  const counters = (dropped: number | undefined, arrived: number): Counters => ({
    dropped: new Map(dropped === undefined ? [] : [['n2', dropped]]),
    arrived: new Map([['n2', arrived]]),
  })
  const cases: readonly [string, Counters, Counters, LinkState][] = [
    ['open if a probe arrived', counters(undefined, 3), counters(undefined, 4), 'open'],
    ['cut if packets were dropped and no probe arrived', counters(0, 3), counters(1, 3), 'cut'],
    ['open if a probe arrived although others were dropped', counters(0, 3), counters(5, 4), 'open'],
    ['silent if nothing came, though there is a drop rule', counters(4, 3), counters(4, 3), 'silent'],
    ['silent if nothing came and nothing would be dropped', counters(undefined, 3), counters(undefined, 3), 'silent'],
  ]
  it.each(cases)('is %s', (_, before, after, state) => {
    expect(linkState('n2', before, after)).toBe(state)
  })
})

describe('the verification of a partition', () => {
  const states = (cut: readonly string[], silent: readonly string[] = []): LinkStates =>
    new Map(
      NODES.map((node) => [
        node,
        new Map(
          NODES.filter((source) => source !== node).map((source): [string, LinkState] => {
            const pair = `${source}>${node}`
            return [source, cut.includes(pair) ? 'cut' : silent.includes(pair) ? 'silent' : 'open']
          }),
        ),
      ]),
    )

  it('succeeds if exactly the links of the grudge are cut', () => {
    expect(judgeLinks(states(['n2>n1']), { n1: ['n2'] }, { n1: ['n2'] })).toEqual({
      holds: true,
      detail: { open: 5, cut: 1, silent: 0, wrong: [] },
    })
  })

  it('fails if the cut is in the other direction', () => {
    const { holds, detail } = judgeLinks(states(['n1>n2']), { n1: ['n2'] }, { n1: ['n2'] })
    expect(holds).toBe(false)
    expect(detail).toMatchObject({
      wrong: ['n2 -> n1 should be cut, but is open', 'n1 -> n2 should be open, but is cut'],
    })
  })

  it('allows links to be cut by another active fault', () => {
    const inForce = { n1: ['n2'], n3: ['n1'] }
    expect(judgeLinks(states(['n2>n1', 'n1>n3']), { n1: ['n2'] }, inForce).holds).toBe(true)
    expect(judgeLinks(states(['n2>n1', 'n1>n3']), { n1: ['n2'] }, { n1: ['n2'] }).holds).toBe(false)
  })

  it('treats a link on which nothing arrived as neither cut nor open', () => {
    expect(isDecided(states([], ['n2>n1']))).toBe(false)
    expect(judgeLinks(states([], ['n2>n1']), { n1: ['n2'] }, { n1: ['n2'] }).holds).toBe(false)
    expect(judgeLinks(states([], ['n2>n1']), {}, {}).holds).toBe(false)
  })

  it('fails if a node of the grudge was not measured', () => {
    expect(judgeLinks(states([]), { n9: ['n1'] }, {}).holds).toBe(false)
  })
})
