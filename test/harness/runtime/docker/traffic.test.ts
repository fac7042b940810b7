import { describe, expect, it } from 'vitest'
import { TrafficCounter } from '../../../../harness/runtime/docker/ports/traffic.ts'

const LISTENERS = 'LISTEN 0 4096 127.0.0.11:41234 0.0.0.0:*\nLISTEN 0 200 *:5432 *:*'

/** Two nodes whose helpers keep the counters of the rules that they are given. Only `db` listens. */
function cluster() {
  const nodes = [
    { name: 'app', address: '198.18.0.2', isOffline: false },
    { name: 'db', address: '198.18.0.3', isOffline: false },
  ]
  const [tables, commands] = [new Map(), []]
  const channelOf = ({ name }) => ({
    async nft(text) {
      const rules = [...text.matchAll(/addr (\S+) tcp (\w+ \d+) counter comment "(.*)"/g)]
      if (!text.startsWith('list'))
        tables.set(
          name,
          rules.map(([, address, port, comment]) => ({
            match: `${address} ${port}`,
            comment,
            expr: [{ counter: { packets: 0, bytes: 0 } }],
          })),
        )
      return {
        isOk: tables.has(name),
        output: JSON.stringify({ nftables: tables.get(name)?.map((rule) => ({ rule })) }),
      }
    },
    async run(command) {
      if (command.includes('--kill')) commands.push(`${name}: ${command.slice(-2).join(' ')}`)
      return { isOk: true, output: name === 'db' && command.includes('--listening') ? LISTENERS : '' }
    },
  })
  const pass = (match, packets) => {
    for (const { expr } of tables.get('db').filter((rule) => rule.match === match)) {
      expr[0].counter.packets += packets
      expr[0].counter.bytes += packets * 62
    }
  }
  return { nodes, tables, commands, pass, counter: new TrafficCounter(nodes, channelOf) }
}

describe('the traffic between containers', () => {
  it('is counted at the listening ports, across a new namespace and a new address', async () => {
    const { nodes, tables, pass, counter } = cluster()
    expect(await counter.read()).toEqual([])
    pass('198.18.0.2 dport 5432', 3)
    pass('198.18.0.2 sport 5432', 2)
    pass('198.18.0.2 dport 41234', 50)
    await counter.read()
    await counter.read()
    tables.delete('db')
    await counter.read()
    pass('198.18.0.2 dport 5432', 1)
    nodes[0].address = '198.18.0.9'
    await counter.read()
    pass('198.18.0.9 dport 5432', 10)
    expect(await counter.read()).toEqual([
      { caller: 'app', callee: 'db', port: 5432, sent: 14, answered: 2, bytes: { sent: 140, answered: 20 } },
    ])
  })

  it('leaves out packets without payload, before it counts', async () => {
    const sent = []
    const nft = async (text) => ({ isOk: sent.push(text) < 0, output: '' })
    await new TrafficCounter(cluster().nodes, () => ({ nft, run: async () => ({ output: LISTENERS }) })).read()
    for (const chain of ['calls', 'answers'])
      expect(sent.at(-1)).toMatch(new RegExp(`${chain} tcp doff 8 ip length 52 accept.*${chain} ip .addr`, 's'))
  })

  it('is reset at the peers of a killed node, and in its own namespace if that has survived', async () => {
    const { nodes, commands, counter } = cluster()
    await counter.reset(['app'])
    expect(commands.splice(0)).toEqual(['app: connected ( dst 198.18.0.3 )', 'db: established ( dst 198.18.0.2 )'])
    nodes[0].isOffline = true
    await counter.reset(['app'])
    expect(commands).toEqual(['db: established ( dst 198.18.0.2 )'])
  })
})
