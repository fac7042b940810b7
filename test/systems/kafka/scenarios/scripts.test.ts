/** Tests the steps of Kafka's scripts that depend on what the copies of the files show. The cluster is a fake, in which n1 is the controller. */
import { describe, expect, it } from 'vitest'
import { uncommittedRecordCommittedLater } from '../../../../systems/kafka/scenarios/committed-later.ts'
import { lastReplicaStanding } from '../../../../systems/kafka/scenarios/last-replica.ts'
import { ON_KAFKA } from '../../../../systems/kafka/scenarios/steps.ts'
import { perform } from '../../../support/puppet-cluster.ts'

const NODES = ['n1', 'n2', 'n3', 'n4']
const place = { file: 'copies/acknowledged/k-0/0.log', offset: 69 }
const logOf = (node, writes, term = 1) => ({
  node,
  events: [
    ...Object.entries(writes).map(([key, value], index) => ({
      type: 'entry',
      term,
      index,
      place,
      request: { writes: [{ key, value }] },
    })),
    { type: 'end' },
  ],
})

/** Answers each copy with the logs that `logs` returns for a node, and lets time pass quickly. */
const copying = (logs) => (command, commands) => {
  const timeNs = commands.length * 1e9
  return command.do === 'copy-logs'
    ? { timeNs, logs: command.nodes.map((node) => logs(node, command.log)) }
    : { timeNs }
}

describe('last-replica-standing', () => {
  function attempt(form, inSync) {
    const steps = []
    const t = {
      fault(family, node) {
        steps.push(...family.apply({ hit: [node] }))
        return []
      },
    }
    const writes = { controller: 'n1', k: '2', 'k in-sync': inSync, 'k leader': '' }
    const script = (context) => lastReplicaStanding.script({ ...context, t })
    return {
      steps,
      ...perform(
        script,
        NODES,
        form,
        copying((node) => logOf(node, writes)),
      ),
    }
  }

  it("keeps the log off the controller, and cuts the leader's own segment at the record before it kills the leader", () => {
    const { steps, commands, notReached } = attempt('no-eligible', 'n2')
    expect(notReached).toBeUndefined()
    expect(commands.find(({ request }) => request?.f === 'create').request.value).toEqual([2, 3, 4])
    expect(steps).toMatchObject([
      { nodes: ['n2'], command: ['truncate', '--size=69', '/proc/1/root/var/lib/kafka/data/k-0/0.log'] },
      { do: 'kill', nodes: ['n2'] },
    ])
  })

  it('cuts nothing in the control, or while a follower is still in sync', () => {
    expect(attempt('control', 'n2').steps).toEqual([])
    expect(attempt('no-eligible', 'n2,n3')).toMatchObject({
      steps: [],
      notReached: expect.stringMatching(/n2 alone in sync/),
    })
  })
})

it('a script on the metadata log is not reached if a later controller wrote the entry', () => {
  const logs = (node) => ({
    node,
    events: [
      logOf(node, { controller: 'n1' }).events[0],
      ...logOf(node, { x: '', '@metadata': 'topic t' }, 2).events.slice(1),
    ],
  })
  const { notReached } = perform(uncommittedRecordCommittedLater.script, NODES.slice(0, 3), 'metadata', copying(logs))
  expect(notReached).toMatch(/the controller changed before the entry/)
})

it('the end of an attempt waits for a replica that is behind, but not for a node without a replica', () => {
  const closing = (ofLast) => {
    const logs = (node, log) => logOf(node, log !== 'k' ? { [log]: 'topic k' } : node === 'n4' ? ofLast : { k: '1000' })
    return perform(ON_KAFKA.object.closing, NODES, '', copying(logs)).notReached
  }
  expect(closing({})).toBeUndefined()
  expect(closing({ k: '2' })).toMatch(/the last record on every replica/)
})
