/**
 * Tests that each planted defect of a client is caught by the failure mode made for it, and that a correct client
 * passes all modes.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { findingsOf } from '../../../harness/client-check/judge.ts'
import { MODES } from '../../../harness/client-check/modes.ts'
import type { Observation } from '../../../harness/client-check/observation.ts'
import type { TestedClient } from '../../../harness/client-check/subject.ts'
import { tryOnce } from '../../../harness/client-check/trial.ts'
import type { CheckedFunction } from '../../../harness/contracts/checked-client.ts'
import { type Lie, respClient } from '../../support/resp-client.ts'
import { RespServer } from '../../support/resp-server.ts'

const READ: CheckedFunction = { f: 'read', effect: 'none' }
const WRITE: CheckedFunction = { f: 'write', effect: 'counted' }

let server: RespServer
beforeEach(async () => {
  server = await RespServer.start()
})
afterEach(() => server.stop())

function observe(
  tried: CheckedFunction,
  modeName: string,
  lie: Lie,
  open = respClient,
  limit = {},
): Promise<Observation> {
  const mode = MODES.find(({ name }) => name === modeName)
  if (mode === undefined) throw new Error(`there is no mode ${modeName}`)
  const subject: TestedClient = {
    server: server.target,
    functions: [tried],
    open: (target) => open(target, lie),
    view: server.view(),
  }
  // A healthy request must fit into the deadline, also if the process stalls for a few hundred milliseconds.
  return tryOnce(subject, mode, tried, { deadlineMs: 600, counting: 'by-key', ...limit })
}

const named = (seen: Observation) => findingsOf(seen).map(({ name }) => name)

describe('a correct client', () => {
  const all = MODES.flatMap(({ name }) => [READ, WRITE].map((tried) => ({ name, f: tried.f, tried })))
  it.each(all)('has no findings for $f under the failure mode $name', async ({ name, tried }) => {
    expect(named(await observe(tried, name, 'none'))).toEqual([])
  })
})

describe('the observation of a write by a correct client', () => {
  it.each([
    ['pass', 'ok', 1, 1, 1],
    ['reply-lost', 'info', 1, 1, 1],
    ['server-lost', 'info', 1, 1, 1],
    ['reply-late', 'info', 1, 1, 1],
    ['request-late', 'info', 1, 1, 1],
    ['black-hole', 'info', 1, 0, 0],
    ['black-hole-connect', 'info', 1, 0, 0],
    ['refused', 'fail', 0, 0, 0],
    ['refused-connect', 'fail', 0, 0, 0],
  ] as const)(
    'under the mode %s has the outcome %s, with %i sent, %i delivered and %i applied',
    async (mode, said, sent, delivered, applied) => {
      expect(await observe(WRITE, mode, 'none')).toMatchObject({ said, sent, delivered, applied, reached: true })
    },
  )
})

describe('a trial of a defective client', () => {
  it.each([
    ['resends', WRITE, 'reply-lost', ['sent-again', 'applied-again']],
    ['resends', READ, 'reply-lost', ['sent-again']],
    ['lost-is-fail', WRITE, 'reply-lost', ['fail-though-applied']],
    ['lost-is-fail', WRITE, 'server-lost', ['fail-though-applied']],
    ['timeout-is-fail', WRITE, 'reply-late', ['fail-though-applied']],
    ['timeout-is-fail', WRITE, 'request-late', ['fail-though-applied']],
    ['timeout-is-ok', WRITE, 'black-hole', ['ok-though-not-applied']],
    ['throws', WRITE, 'reply-late', ['threw']],
    ['ignores-deadlines', WRITE, 'black-hole', ['late']],
    ['takes-any-answer', READ, 'reply-late', ['wrong-answer']],
    ['never-reconnects', WRITE, 'reply-lost', ['not-usable-again']],
  ] as const)(
    'catches the defect %s in the function %o under the mode %s, with the findings %j',
    async (lie, tried, mode, findings) => {
      expect(named(await observe(tried, mode, lie))).toEqual(findings)
    },
  )

  it('fails with CLIENT_DOES_NOT_WORK if the client never succeeds even without a failure', async () => {
    const mute = () => ({ invoke: async () => ({ type: 'info', value: null }) as const, close: async () => {} })
    await expect(observe(WRITE, 'pass', 'none', mute, { firstOkMs: 900 })).rejects.toMatchObject({
      code: 'CLIENT_DOES_NOT_WORK',
    })
  })
})
