import { describe, expect, it } from 'vitest'
import { addedRule, endedRule, metPackets, tableOf } from '../../../../harness/runtime/docker/client-links/rules.ts'

const WAY = { source: '198.19.0.1', port: 2379 }

describe('the packet rules between clients and a node', () => {
  it('match only packets from the gateway to the client port', () => {
    for (const rule of ['cut', 'stall', 'reset'] as const) {
      const lines = addedRule(rule, WAY)
        .split('\n')
        .filter((line) => line.startsWith('  '))
      expect(lines.length).toBeGreaterThan(0)
      for (const line of lines) expect(line).toMatch(/^ {2}ip saddr 198\.19\.0\.1 tcp (dport|sport) /)
      for (const line of lines) expect(line).toContain('tcp dport 2379')
    }
  })

  it('block all connections in a cut, but only existing connections in a stall or a reset', () => {
    expect(addedRule('cut', WAY)).not.toContain('@begun')
    expect(addedRule('cut', WAY).match(/.*accept$/gm)).toEqual([' iif lo accept'])
    expect(addedRule('stall', WAY)).toMatch(/add @begun \{ tcp sport \} accept\n.*@begun accept\n.*counter drop/)
    expect(addedRule('reset', WAY)).toMatch(/@begun accept\n.*counter reject with tcp reset/)
  })

  it('use one table per kind and never delete it, since that would drop the packets that degraded links hold', () => {
    const rules = ['cut', 'stall', 'reset'] as const
    expect(new Set(rules.map(tableOf)).size).toBe(3)
    for (const rule of rules) expect(`${endedRule(rule)} ${addedRule(rule, WAY)}`).not.toMatch(/delete|destroy/)
  })

  it('are flushed in the transaction that replaces or ends them, even if none exist, and forget earlier connections', () => {
    expect(endedRule('cut')).toBe('add table ip ordeal_client_cut\nflush table ip ordeal_client_cut')
    expect(addedRule('cut', WAY).startsWith(`${endedRule('cut')}\ntable ip ordeal_client_cut {`)).toBe(true)
    expect(addedRule('stall', WAY)).toContain('flush set ip ordeal_client_stall begun')
  })

  it('have their matched packets counted from nft’s output', () => {
    const counter = (packets: number) => ({ rule: { expr: [{ match: {} }, { counter: { packets, bytes: 60 } }] } })
    expect(metPackets(JSON.stringify({ nftables: [{ metainfo: {} }, counter(3), counter(4), { rule: {} }] }))).toBe(7)
    expect(() => metPackets('Error: no')).toThrow(expect.objectContaining({ code: 'LINKS_FAILED' }))
  })
})
