/**
 * Plants bugs in the harness itself: in the history recorder, a client, the fault injection or the run's phases. Each
 * bug must be detected, so no such run may end as valid.
 */
import { describe, expect, it } from 'vitest'
import type { ClientRequest, Completion } from '../../harness/contracts/client.ts'
import type { SimCluster } from '../../harness/contracts/cluster.ts'
import type { Op } from '../../harness/core/history/op.ts'
import { isClientOp } from '../../harness/core/history/op.ts'
import { play, type Sabotage } from '../support/simulate.ts'

/** Sabotages the client by applying `change` to each completion. */
function client(change: (completion: Completion, request: ClientRequest, node: string) => Completion): Sabotage {
  return {
    cluster: (cluster) => ({
      ...cluster,
      invoke: (node, request, deadlineMs, done) =>
        cluster.invoke(node, request, deadlineMs, (completion) => done(change(completion, request, node))),
    }),
  }
}

/** Sabotages fault injection, so that it silently skips each action that `forgets` matches, such as a kill. */
function forgetful(forgets: (step: Parameters<SimCluster['ports']['perform']>[0]) => boolean): Sabotage {
  return {
    cluster: (cluster) => ({
      ...cluster,
      ports: {
        names: cluster.ports.names,
        measure: (check) => cluster.ports.measure(check),
        perform: (step) => {
          if (!forgets(step)) cluster.ports.perform(step)
        },
      },
    }),
  }
}

/** Returns a filter that applies `change` to the first op that matches `meant`, and passes all others through. */
function once(meant: (op: Op) => boolean, change: (op: Op) => readonly Op[]): (op: Op) => readonly Op[] {
  let done = false
  return (op) => {
    if (done || !meant(op)) return [op]
    done = true
    return change(op)
  }
}

const completed = (type: string) => (op: Op) => isClientOp(op) && op.type === type && op.index > 200
const renumbered = (drop: (op: Op) => boolean): ((op: Op) => readonly Op[]) => {
  let dropped = 0
  return (op) => {
    if (!drop(op)) return [{ ...op, index: op.index - dropped }]
    dropped += 1
    return []
  }
}

const refused = (why: RegExp) => ({ code: 'HISTORY_MALFORMED', message: expect.stringMatching(why) })

describe('the harness without a planted bug', () => {
  it('finds a correct system valid', () => {
    const { record } = play()
    expect(record.reasons).toEqual([])
    expect(record.verdict).toBe('valid')
  })
})

describe('with a bug in the history recorder,', () => {
  const thrown = (sabotage: Sabotage, overrides = {}) => {
    try {
      play(overrides, sabotage)
    } catch (error) {
      return error
    }
    return undefined
  }

  it('a lost op is detected as a gap in the indexes', () => {
    expect(thrown({ recorder: once(completed('ok'), () => []) })).toMatchObject(refused(/its index is/))
  })

  it('a dropped completion is detected even after renumbering, because its process has two open invocations', () => {
    let dropped = false
    const recorder = renumbered((op) => {
      const drop = !dropped && completed('ok')(op)
      dropped ||= drop
      return drop
    })
    expect(thrown({ recorder })).toMatchObject(refused(/open invocation already/))
  })

  it('a timestamp that goes backwards is rejected', () => {
    const recorder = once(completed('ok'), (op) => [{ ...op, time: op.time - 1_000_000_000 }])
    expect(thrown({ recorder })).toMatchObject(refused(/time goes back/))
  })

  it('a process that is reused after an info outcome is rejected', () => {
    const process = (op: Op) => (isClientOp(op) ? { ...op, process: op.process % 10 } : op)
    expect(thrown({ recorder: (op) => [process(op)] })).toMatchObject(refused(/acts again after its info/))
  })

  it('a completion that is recorded twice is rejected', () => {
    const recorder = once(completed('ok'), (op) => [op, { ...op, index: op.index + 1 }])
    expect(thrown({ recorder })).toMatchObject(refused(/completion without an invocation/))
  })

  it('a completion whose function differs from its invocation’s is rejected', () => {
    const recorder = once(completed('ok'), (op) => [{ ...op, f: op.f === 'read' ? 'write' : 'read' } as Op])
    expect(thrown({ recorder })).toMatchObject(refused(/completes/))
  })

  it('invocations that are timestamped at their completion keep a correct system from being found valid', () => {
    // The rate is high enough that operations on one register overlap.
    const { record } = play({ rate: 2_000, timeMs: 5_000, concurrency: 30 }, { recorder: lateInvocations() })
    expect(record.verdict).not.toBe('valid')
  })
})

describe('with a bug in the client,', () => {
  it('reporting info as fail makes the run invalid, because a supposedly failed write is read', () => {
    // The deadline is so short that many operations take effect after it.
    const { record } = play(
      { deadlineMs: 4 },
      client((completion) => (completion.type === 'info' ? { ...completion, type: 'fail' } : completion)),
    )
    expect(record.verdict).toBe('invalid')
  })

  it('reporting a failed write as ok makes the run invalid, because the write is lost', () => {
    const acknowledged = client((completion, { f, value }) =>
      completion.type === 'ok' || f !== 'write' ? completion : { type: 'ok', value: [1_000_000, value] },
    )
    expect(play({}, acknowledged).record.verdict).toBe('invalid')
  })

  it('answering reads from a cache is reported as a stale read', () => {
    const cache = new Map<string, Completion>()
    const caching = client((completion, { f, key = '' }, node) => {
      if (f !== 'read' || completion.type !== 'ok') return completion
      const cached = cache.get(`${node} ${key}`) ?? completion
      cache.set(`${node} ${key}`, cached)
      return cached
    })
    const { record } = play({}, caching)
    expect(record.verdict).toBe('invalid')
    expect(record.results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))).toContain('stale-read')
  })

  it('a hidden retry that applies a write twice makes the run invalid', () => {
    const retrying: Sabotage = {
      cluster: (cluster) => ({
        ...cluster,
        invoke: (node, request, deadlineMs, done) => {
          cluster.invoke(node, request, deadlineMs, done)
          if (request.f === 'write') cluster.invoke(node, request, deadlineMs, () => undefined)
        },
      }),
    }
    expect(play({}, retrying).record.verdict).toBe('invalid')
  })

  it('a result of the wrong shape is reported as a client error, and not as an anomaly of the system', () => {
    const broken = client((completion, { f }) =>
      f === 'read' && completion.type === 'ok' ? { ...completion, value: 'x' } : completion,
    )
    expect(() => play({}, broken)).toThrow(expect.objectContaining({ code: 'CLIENT_BREACH', exitCode: 4 }))
  })

  it('a function that never succeeds keeps the run from being valid', () => {
    const refusing = client((completion, { f, value }) =>
      f === 'cas' ? { type: 'fail', value, error: { code: 'refused', message: '' } } : completion,
    )
    const { record } = play({ nemeses: [] }, refusing)
    // The compare-and-sets that the client reports as failed still take effect, and reads see that. The verdict may
    // therefore be invalid instead of unknown.
    expect(record.verdict).not.toBe('valid')
  })
})

describe('with a bug in fault injection,', () => {
  it('a kill that did not happen is not confirmed, and the verdict is unknown', () => {
    const { record } = play(
      {},
      forgetful((step) => step.port === 'process' && step.do === 'kill'),
    )
    expect(record.verdict).toBe('unknown')
    expect(record.reasons.join()).toMatch(/kill/)
  })

  it('a partition that did not happen is not confirmed, and the verdict is unknown', () => {
    const { record } = play(
      {},
      forgetful((step) => step.port === 'links' && step.do === 'drop'),
    )
    expect(record.verdict).toBe('unknown')
    expect(record.reasons.join()).toMatch(/partition/)
  })

  it('a partition that is never healed makes the verdict unknown', () => {
    const { record } = play(
      {},
      forgetful((step) => step.port === 'links' && step.do === 'restore'),
    )
    expect(record.verdict).toBe('unknown')
  })

  it('a killed node that is never restarted makes the verdict unknown, because the cluster does not recover', () => {
    const { record } = play(
      {},
      forgetful((step) => step.port === 'process' && step.do === 'start'),
    )
    expect(record.verdict).toBe('unknown')
    expect(record.reasons.join()).toMatch(/not live after the final heal/)
  })
})

describe('with a bug in the phases of the run,', () => {
  it('omitting the final reads makes the verdict unknown', () => {
    const sabotage: Sabotage = { program: (program) => ({ ...program, phases: program.phases.slice(0, 2) }) }
    expect(play({}, sabotage).record.verdict).toBe('unknown')
  })
})

/**
 * Returns a recorder that holds back each invocation until its completion. The operations then have zero duration, but
 * the history stays well-formed.
 */
function lateInvocations(): (op: Op) => readonly Op[] {
  const held = new Map<number, Op>()
  let index = 0
  return (op) => {
    const out: Op[] = []
    const emit = (emitted: Op) => out.push({ ...emitted, index: index++, time: op.time } as Op)
    if (!isClientOp(op)) emit(op)
    else if (op.type === 'invoke') held.set(op.process, op)
    else {
      const invocation = held.get(op.process)
      if (invocation !== undefined) emit(invocation)
      emit(op)
    }
    return out
  }
}
