/**
 * Tests the facts of Kafka's scenarios on forged segment files: valid files prove them, altered files refute them, and
 * damaged or missing files leave them unknown.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { acknowledgedBefore } from '../../../../checkers/raft/facts/index.ts'
import { concludeFacts } from '../../../../harness/core/fact.ts'
import { readCopy, readEvidence } from '../../../../harness/run/store/evidence.ts'
import { kafkaRaftLog } from '../../../../systems/kafka/files/raft-log.ts'
import { SCENARIOS } from '../../../../systems/scenarios.ts'
import { RECORD_SURVIVES } from '../../../nemesis/scenarios/forgeries.ts'
import { citedFacts, FAILED, moment, obligations, op } from '../../../nemesis/scenarios/obligations.ts'
import { SEGMENT, writeNode } from '../../../support/kafka-files.ts'
import { temporaryFolder } from '../../../support/ordeal-command.ts'
import { forged } from '../../../support/raft-evidence.ts'

const NODES = ['n1', 'n2', 'n3']
const UNANSWERED = { type: 'info', error: { code: 'NO_ANSWER', message: '' } }
const showing = (...records) => ({ seen: { from: 0, next: 9, records } })
const poll = (name, ...records) => ({ name, node: 'n1', f: 'poll', value: 'beginning', ...showing(...records) })
const finals = (...records) => NODES.map((node) => poll(`final-${node}`, ...records))
const everywhere = (log) => ({ n1: log, n2: log, n3: log })

/** Changes the logs of some nodes in the script's copy, or at the end. */
const copied = (logs) => (forgery) => ({ ...forgery, copy: { ...forgery.copy, ...logs } })
const ending = (logs) => (forgery) => ({ ...forgery, end: { ...forgery.end, ...logs } })

/** Writes the forgery as files, and judges it. The node n4 has only a metadata log. `copy` is the name of the script's copy. */
function factsOf(name, form, copy, forgery) {
  const scenario = SCENARIOS.find((each) => each.name === name)
  const { log, nodes: count } = scenario.forms.find((each) => each.name === form)
  const nodes = [...NODES, 'n4'].slice(0, count)
  const directory = temporaryFolder()
  const write = (logs, ...below) => {
    for (const [node, notation] of Object.entries(logs)) {
      const which = form === 'metadata' || node === 'n4' ? 'metadata' : 'k'
      if (notation !== undefined) writeNode(join(directory, 'evidence', node, ...below), { [which]: notation })
    }
  }
  write(forgery.copy, 'copies', copy)
  write(forgery.end)
  writeFileSync(join(directory, 'evidence/about.json'), '{ "atRest": true, "problems": {} }')
  const { story, evidence } = forged(forgery)
  const raft = readEvidence(directory, nodes, kafkaRaftLog, log)
  const logOf = (wanted, taken) => readCopy(directory, nodes, kafkaRaftLog, taken, wanted)
  // The forged history knows only the key k, and the scripts create the topic t.
  const logged = (request) => kafkaRaftLog.logged(request.f === 'create' ? { ...request, key: 't' } : request)
  return citedFacts(scenario, story, { ...evidence, raft, logOf, logged }, form)
}

function judging(name, form, copy, valid) {
  return (change = (forgery) => forgery) => {
    const facts = factsOf(name, form, copy, change(valid))
    return { outcome: concludeFacts(facts), status: Object.fromEntries(facts.map((each) => [each.name, each.status])) }
  }
}

const SURVIVES = {
  ...RECORD_SURVIVES,
  numbers: { T: 0, i: 1 },
  copy: { ...everywhere('0:1 0:2 hw=1'), n1: '0:1 0:2 hw=2' },
  end: everywhere('0:1 0:2 1:1000 hw=3'),
}

it('names the moment before which the write was acknowledged, since that need not be a kill', () => {
  const { story, evidence } = forged(moment('cut', 500)(RECORD_SURVIVES))
  expect(acknowledgedBefore(story, evidence.history, 'cut').sentence).toBe(
    "the write was acknowledged before the moment 'cut'",
  )
})

describe('acknowledged-record-survives:packets', () => {
  const judged = judging('acknowledged-record-survives', 'packets', 'killed-L', SURVIVES)
  obligations(
    judged,
    [
      ['acknowledged-before-the-kill', 'the send fails', op('write', FAILED)],
      ['acknowledged-before-the-kill', 'the answer comes after the kill', moment('killed L', 22)],
      ['followers-held-the-entry', 'one lacks it', copied({ n3: '0:1 hw=1' })],
      ['followers-held-the-entry', 'one has another value in it', copied({ n3: '0:1 0:9 hw=1' })],
      ['followers-held-the-entry', 'one has it in another epoch', copied({ n3: '0:1 1:2 hw=1' })],
      ['commit-not-stored-by-survivors', 'a high watermark covers it', copied({ n2: '0:1 0:2 hw=2' })],
      ['another-leads-in-a-later-epoch', 'the same node leads again', op('leads-after', { seen: [1, 1] })],
      ['another-leads-in-a-later-epoch', 'the epoch is the old one', op('leads-after', { seen: [2, 0] })],
      ['new-leader-has-it', 'it is not there', op('read', showing([0, 1]))],
      ['new-leader-has-it', 'it is at another offset', op('read', showing([0, 1], [2, 2]))],
      ['every-node-shows-it-in-the-end', 'one shows another record there', op('final-n3', showing([0, 1], [1, 9]))],
      ['entry-survives', 'one node has replaced it', ending({ n1: '0:1 1:1000 hw=2' })],
      ['exactly-once', 'it is stored twice', ending(everywhere('0:1 0:2 1:2 hw=3'))],
    ],
    [
      ['followers-held-the-entry', 'a copy is missing', copied({ n2: undefined })],
      ['commit-not-stored-by-survivors', 'a node has stored no high watermark', copied({ n2: '0:1 0:2' })],
      ['another-leads-in-a-later-epoch', 'no node reports the leader', op('leads-after', FAILED)],
      ['new-leader-has-it', 'the poll is not answered', op('read', FAILED)],
      ['every-node-shows-it-in-the-end', 'a last poll is not answered', op('final-n2', FAILED)],
      ['entry-survives', 'a segment is damaged', ending({ n2: '0:1 damaged' })],
    ],
  )

  it('is violated if the new leader lacks the record', () => {
    expect(judged(op('read', showing([0, 1]))).outcome).toBe('violated')
  })

  it.each([
    ['held', 'a release that read no files stored it', 'packets', {}],
    ['not reached', 'it names an entry', 'packets', SURVIVES.numbers],
    ['not reached', 'it is about the metadata log', 'metadata', {}],
  ])('is %s without files if %s', (outcome, _, form, numbers) => {
    const { story, evidence } = forged({ ...RECORD_SURVIVES, numbers })
    const { facts } = SCENARIOS.find(({ name }) => name === 'acknowledged-record-survives')
    expect(concludeFacts(facts(story, { ...evidence, raft: { members: [], atRest: false } }, form))).toBe(outcome)
  })
})

const [BEFORE, CREATED] = ['1:controller=1', '1:controller=1 1:topic=t']
const creation = (change = {}) => ({
  ...SURVIVES,
  numbers: { T: 1, i: 1 },
  ops: [{ name: 'write', node: 'n1', f: 'create', value: [1, 2, 3], ...change }],
})

describe('acknowledged-record-survives:metadata', () => {
  const valid = {
    ...creation(),
    copy: { n1: CREATED, n2: CREATED, n3: BEFORE },
    end: everywhere(`${CREATED} 2:controller=2`),
  }
  obligations(
    judging('acknowledged-record-survives', 'metadata', 'acknowledged', valid),
    [
      ['acknowledged-before-the-kill', 'there is no answer', op('write', UNANSWERED)],
      ['a-majority-held-the-entry', 'the follower has another topic there', copied({ n2: `${BEFORE} 1:topic=u` })],
      ['third-node-lacked-it', 'it has the entry', copied({ n3: CREATED })],
      ['another-leader-wrote', 'the epoch has not changed', ending(everywhere(`${CREATED} 1:no-op`))],
      ['entry-survives', 'the third node was elected', ending(everywhere(`${BEFORE} 2:controller=3 2:topic=t`))],
      ['exactly-once', 'a node never gets it', ending({ n3: BEFORE })],
    ],
    [['third-node-lacked-it', 'its copy is damaged', copied({ n3: `${BEFORE} damaged` })]],
  )
})

describe('uncommitted-record-overwritten:partition', () => {
  const valid = {
    ...SURVIVES,
    ops: [
      { name: 'write', node: 'n1', f: 'send', value: 2, ...UNANSWERED },
      poll('read-before', [0, 1]),
      ...finals([0, 1], [1, 3]),
    ],
    copy: { ...everywhere('0:1 1:3 hw=2'), n1: '0:1 0:2 hw=1' },
    end: everywhere('0:1 1:3 1:1000 hw=3'),
  }
  obligations(
    judging('uncommitted-record-overwritten', 'partition', 'two-leaders', valid),
    [
      ['held-by-the-leader', 'it never appended the record', copied({ n1: '0:1 hw=1' })],
      ['others-lacked-it', 'a follower has it', copied({ n2: '0:1 0:2 hw=1' })],
      ['another-leader-wrote', 'a follower ends before it', ending({ n3: '0:1 hw=1' })],
      ['write-not-acknowledged', 'the cut-off leader acknowledges it', op('write', { type: 'ok' })],
      ['overwritten-on-the-old-leader', 'it keeps the record', ending({ n1: '0:1 0:2 1:1000 hw=1' })],
      ['overwritten-on-the-old-leader', 'it only cuts its log', ending({ n1: '0:1 hw=1' })],
      ['never-committed', 'its high watermark covered the record', copied({ n1: '0:1 0:2 hw=2' })],
      ['never-seen', 'the cut-off leader shows it', op('read-before', showing([0, 1], [1, 2]))],
      ['never-seen', 'a last poll shows it', op('final-n2', showing([0, 1], [2, 2]))],
      ['logs-agree-at-the-end', 'a later record differs', ending({ n3: '0:1 1:3 2:1001 hw=2' })],
    ],
    [
      ['overwritten-on-the-old-leader', 'its copy is damaged', copied({ n1: '0:1 damaged' })],
      ['overwritten-on-the-old-leader', 'its last segment is damaged', ending({ n1: '0:1 damaged' })],
      ['never-seen', 'a poll is not answered', op('read-before', FAILED)],
    ],
  )

  it('cites the copy for the record, and the last segment for what replaced it', () => {
    const facts = factsOf('uncommitted-record-overwritten', 'partition', 'two-leaders', valid)
    const proofsOf = (name) => facts.find((fact) => fact.name === name).proofs
    expect(proofsOf('held-by-the-leader')).toMatchObject([
      { node: 'n1', file: `copies/two-leaders/k-0/${SEGMENT}`, offset: 69 },
    ])
    expect(proofsOf('overwritten-on-the-old-leader')).toMatchObject([
      { node: 'n1', file: `k-0/${SEGMENT}`, offset: 69 },
    ])
  })
})

describe('uncommitted-record-overwritten:metadata', () => {
  const ELECTED = `${BEFORE} 2:controller=2`
  // The old controller's broker has sent the request again, which breaks no guarantee.
  const valid = {
    ...creation(UNANSWERED),
    copy: { ...everywhere(ELECTED), n1: CREATED },
    end: everywhere(`${ELECTED} 2:topic=t`),
  }
  obligations(
    judging('uncommitted-record-overwritten', 'metadata', 'two-leaders', valid),
    [
      ['held-by-the-leader', 'it has a no-op there', copied({ n1: `${BEFORE} 1:no-op` })],
      ['others-lacked-it', 'a follower has it', copied({ n3: CREATED })],
      ['another-leader-wrote', 'nobody was elected', ending(everywhere(CREATED))],
      ['write-not-acknowledged', 'the cut-off controller acknowledges it', op('write', { type: 'ok' })],
      ['overwritten-on-the-old-leader', 'it keeps the entry', ending({ n1: `${CREATED} 2:topic=t` })],
    ],
    [['held-by-the-leader', 'its copy is missing', copied({ n1: undefined })]],
  )
})

describe('uncommitted-record-committed-later:partition', () => {
  const valid = {
    ...op('write', UNANSWERED)({ ...SURVIVES, ops: [...SURVIVES.ops, poll('read-before', [0, 1])] }),
    copy: { ...everywhere('0:1 0:2 hw=1'), n3: '0:1 hw=1' },
  }
  obligations(
    judging('uncommitted-record-committed-later', 'partition', 'killed-L', valid),
    [
      ['held-by-some', 'only the leader has it', copied({ n2: '0:1 hw=1' })],
      ['others-lacked-it', 'all have it', copied({ n3: '0:1 0:2 hw=1' })],
      ['commit-not-stored', 'the leader committed it', copied({ n1: '0:1 0:2 hw=2' })],
      ['a-holder-leads-next', 'the other follower leads', op('leads-after', { seen: [3, 1] })],
      ['write-not-acknowledged', 'it is acknowledged', op('write', { type: 'ok' })],
      ['invisible-before', 'the old leader shows it', op('read-before', showing([0, 1], [1, 2]))],
      ['visible-after', 'a last poll passes over it', op('final-n1', showing([0, 1], [2, 1000]))],
      ['entry-survives', 'the new leader drops it', ending(everywhere('0:1 1:1000 hw=2'))],
      ['exactly-once', 'it is appended again', ending(everywhere('0:1 0:2 1:2 hw=3'))],
    ],
    [['a-holder-leads-next', 'no node reports the leader', op('leads-after', FAILED)]],
  )
})

describe('uncommitted-record-committed-later:metadata', () => {
  const valid = {
    ...creation(UNANSWERED),
    copy: { ...everywhere(BEFORE), n1: CREATED },
    end: everywhere(`${CREATED} 3:controller=1`),
  }
  obligations(
    judging('uncommitted-record-committed-later', 'metadata', 'killed-L', valid),
    [
      ['held-by-some', 'the controller lacks it', copied({ n1: BEFORE })],
      ['others-lacked-it', 'a follower has it', copied({ n2: CREATED })],
      ['a-holder-leads-next', 'another node is elected', ending(everywhere(`${BEFORE} 2:controller=2`))],
      ['a-holder-leads-next', 'nobody is elected', ending(everywhere(CREATED))],
      ['write-not-acknowledged', 'it is acknowledged', op('write', { type: 'ok' })],
      ['entry-survives', 'the controller drops its own entry', ending(everywhere(`${BEFORE} 3:controller=1`))],
      ['exactly-once', 'the topic is created twice', ending(everywhere(`${CREATED} 3:controller=1 3:topic=t`))],
    ],
    [['a-holder-leads-next', 'its log is damaged', ending({ n1: `${CREATED} damaged` })]],
  )
})

describe('last-replica-standing', () => {
  const metadata = (level, changes) => ({ n4: `1:feature=${level} 1:topic=k 1:leader=1 1:in-sync=1,2,3 ${changes}` })
  const ELECTED = '1:in-sync=1 1:eligible=3,2 1:leader=2 1:in-sync=2 1:eligible=1,3'
  const valid = {
    ...SURVIVES,
    roles: { ...SURVIVES.roles, C: 'n4' },
    copy: { ...SURVIVES.copy, n1: '0:1', ...metadata(1, ELECTED) },
  }
  obligations(
    judging('last-replica-standing', 'eligible', 'killed-L', valid),
    [
      ['feature-as-meant', 'the feature is off', copied(metadata(0, ELECTED))],
      ['acknowledged-before-the-kill', 'there is no answer', op('write', UNANSWERED)],
      [
        'leader-alone-in-sync',
        'a follower was back in sync',
        copied(metadata(1, `1:in-sync=1 1:in-sync=1,2 1:leader=2`)),
      ],
      ['eligible-as-meant', 'one follower was not eligible', copied(metadata(1, '1:in-sync=1 1:eligible=2'))],
      ['followers-held-the-entry', 'one lacks it', copied({ n2: '0:1' })],
      ['leader-lost-the-entry', 'its segment is whole', copied({ n1: '0:1 0:2' })],
      ['entry-survives', 'the followers cut their copies', ending(everywhere('0:1 2:1000'))],
      [
        'every-node-shows-it-in-the-end',
        'a poll shows another record there',
        op('final-n1', showing([0, 1], [1, 1000])),
      ],
    ],
    [['leader-alone-in-sync', 'the metadata log is missing', copied({ n4: undefined })]],
  )

  it.each([
    ['no-eligible', metadata(0, '1:in-sync=1')],
    ['eligible-restarted', metadata(1, '1:in-sync=1 1:eligible=2,3 1:eligible=3 1:eligible=')],
  ])('is violated in the form %s if the followers cut their copies', (form, n4) => {
    const lost = ending(everywhere('0:1 2:1000'))(copied(n4)(valid))
    expect(judging('last-replica-standing', form, 'killed-L', lost)().outcome).toBe('violated')
  })

  it('needs a leader that kept the record in the control', () => {
    const judged = judging('last-replica-standing', 'control', 'killed-L', copied(metadata(0, '1:in-sync=1'))(valid))
    expect(judged().status['leader-kept-the-entry']).toBe('refuted')
    expect(judged(copied({ n1: '0:1 0:2' })).outcome).toBe('held')
  })
})
