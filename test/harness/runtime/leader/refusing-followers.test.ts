import { describe, expect, it } from 'vitest'
import { ReadRefused } from '../../../../harness/core/read-refused.ts'
import { acceptingFollowers } from '../../../../harness/runtime/leader/refusing-followers.ts'

/** `unready` probes three nodes that give these answers once a second, and returns those that are not ready in the end. */
function cluster() {
  const notes = []
  let [nowMs, answers] = [0, []]
  const read = async ({ name }) => {
    if (answers[name] !== 'ok') throw new ReadRefused('fail', answers[name])
  }
  const ready = acceptingFollowers(
    read,
    3,
    (line) => notes.push(line),
    () => nowMs,
  )
  const unready = async (given, seconds) => {
    answers = given
    const left = new Set([0, 1, 2])
    for (const endMs = nowMs + seconds * 1000; nowMs <= endMs; nowMs += 1000)
      await Promise.allSettled([...left].map((name) => ready({ name }, 2000).then(() => left.delete(name))))
    return [...left]
  }
  return { unready, notes }
}

const NO = 'node is not the leader'

describe('a follower that refuses reads', () => {
  it.each([
    [NO, 2],
    ['NotLeaderException', 2],
    ['ERR_NOT_LEADER: connect to n2', 2],
    ["OSError('status 307')", 2],
    ["OSError('status 503')", 10],
  ])('with "%s" is ready after %d s, with one note', async (why, seconds) => {
    const { unready, notes } = cluster()
    expect(await unready([why, 'ok', why], seconds - 1)).toEqual([0, 2])
    expect(await unready([why, 'ok', why], 0)).toEqual([])
    expect(notes).toEqual([expect.stringContaining(why)])
  })

  it.each([
    [
      [NO, NO, NO],
      [0, 1, 2],
    ],
    [['ok', 'ok', NO], [2]],
    [
      ['ok', 'LOADING', 'LOADING'],
      [1, 2],
    ],
    [
      ['ok', 'timed out', 'timed out'],
      [1, 2],
    ],
  ])('is not made up from the answers %j', async (answers, left) => {
    expect(await cluster().unready(answers, 30)).toEqual(left)
  })

  it.each([
    'timeout: cannot reach leader',
    'cannot reach leader',
    'connect ECONNREFUSED follower-2:7000',
    'timed out after 301 ms',
    'redirect failed: connection refused',
    'follower-2 is loading',
  ])('is stuck if it answers "%s", at the start and after faults', async (why) => {
    const { unready } = cluster()
    expect(await unready(['ok', why, why], 30)).toEqual([1, 2])
    expect(await unready(['ok', NO, NO], 2)).toEqual([])
    expect(await unready(['ok', why, NO], 30)).toEqual([1])
  })

  it('is stuck if every node served at the start', async () => {
    const { unready } = cluster()
    await unready(['ok', 'ok', 'ok'], 0)
    expect(await unready(['ok', NO, NO], 30)).toEqual([1, 2])
  })

  it('has recovered only if some node serves now, and its refusal is the usual one', async () => {
    const { unready } = cluster()
    await unready(['ok', '503: ask n1', '503: ask n1'], 10)
    expect(await unready(Array(3).fill('503: ask n1'), 30)).toEqual([0, 1, 2])
    expect(await unready(['500: ask n2', 'ok', '503: ask n2'], 30)).toEqual([0])
  })
})
