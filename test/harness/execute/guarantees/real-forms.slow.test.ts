import { setTimeout as later } from 'node:timers/promises'
import { beforeEach, expect, it, vi } from 'vitest'
import { EnvironmentError, UsageError } from '../../../../harness/core/errors.ts'
import { prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { runForms } from '../../../../harness/execute/guarantees/run-forms.ts'
import { getImages } from '../../../../harness/execute/prepare-cluster.ts'
import { capacityFor, clustersThatFit } from '../../../../harness/runtime/docker/capacity.ts'
import { writeJunitOfEarlierTry } from '../../../../reports/write.ts'

vi.mock('../../../../reports/write.ts', () => ({ writeJunitOfEarlierTry: vi.fn(() => []) }))
const machine = vi.hoisted(() => ({ busyShare: 0, load: 0 }))
vi.mock('../../../../harness/execute/prepare-cluster.ts', () => ({ getImages: vi.fn(async () => ({ image: 'id' })) }))
vi.mock('../../../../harness/runtime/host/busy-share.ts', () => ({
  watchBusyShare: () => () => machine.busyShare,
  LoadWatch: class {
    look = () => ({ share: machine.load })
  },
}))
vi.mock('../../../../harness/runtime/docker/capacity.ts', async (real) => ({ ...(await real()), capacityFor: vi.fn() }))

beforeEach(() => {
  vi.clearAllMocks()
  machine.busyShare = 0
  machine.load = 0
})

const FORMS = prepareAttempts([], { system: 'etcd', by: 'outside' }, 1)
const HELD = { verdict: 'valid', outcome: 'held' }
const MISSED = { verdict: 'unknown', outcome: 'not reached' }
const named = (...names) => names.map((name) => FORMS.find(({ spec }) => spec.form === name))

/** Runs the forms with a job that ends as `resultOf` says. Each attempt is listed with the most attempts that ran at once during it. */
async function ran(forms, options, resultOf = () => HELD) {
  const [attempts, running] = [[], new Set()]
  const attemptInJob = async (attempt, _, __, { onStarted }) => {
    const seen = { ...attempt, atOnce: 0 }
    attempts.push(seen)
    running.add(seen)
    for (const each of running) each.atOnce = Math.max(each.atOnce, running.size)
    onStarted('prefix')
    await vi.dynamicImportSettled()
    await later(1)
    running.delete(seen)
    const record = { plan: attempt.spec, timings: {}, facts: [], results: [], story: { moments: [], numbers: {} } }
    return [{ record: { ...record, ...resultOf(seen) }, folder: '.' }]
  }
  const ended = []
  try {
    for await (const form of runForms(forms, { repeat: 1, attemptInJob, ...options }, {})) ended.push(form)
  } catch (error) {
    return { attempts, ended, error }
  }
  return { attempts, ended }
}

it('starts no further cluster while the processors are busy, unless the user has given a number of jobs', async () => {
  vi.mocked(capacityFor).mockResolvedValue(5)
  const most = async (options) =>
    Math.max(...(await ran(FORMS.slice(0, 8), options)).attempts.map(({ atOnce }) => atOnce))
  expect(await most({})).toBeGreaterThan(1)
  machine.load = 0.95
  expect([await most({}), await most({ jobs: 2 })]).toEqual([1, 2])
})

it('begins with the forms that catch most, and runs every form once', async () => {
  const { attempts } = await ran(FORMS, { jobs: 1 })
  const first = attempts.slice(0, 5).map(({ spec }) => spec.form)
  expect(first).toEqual(['first-read', 'holders-crash', 'after-snapshot', 'longer-older-log', 'leader-returns'])
  expect(attempts).toHaveLength(FORMS.length)
})

it('begins the races on votes right after those forms, because they may take longest', async () => {
  const { attempts } = await ran(named('then-restart', 'double-vote', 'lost-answer'), { jobs: 1 })
  expect(attempts.map(({ spec }) => spec.form)).toEqual(['lost-answer', 'double-vote', 'then-restart'])
})

it('prints a warning of several forms once, although its details differ', async () => {
  const messages = []
  const attemptInJob = async ({ spec }, _, __, { onMessage }) => {
    onMessage(`warning:\n  ${spec.form}`)
    return [{ record: { ...HELD, plan: spec, timings: {}, facts: [], results: [] }, folder: '.' }]
  }
  const observer = { onMessage: (message) => messages.push(message) }
  await Array.fromAsync(runForms(FORMS.slice(0, 2), { repeat: 1, jobs: 1, attemptInJob }, observer))
  expect(messages).toEqual(['warning:\n  first-read'])
})

it('gets the images once, and hands them to every attempt', async () => {
  const { attempts } = await ran(FORMS.slice(0, 3), { jobs: 2 })
  expect([getImages.mock.calls.length, attempts.map(({ images }) => images.image)]).toEqual([1, ['id', 'id', 'id']])
})

it.each([
  ['takes as many jobs as there is room for', 3, {}, 3],
  ['takes one job for a heavy store', 1, {}, 1],
  ['obeys an explicit number of jobs', 5, { jobs: 2 }, 2],
])('%s', async (_, capacity, options, most) => {
  capacityFor.mockResolvedValue(capacity)
  const { attempts } = await ran(FORMS.slice(0, 6), options)
  expect(Math.max(...attempts.map(({ atOnce }) => atOnce))).toBe(most)
})

it.each([
  [{}, 4],
  [{ jobs: 5 }, 5],
])('with the options %j and capacity for five clusters, runs at most %i while votes race', async (options, most) => {
  capacityFor.mockResolvedValue(5)
  const { attempts } = await ran(FORMS, options)
  const atOnce = (name) => attempts.find(({ spec }) => spec.form === name).atOnce
  expect([atOnce('holders-crash'), atOnce('double-vote')]).toEqual([5, most])
})

it('takes one job if the user’s own command prepares each cluster', async () => {
  capacityFor.mockResolvedValue(5)
  const attached = { compose: 'compose.yaml', before: './seed.sh' }
  const forms = FORMS.slice(0, 3).map((form) => ({ ...form, spec: { ...form.spec, attached } }))
  expect((await ran(forms, {})).attempts.map(({ atOnce }) => atOnce)).toEqual([1, 1, 1])
})

it.each([
  ['a store in Go on two cores', 0.4, 60e6, 2, 16e9, 5],
  ['Kafka on two cores', 25, 1.2e9, 2, 16e9, 1],
  ['Kafka on many cores with little memory', 15, 1.2e9, 16, 8e9, 2],
  ['a store in Go on many cores', 0.4, 60e6, 64, 256e9, 8],
])('finds the capacity for %s', (_, cpuSeconds, bytes, cores, memoryBytes, clusters) => {
  expect(clustersThatFit({ cpuSeconds, memoryBytes: bytes }, { cores, memoryBytes })).toBe(clusters)
})

it('tries a form again alone and last if it missed beside others, and keeps both tries', async () => {
  const missesIfShared = ({ spec, atOnce }) => (spec.form === 'first-read' && atOnce > 1 ? MISSED : HELD)
  const { attempts, ended } = await ran(FORMS.slice(0, 4), { jobs: 2 }, missesIfShared)
  expect(attempts.at(-1)).toMatchObject({ spec: { form: 'first-read' }, atOnce: 1, triesBefore: 1 })
  expect(ended.at(-1).json[0].map(({ verdict }) => verdict)).toEqual(['unknown', 'valid'])
  expect(ended).toHaveLength(4)
  expect(writeJunitOfEarlierTry.mock.calls).toMatchObject([['.', { verdict: 'unknown' }]])
})

it.each([
  ['a form that expects nothing of another try', { triesMax: 1 }, 0.5, 2],
  ['such a form after a busy time', { triesMax: 1 }, 0.95, 4],
  ['a stall for which the machine may be to blame', { triesMax: 1, stall: { status: 'doubted' } }, 0.5, 4],
  ['a stall that an earlier form has waited out', { triesMax: 1, stall: { status: 'repeated' } }, 0.95, 2],
  ['a server that exited', { results: [{ checker: 'servers', anomalies: [] }] }, 0.95, 2],
])('after %s beside another one, the two forms have this many attempts', async (_, result, busyShare, count) => {
  machine.busyShare = busyShare
  const { attempts } = await ran(FORMS.slice(0, 2), { jobs: 2 }, () => ({ ...MISSED, ...result }))
  expect(attempts).toHaveLength(count)
})

it('reports a missed form as it is if a violation stops the command before its turn alone', async () => {
  const resultOf = ({ spec }) => (spec.form === 'first-read' ? MISSED : { verdict: 'invalid', outcome: 'violated' })
  const { attempts, ended } = await ran(FORMS.slice(0, 2), { jobs: 2, stopOnViolation: true }, resultOf)
  expect([attempts.length, ended.length]).toEqual([2, 2])
})

it('gives a later form the shortest election timeout that an earlier one has measured', async () => {
  const timeouts = [225, 400]
  const measured = () => ({ ...HELD, story: { moments: [], numbers: { 'election-ms': timeouts.shift() } } })
  const { attempts } = await ran(named('leader-steps-down', 'late-replies', 'late-vote'), { jobs: 1 }, measured)
  expect(attempts.map(({ spec }) => spec.electionMs)).toEqual([undefined, 225, 225])
})

it('always repeats alone a form that needs the machine to itself', async () => {
  const { attempts } = await ran(named('late-vote', 'figure-8-backlog'), { jobs: 2 }, () => ({
    ...MISSED,
    triesMax: 1,
  }))
  expect(attempts.map(({ spec, atOnce }) => `${spec.form} ${atOnce}`)).toEqual([
    'late-vote 2',
    'figure-8-backlog 2',
    'figure-8-backlog 1',
  ])
})

const notReady = () => {
  throw new EnvironmentError('NOT_READY', 'n1 did not answer')
}

it('forgives an error of the environment that does not recur alone', async () => {
  const resultOf = ({ spec, atOnce }) => (spec.form === 'first-read' && atOnce > 1 ? notReady() : HELD)
  const { ended, error } = await ran(FORMS.slice(0, 4), { jobs: 2 }, resultOf)
  expect([ended.length, error]).toEqual([4, undefined])
})

it('does not blame the death of a server on the load of other jobs', async () => {
  const died = () => {
    throw new EnvironmentError('NODE_DIED', 'n1 ended', { facts: { node: 'n1' } })
  }
  const resultOf = ({ spec, atOnce }) => (spec.form === 'first-read' && atOnce > 1 ? died() : HELD)
  expect((await ran(FORMS.slice(0, 4), { jobs: 2 }, resultOf)).error.code).toBe('NODE_DIED')
})

it('keeps what the other jobs find if an error recurs alone, and begins no more forms', async () => {
  const resultOf = ({ spec }) => (spec.form === 'first-read' ? notReady() : { verdict: 'invalid', outcome: 'violated' })
  const { attempts, ended, error } = await ran(FORMS, { jobs: 3 }, resultOf)
  expect([attempts.length, ended.length, error.code]).toEqual([4, 2, 'NOT_READY'])
})

it('keeps a violation if a later attempt of the same form ends in an error', async () => {
  let attempts = 0
  const resultOf = () => (++attempts === 1 ? { verdict: 'invalid', outcome: 'violated' } : notReady())
  const { ended, error } = await ran(FORMS.slice(0, 1), { jobs: 1, repeat: 3 }, resultOf)
  expect([ended.map(({ json }) => json.flat().map(({ verdict }) => verdict)), error.code]).toEqual([
    [['invalid']],
    'NOT_READY',
  ])
})

it.each([
  ['CLIENT_DOES_NOT_WORK', UsageError],
  ['NOT_JOINED', EnvironmentError],
])('tries a form again alone after %s only if the machine was busy', async (code, Kind) => {
  const resultOf = ({ atOnce }) => {
    if (atOnce > 1) throw new Kind(code, 'the wait was in vain')
    return HELD
  }
  expect((await ran(FORMS.slice(0, 2), { jobs: 2 }, resultOf)).error?.code).toBe(code)
  machine.busyShare = 0.99
  expect((await ran(FORMS.slice(0, 2), { jobs: 2 }, resultOf)).error).toBeUndefined()
})

it('does not give up on a store whose leader was missed only on a busy machine', async () => {
  machine.busyShare = 0.99
  const hopeless = { ...MISSED, triesMax: 1, isHopeless: true }
  const resultOf = ({ spec, atOnce }) => (spec.form === 'first-read' && atOnce > 1 ? hopeless : HELD)
  expect((await ran(FORMS, { jobs: 3 }, resultOf)).ended).toHaveLength(FORMS.length)
})

it('settles a doubted stall alone before other forms meet it', async () => {
  const stall = { status: 'found' }
  const found = { verdict: 'invalid', outcome: 'not reached', stall, violations: ['majority-stalled'] }
  const resultOf = ({ atOnce }) => (atOnce > 1 ? { ...MISSED, triesMax: 1, stall: { status: 'doubted' } } : found)
  expect((await ran(FORMS, { jobs: 3 }, resultOf)).attempts.map(({ atOnce }) => atOnce)).toEqual([3, 3, 3, 1, 1, 1])
})

it('keeps the findings of the running jobs if the image of a further form cannot be had', async () => {
  const failure = new EnvironmentError('IMAGE_BUILD_FAILED', 'planted')
  getImages.mockResolvedValueOnce({ image: 'id' }).mockRejectedValueOnce(failure)
  const [first] = FORMS
  const forms = [first, { ...first, spec: { ...first.spec, image: 'other' } }]
  const { ended, error } = await ran(forms, { jobs: 2 }, () => ({ verdict: 'invalid', outcome: 'violated' }))
  expect([ended.map(({ json }) => json[0][0].verdict), error]).toEqual([['invalid'], failure])
})
