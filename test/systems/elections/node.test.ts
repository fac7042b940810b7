import { expect, it } from 'vitest'
import type { SimEvent } from '../../../harness/contracts/sim-system.ts'
import { Random } from '../../../harness/core/random.ts'
import { multiPaxos } from '../../../systems/elections/multi-paxos.ts'
import { electionSystem } from '../../../systems/elections/system.ts'
import { EMPTY_LOG } from '../../../systems/elections/value-log.ts'

const SYNCED = { type: 'synced', ticket: 0 } as const

/** Returns a function that feeds events to a Paxos node and returns the messages that it sends to n2. */
function paxosNode() {
  const system = electionSystem(multiPaxos)
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5']
  const context = {
    node: 'n1',
    nodes,
    settings: {},
    nowUs: 0,
    wallUs: () => 0,
    random: Random.stream(1, 'n1'),
    life: 1,
  }
  const state = system.init(context)
  const step = (...events: SimEvent[]) =>
    events
      .flatMap((event) => system.step(state, event, context).effects)
      .flatMap((effect) => (effect.type === 'send' && effect.to === 'n2' ? [effect.message] : []))
  step({ type: 'start', disk: new Map() }, SYNCED)
  return step
}

it('a Paxos node sends a promise only after it has synced it to disk', () => {
  const step = paxosNode()
  expect(step({ type: 'message', from: 'n2', message: { type: 'prepare', ballot: 6 } })).toEqual([])
  expect(step(SYNCED)).toMatchObject([{ type: 'promise', ballot: 6 }])
})

it('a new Paxos leader proposes the value of the highest ballot, and a no-op for a gap', () => {
  const promise = (from: string, ballot: number, value: number): SimEvent => {
    const acceptor = { promised: 5, chosen: EMPTY_LOG, accepted: [{ position: 2, ballot, value }] }
    return { type: 'message', from, message: { type: 'promise', ballot: 5, acceptor } }
  }
  const sent = paxosNode()(
    { type: 'timer', timer: 'timeout' },
    SYNCED,
    promise('n2', 4, 40),
    promise('n3', 3, 30),
    SYNCED,
  )
  expect(sent.at(-1)).toMatchObject({
    type: 'accept',
    proposals: [
      { position: 1, value: null },
      { position: 2, value: 40 },
    ],
  })
})
