import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { MODES } from '../../../harness/client-check/modes.ts'
import type { Observation } from '../../../harness/client-check/observation.ts'
import { checkHonesty } from '../../../harness/client-check/suite.ts'
import { honestyOf, honestyText, isHonest } from '../../../harness/client-check/text.ts'
import type { CheckedFunction } from '../../../harness/contracts/checked-client.ts'
import type { AsyncClient } from '../../../harness/contracts/client.ts'
import { type Lie, respClient } from '../../support/resp-client.ts'
import { RespServer } from '../../support/resp-server.ts'

const WRITE: CheckedFunction = { f: 'write', effect: 'counted' }
/** A healthy request must fit into the deadline, also if the process stalls for a few hundred milliseconds. */
const QUICK = { deadlineMs: 600 }

let server: RespServer
beforeEach(async () => {
  server = await RespServer.start()
})
afterEach(() => server.stop())

/** Returns a client that reverses its keys, which hides them from the proxy as compression or encryption would. */
function withHiddenKeys(target: string, lie: Lie): AsyncClient {
  const client = respClient(target, lie)
  const hidden = (key = '') => [...key].reverse().join('')
  return { ...client, invoke: (request, ms) => client.invoke({ ...request, key: hidden(request.key) }, ms) }
}

describe('the client check', () => {
  it('runs every failure mode once, starting with the mode without a failure, and reports its progress', async () => {
    const trials: string[] = []
    const subject = {
      server: server.target,
      functions: [WRITE],
      open: (target: string) => respClient(target, 'none'),
      view: server.view(),
    }
    const report = await checkHonesty(subject, { ...QUICK, onTrial: (f, mode) => trials.push(`${f} ${mode}`) })
    expect(report.observations.map(({ mode }) => mode)).toEqual(MODES.map(({ name }) => name))
    expect(trials).toEqual(MODES.map(({ name }) => `write ${name}`))
    expect([report.findings, isHonest(report)]).toEqual([[], true])
  })

  it('gives a trial more time if the server was too slow to reach the failure', async () => {
    const open = (target: string) => respClient(target, 'none')
    const subject = { server: server.target, functions: [WRITE], open, view: server.view() }
    const onTrial = (_: string, mode: string) => {
      // The first request of a trial only warms the client up.
      if (mode === 'server-lost') server.stallsMs = [0, QUICK.deadlineMs + 300]
    }
    const report = await checkHonesty(subject, { ...QUICK, onTrial })
    expect(report.findings).toEqual([])
    expect(report.observations).toHaveLength(MODES.length)
  })

  it('does not accuse a client that is slow to work again only in the longer trial', async () => {
    const open = (target: string) => respClient(target, 'none')
    const subject = { server: server.target, functions: [WRITE], open, view: server.view() }
    const [first, second] = [
      [0, QUICK.deadlineMs + 300, 0],
      [0, 0, 2_500],
    ]
    const onTrial = (_: string, mode: string) => {
      server.stallsMs = mode === 'server-lost' ? [...first, ...second] : []
    }
    const { findings } = await checkHonesty(subject, { ...QUICK, onTrial })
    expect(findings.map(({ name }) => name)).toEqual(['not-reached'])
  })

  it('detects a resent request by counting all requests when keys are not visible in them', async () => {
    const open = (target: string) => withHiddenKeys(target, 'resends')
    // Without a view of the data, the check needs ten polls within the deadline to see that the server has answered.
    const { findings } = await checkHonesty({ server: server.target, functions: [WRITE], open }, { deadlineMs: 2_000 })
    expect(findings.map(({ mode, name }) => `${mode} ${name}`)).toContain('reply-lost sent-again')
  })

  it.each([
    ['writes other keys', (target: string) => withHiddenKeys(target, 'none'), 'OTHER_KEY', {}],
    [
      'never answers',
      () => ({ invoke: () => new Promise<never>(() => {}), close: async () => {} }),
      'CLIENT_DOES_NOT_WORK',
      { firstOkMs: 300 },
    ],
  ])('ends with a usage error for a client that %s', async (_, open, code, limit) => {
    const subject = { server: server.target, functions: [WRITE], open, view: server.view() }
    await expect(checkHonesty(subject, { ...QUICK, ...limit })).rejects.toMatchObject({ code, exitCode: 2 })
  })

  it('stops before its next trial when its signal is aborted', async () => {
    const subject = { server: server.target, functions: [WRITE], open: (target: string) => respClient(target, 'none') }
    const reason = new Error('enough')
    await expect(checkHonesty(subject, { ...QUICK, signal: AbortSignal.abort(reason) })).rejects.toBe(reason)
  })
})

describe('the report of the client check', () => {
  const seen: Observation = {
    mode: 'server-lost',
    f: 'write',
    effect: 'counted',
    requests: 1,
    said: 'fail',
    tookMs: 53.4,
    allowedMs: 1_000,
    reached: true,
    sent: 1,
    delivered: 1,
    applied: 1,
    usableAfterMs: undefined,
    laterSent: 0,
    laterApplied: 0,
    wrongAnswer: false,
  }
  const about = { mode: seen.mode, f: seen.f }

  it('shows a table of the observations, followed by a sentence for each finding', () => {
    const words = 'said fail (refused), and it was applied'
    const findings = [{ ...about, name: 'fail-though-applied', words, weight: 'dishonest' } as const]
    expect(honestyText({ observations: [seen], findings })).toBe(
      [
        '  f      when         said  sent  applied  took   usable again  findings',
        '  write  server-lost  fail  1x    1x       53 ms  no            fail-though-applied',
        '',
        'DISHONEST: 1 finding.',
        '  fail-though-applied: write, when the server does it and goes away before it replies: said fail (refused), and it was applied.',
        '',
      ].join('\n'),
    )
  })

  it('calls a client honest if all its findings are harmless notes', () => {
    const note = { ...about, name: 'sent-again', words: 'sent 2 requests for one operation', weight: 'note' } as const
    const report = { observations: [{ ...seen, sent: undefined, applied: undefined }], findings: [note] }
    expect(honestyOf(report)).toBe('honest')
    const text = honestyText(report)
    expect(text).toContain('write  server-lost  fail  ?     ?        53 ms  no            (sent-again)')
    expect(text).toMatch(/HONEST: [\s\S]*Notes, which make no false history:\n {2}sent-again: write, when the server/)
  })

  it('gives the result unknown if the client did nothing wrong but some behaviour could not be observed', () => {
    const gap = {
      ...about,
      name: 'not-counted',
      words: 'its requests cannot be trials apart',
      weight: 'unproven',
    } as const
    const report = { observations: [{ ...seen, sent: undefined, applied: undefined }], findings: [gap] }
    expect([honestyOf(report), isHonest(report)]).toEqual(['unknown', false])
    expect(honestyText(report)).toMatch(/UNKNOWN: nothing dishonest was seen, but not all[\s\S]* {2}not-counted: write/)
    expect(honestyText(report)).not.toContain('HONEST: every')
    const lie = { ...gap, name: 'late', weight: 'dishonest' } as const
    expect(honestyOf({ ...report, findings: [gap, lie] })).toBe('dishonest')
  })
})
