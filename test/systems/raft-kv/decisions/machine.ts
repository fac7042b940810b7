/** Lists test cases for the rules of the state machine: sessions, locks and transactions. */
import type { CommandIdentity, KvCommand, MicroOp } from '../../../../systems/raft-kv/machine/command.ts'
import { applyCommand, emptyMachine } from '../../../../systems/raft-kv/machine/machine.ts'
import { RAFT_RULES, type Rules } from '../../../../systems/raft-kv/raft/rules.ts'
import { append, stamp } from '../machine/session-steps.ts'
import { type Decision, nodeWith } from './decision.ts'

/** Applies the commands to a machine that remembers two sessions, and returns the last one's result or error code. */
function lastResult(replaced: Partial<Rules>, ...steps: readonly (readonly [KvCommand, CommandIdentity?])[]): unknown {
  let machine = emptyMachine({ sessions: 2, events: 10 })
  let last: unknown
  for (const [i, [command, session]] of steps.entries()) {
    const applied = applyCommand(machine, i + 1, command, session, { ...RAFT_RULES, ...replaced })
    machine = applied.machine
    last = applied.result.type === 'ok' ? applied.result.value : applied.result.error.code
  }
  return last
}

const acquire = (owner: string): KvCommand => ({ type: 'acquire', lock: 'l', owner })
const release = (owner: string, fence: number): KvCommand => ({ type: 'release', lock: 'l', owner, fence })
const txn = (...ops: readonly MicroOp[]): KvCommand => ({ type: 'txn', compares: [], ops })

export const MACHINE_DECISIONS: readonly Decision[] = [
  {
    rule: 'isResultOf',
    see: (rules) => lastResult(rules, [append(2), stamp('a', 2)], [append(1), stamp('a', 1)]),
    right: [2, 1],
    wrong: { 'a later command’s result': (storedSerial, serial) => storedSerial >= serial },
  },
  {
    rule: 'isAcknowledged',
    see: (rules) =>
      lastResult(rules, [append(1), stamp('a', 1)], [append(2), stamp('a', 2, 2)], [append(1), stamp('a', 1)]),
    right: 'stale-session',
    wrong: { never: () => false },
  },
  {
    rule: 'storesResult',
    see: (rules) => lastResult(rules, [append(1), stamp('a', 1)], [append(1), stamp('a', 1)]),
    right: [1, 1],
    wrong: { never: () => false },
  },
  {
    rule: 'isExpired',
    see: (rules) => lastResult(rules, ...['a', 'b', 'c', 'a'].map((id) => [append(1), stamp(id, 1)] as const)),
    right: 'session-expired',
    wrong: { never: () => false },
  },
  {
    rule: 'fenceOf',
    see: (rules) => lastResult(rules, [acquire('a')], [release('a', 1)], [acquire('b')]),
    right: { applied: true, fence: 3 },
    wrong: { 'always the same': () => 1 },
  },
  {
    rule: 'mayRelease',
    see: (rules) => [release('b', 1), release('a', 2)].map((each) => lastResult(rules, [acquire('a')], [each])),
    right: [
      { applied: false, holder: ['a', 1] },
      { applied: false, holder: ['a', 1] },
    ],
    wrong: {
      'with any token': (held, { owner }) => held.owner === owner,
      'by any owner': (held, { fence }) => held.fence === fence,
    },
  },
  {
    rule: 'isReadOnly',
    see: (rules) => {
      const ops = [
        ['r', 'k', null],
        ['w', 'k', 1],
      ]
      return nodeWith(rules).append({}).request(7, 'txn', ops, null).sent[0]?.type
    },
    right: 'propose',
    wrong: { 'if it begins with a read': ([first]) => first?.[0] === 'r' },
  },
  {
    rule: 'seenInTransaction',
    see: (rules) => lastResult(rules, [txn(['w', 'k', 1], ['r', 'k', null])]),
    right: {
      applied: true,
      revision: 1,
      ops: [
        ['w', 'k', 1],
        ['r', 'k', 1],
      ],
    },
    wrong: { 'the store before it': (_current, before) => before },
  },
  {
    rule: 'changedInTransaction',
    see: (rules) => lastResult(rules, [txn(['w', 'k', 1], ['w', 'other', 2])], [txn(['r', 'k', null])]),
    right: { applied: true, revision: 1, ops: [['r', 'k', 1]] },
    wrong: { 'the store before it': (_current, before) => before },
  },
]
