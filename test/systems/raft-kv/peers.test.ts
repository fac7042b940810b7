import { describe, expect, it } from 'vitest'
import { Peers } from '../../../systems/raft-kv/raft/peers.ts'

const entriesOf = <Known>(peers: Peers<Known>) => {
  const all: [string, Known][] = []
  peers.forEach((known, name) => {
    all.push([name, known])
  })
  return all
}

describe('a leader’s map of peers', () => {
  const peers = Peers.of(['n2', 'n3'], (name) => name.length)

  it('looks up values by name, and has none for other names', () => {
    expect([peers.get('n3'), peers.get('n1'), peers.has('n2'), peers.has('n1'), peers.size]).toEqual([
      2,
      undefined,
      true,
      false,
      2,
    ])
  })

  it('is changed by copying, and adds a new peer at the end', () => {
    expect(entriesOf(peers.with('n2', 7))).toEqual(Object.entries({ n2: 7, n3: 2 }))
    expect(entriesOf(peers.with('n1', 9))).toEqual([...Object.entries({ n2: 2, n3: 2 }), ['n1', 9]])
    expect(entriesOf(peers)).toEqual(Object.entries({ n2: 2, n3: 2 }))
  })

  it('can be mapped with the names, and restricted to some peers', () => {
    expect(entriesOf(peers.map((known, name) => `${name}=${known}`))).toEqual(
      Object.entries({ n2: 'n2=2', n3: 'n3=2' }),
    )
    expect(entriesOf(peers.with('n1', 9).only(['n1', 'n3', 'n4']))).toEqual(Object.entries({ n3: 2, n1: 9 }))
  })
})
