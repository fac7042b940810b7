import { describe, expect, it } from 'vitest'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { likelyLeader } from '../../../../nemesis/scenarios/outside/leader.ts'
import { DECOY, NEW } from '../../../../nemesis/scenarios/outside/markers.ts'
import { OUTSIDE_SCENARIOS } from '../../../../nemesis/scenarios/outside/scenarios.ts'
import { Store } from '../../../../nemesis/scenarios/outside/store.ts'
import { answering, attempt, finished, LATER, ROLLED_BACK, refutedIn, SURVIVES } from './attempts.ts'

const FORMS = OUTSIDE_SCENARIOS.flatMap(({ name, forms }) =>
  forms.flatMap((form) => (form.isOptional ? [] : `${name}:${form.name}`)),
)
const NO_LOGS = { raftEvidence: undefined }
const REFUSED = { type: 'fail', value: null, error: { code: 'refused', message: 'not the leader' } }

describe.each(FORMS)('%s', (name) => {
  it('holds on a correct store, and the parsed logs confirm its situation', () => {
    const record = attempt(name)
    expect(record).toMatchObject({ outcome: 'held', verdict: 'valid', evidence: 'logs' })
    expect(record.sequence.steps.flatMap(({ facts }) => facts)).toEqual(
      record.facts.slice(0, -1).map(({ name }) => name),
    )
  })

  it('holds on six nodes whose followers refuse, although the guess of the leader is wrong', () => {
    const disguise = (real) => ({
      isLeaderInferred: true,
      leader: () => real.nodes.find((node) => node !== real.leader()),
      invoke: (node, request, ms, done) =>
        real.status().some((status) => status.node === node && status.leader === node)
          ? real.invoke(node, request, ms, done)
          : real.wakeAt(0, () => done(REFUSED)),
    })
    expect(attempt(name, { disguise, nodes: '6' })).toMatchObject({ verdict: 'valid', evidence: 'logs' })
  })

  it('is not reached if no measurement confirms its cuts', () => {
    const disguise = ({ ports }) => ({ ports: { ...ports, measure: () => ({ holds: false, detail: null }) } })
    expect(attempt(name, { disguise })).toMatchObject({
      verdict: 'unknown',
      stopped: expect.stringContaining('a measurement did not confirm the cut'),
    })
  })
})

describe('the forms from outside', () => {
  it.each([
    ['vote-without-log-check', `${SURVIVES}:first-read`, 'write-survives-leader'],
    ['readindex-before-own-term-commit', `${SURVIVES}:first-read`, 'first-read-has-write'],
    ['new-leader-drops-uncommitted', `${SURVIVES}:holders-crash`, 'write-survives-restart'],
    ['leader-local-read', `${SURVIVES}:deposed-leader-reads`, 'deposed-leader-is-silent'],
    ['log-before-fsync', `${SURVIVES}:power-loss`, 'write-survives-power-loss'],
    ['ack-on-leader-write', `${LATER}:with-follower`, 'write-not-acknowledged'],
    ['no-conflict-truncation', `${ROLLED_BACK}:leader-alone`, 'write-stays-rolled-back'],
    ['apply-uncommitted', `${ROLLED_BACK}:leader-returns`, 'leaders-agree'],
    ['apply-uncommitted', `${ROLLED_BACK}:far-behind`, 'answer-is-true'],
    ['new-leader-drops-uncommitted', `${ROLLED_BACK}:then-restart`, 'later-write-survives'],
  ])('catch the defect %s in %s by the fact %s', (bug, name, fact) => {
    const catches = (seed) => {
      const record = attempt(name, { set: [`bug=${bug}`], seed })
      return record.outcome === 'violated' && refutedIn(record).includes(fact)
    }
    expect([1, 2, 3].some(catches)).toBe(true)
  })

  it('blame the mapping of errors for a failed write that is committed later, but not for one that is rolled back', () => {
    const disguise = answering((answer, { value }) => (value === NEW ? REFUSED : answer))
    expect(refutedIn(attempt(`${LATER}:leader-alone`, { disguise }))).toEqual(['failure-is-final'])
    expect(attempt(`${ROLLED_BACK}:leader-alone`, { disguise }).verdict).toBe('valid')
  })

  it.each([
    ['twice', (list) => [...list, list[5]]],
    ['lacks', (list) => list.slice(1)],
  ])('find a list that is wrong after a snapshot: %s', (word, change) => {
    const disguise = answering((answer, { f }) =>
      f === 'read-list' && answer.value[1].length > 1 ? { ...answer, value: change(answer.value[1]) } : answer,
    )
    const record = attempt(`${SURVIVES}:after-snapshot`, { disguise })
    expect([record.verdict, refutedIn(record)]).toEqual(['invalid', ['appends-apply-once']])
    expect(record.facts.find(({ symptom }) => symptom).sentence).toContain(word)
    expect(record.sequence.steps.map(({ sentence }) => sentence).join()).not.toContain('restart')
  })

  it('leave out lists if the client takes an append for a write', () => {
    const disguise = answering((answer, { f }) => (f === 'read-list' ? { ...answer, value: 1 } : answer))
    const { verdict, sequence } = attempt(`${SURVIVES}:after-snapshot`, { disguise })
    expect([verdict, sequence.steps[1].sentence]).toEqual([
      'valid',
      expect.stringContaining('did not append or remove'),
    ])
  })

  it('find the leader by its files if nothing else shows it', () => {
    const disguise = () => ({ leader: undefined, ...NO_LOGS })
    expect(attempt(`${ROLLED_BACK}:leader-alone`, { disguise })).toMatchObject({
      verdict: 'valid',
      evidence: 'markers',
    })
  })

  it('reach no rollback without a marker, but the other cases by cuts alone', () => {
    const disguise = () => ({ findValues: () => [], ...NO_LOGS })
    expect(attempt(`${ROLLED_BACK}:leader-alone`, { disguise })).toMatchObject({ outcome: 'not reached', triesMax: 1 })
    for (const name of [`${SURVIVES}:holders-crash`, `${LATER}:leader-alone`])
      expect(attempt(name, { disguise })).toMatchObject({ verdict: 'valid', evidence: 'cuts' })
  })

  it('ignore a file in which every node notes what it is asked', () => {
    const disguise = (real) => {
      const noted = (value) =>
        real.nodes.map((node) => ({ value, node, file: 'app.txt', offset: 0, encoding: 'record' }))
      return { findValues: (values) => [...real.findValues(values), ...values.flatMap(noted)] }
    }
    expect(attempt(`${ROLLED_BACK}:leader-alone`, { disguise }).verdict).toBe('valid')
  })

  it('do not take a log of requests for the Raft log', () => {
    const disguise = (real) => {
      const request = (value) => ({ value, node: leader, file: '/data/access.txt', offset: 0, encoding: 'record' })
      const leader = real.leader()
      const stored = (values) => real.findValues(values.filter((value) => value !== NEW))
      return { findValues: (values) => [...stored(values), ...values.map(request)] }
    }
    expect(attempt(`${ROLLED_BACK}:leader-alone`, { disguise }).stopped).toContain('in the files of no node')
  })

  it.each([
    ['no leader is known', { leader: undefined }],
    ['a leader was guessed', {}],
  ])('never call it a violation if every isolated node takes writes, and %s', (_, more) => {
    const disguise = (real) => ({
      ...more,
      findValues: (values) => [
        ...real.findValues(values).map((place) => ({ ...place, file: 'data' })),
        ...real.nodes.map((node) => ({ value: DECOY, node, file: 'data', offset: 0, encoding: 'record' })),
      ],
    })
    const record = attempt(`${ROLLED_BACK}:leader-alone`, { disguise, set: ['bug=no-conflict-truncation'] })
    expect(record).toMatchObject({
      outcome: 'not reached',
      triesMax: 1,
      stopped: expect.stringContaining('no single leader'),
    })
    expect(record.isHopeless === true).toBe('leader' in more)
  })

  it('say so if the store names a leader at which no client is opened', () => {
    const record = attempt(`${ROLLED_BACK}:leader-alone`, { disguise: () => ({ leader: () => 'primary' }) })
    expect(record).toMatchObject({ isHopeless: true, stopped: expect.stringContaining('leader primary is not among') })
  })

  it('find the leader by its files more than once', () => {
    const found = []
    function* script(context) {
      const store = new Store(context)
      for (let i = 0; i < 2; i++) found.push(yield* likelyLeader(store))
    }
    // A file keeps the bytes of an entry, and may have got them from the leader.
    const searched = []
    const disguise = (real) => ({
      leader: undefined,
      findValues(values) {
        const earlier = values.filter((value) => searched.includes(value))
        searched.push(...values)
        return [...real.findValues(values), ...real.nodes.flatMap((node) => earlier.map((value) => ({ node, value })))]
      },
    })
    attempt(`${ROLLED_BACK}:leader-alone`, { scenario: { script, facts: undefined }, disguise })
    expect(found).toHaveLength(2)
  })

  it.each(['L', 'F'])('are not reached if the logs show another node in the role %s', (role) => {
    const judged = finished(`${ROLLED_BACK}:with-follower`)
    const { roles } = judged.details.story
    const other = ['n1', 'n2', 'n3'].find((node) => !Object.values(roles).includes(node))
    Object.assign(roles, role === 'L' ? { L: roles.F, F: roles.L } : { F: other })
    const record = recordOf(judged)
    expect([record.outcome, refutedIn(record).at(-1)]).toEqual(['not reached', 'logs-agree'])
  })
})
