import { setImmediate } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { runForms } from '../../../../harness/execute/guarantees/run-forms.ts'

vi.mock('../../../../harness/execute/prepare-cluster.ts', () => ({ getImages: async () => {} }))

it.each([
  [{ repeat: 3 }, [3, 3, 3], 0],
  [{ repeat: 1, stopOnViolation: true }, [1, 1], 1],
])('two jobs with %j report every attempt that they began', async (options, attempts, leftOut) => {
  const forms = prepareAttempts([], { system: 'etcd', by: 'packets' }, 1).slice(0, 3)
  const record = { verdict: 'invalid', outcome: 'violated', timings: {}, facts: [], results: [] }
  let [running, most] = [0, 0]
  const attemptInJob = async () => {
    most = Math.max(most, ++running)
    await setImmediate()
    running -= 1
    return [{ record, folder: '.' }]
  }
  const onLeftOut = vi.fn()
  const ended = await Array.fromAsync(runForms(forms, { ...options, jobs: 2, attemptInJob, onLeftOut }, {}))
  expect([most, ended.map(({ json }) => json.length)]).toEqual([2, attempts])
  expect(onLeftOut).toHaveBeenCalledTimes(leftOut)
})

it('with stopOnViolation, no form begins while the other attempts of a violated form are ending', async () => {
  const forms = prepareAttempts([], { system: 'etcd', by: 'packets' }, 1).slice(0, 3)
  const record = { verdict: 'invalid', outcome: 'violated', timings: {}, facts: [], results: [] }
  const attemptInJob = vi.fn(() => setImmediate([{ record, folder: '.' }]))
  await Array.fromAsync(runForms(forms, { repeat: 5, stopOnViolation: true, jobs: 2, attemptInJob }, {}))
  expect(attemptInJob).toHaveBeenCalledTimes(2)
})

it('a form that runs alone waits for the other jobs, and they wait for it', async () => {
  const forms = prepareAttempts([], { system: 'etcd', by: 'outside' }, 1)
  const withTraits = (form, traits) => ({
    ...form,
    scenario: { ...form.scenario, forms: [{ name: form.spec.form, ...traits }] },
  })
  const inOrder = [withTraits(forms[0], {}), withTraits(forms[1], { runsAlone: true }), withTraits(forms[2], {})]
  const record = { verdict: 'valid', outcome: 'held', timings: {}, facts: [], results: [] }
  const [running, together] = [[], []]
  const attemptInJob = async ({ spec }) => {
    together.push([...running, spec])
    running.push(spec)
    await setImmediate()
    running.shift()
    return [{ record, folder: '.' }]
  }
  await Array.fromAsync(runForms(inOrder, { repeat: 2, jobs: 3, attemptInJob }, {}))
  expect(together.map(({ length }) => length)).toEqual([1, 2, 1, 1, 1, 2])
})

const found = { verdict: 'invalid', stall: { status: 'found' }, violations: ['majority-stalled'] }
const repeated = { verdict: 'unknown', stall: { status: 'repeated' } }
const doubted = { verdict: 'unknown', stall: { status: 'doubted' } }
const accepted = { verdict: 'unknown', stall: { status: 'found' } }
const afterOpening = { ...repeated, story: { moments: [{ name: 'step-1' }] } }
const foundLater = { ...found, story: afterOpening.story }

it.each([
  ['a stall and its repetition end the command', [found, repeated], undefined, 2],
  ['a stall after a form has begun does not count', [found, afterOpening, repeated], undefined, 3],
  ['two repetitions of a later stall end the command', [foundLater, repeated, repeated], undefined, 3],
  ['a stall for which the machine may be to blame does not count', [found, doubted, doubted], undefined, 4],
  ['stalls that the user accepts end nothing', [accepted, repeated], 'majority-stalled', 4],
])('of four forms, %s', async (_, results, accept, attempts) => {
  const forms = prepareAttempts([], { system: 'etcd', by: 'outside', accept }, 1).slice(0, 4)
  const attemptInJob = vi.fn(async ({ spec }) => {
    const result = results[attemptInJob.mock.calls.length - 1] ?? results.at(-1)
    const common = { plan: spec, outcome: 'not reached', timings: {}, facts: [], results: [], story: { moments: [] } }
    return [{ record: { ...common, ...result }, folder: '.' }]
  })
  const reasons = []
  const onLeftOut = ({ reason }) => reasons.push(reason)
  await Array.fromAsync(runForms(forms, { repeat: 1, attemptInJob, onLeftOut }, {}))
  expect(attemptInJob).toHaveBeenCalledTimes(attempts)
  expect(reasons.filter((reason) => reason.includes('fixed first'))).toHaveLength(4 - attempts)
})
