import { describe, expect, it } from 'vitest'
import { LeaderGuess } from '../../../../harness/runtime/leader/leader-guess.ts'

const CLIENT_PORT = 80

/** `pass({ ab: 10 })` lets half a second pass, in which a sends b ten messages and gets smaller replies. It returns the guess. */
function watching(members = 'abc') {
  const guess = new LeaderGuess([...members], CLIENT_PORT)
  const counts = new Map()
  let nowMs = 0
  const read = () =>
    guess.noteTraffic(
      [...counts].map(([[caller, callee, forwarded], n]) => {
        const bytes = { sent: n * (forwarded ? 900 : 90), answered: n * 50 }
        return { caller, callee, port: forwarded ? CLIENT_PORT : 7000, sent: n, answered: n, bytes }
      }),
      nowMs,
    )
  const pass = (links, calls = {}) => {
    read()
    for (const [link, n] of Object.entries(links)) counts.set(link, (counts.get(link) ?? 0) + n)
    for (const [node, outcome] of Object.entries(calls)) guess.noteCall(node)(outcome)
    nowMs += 500
    read()
    return guess.leader
  }
  const act = (action, node) => guess.noteStep({ port: 'process', do: action, nodes: [node] })
  const cut = (grudge) => guess.noteStep({ port: 'links', do: 'drop', fault: 1, grudge })
  return { guess, pass, act, cut }
}

const STAR = { ab: 10, ac: 10 }

describe('the inferred leader', () => {
  it('is the centre of the traffic, and moves with it', () => {
    const { pass } = watching()
    expect([pass({ ...STAR, bc: 1 }), pass({ ca: 10, cb: 30 })]).toEqual(['a', 'c'])
  })

  it('shows after some seconds if heartbeats are rare', () => {
    const { pass } = watching()
    const seconds = [1, 2, 3, 4].map(() => pass({ ab: 1, ac: 1 }) ?? pass({}))
    expect(seconds).toEqual([undefined, undefined, undefined, 'a'])
  })

  it('is nobody in a store without leaders, whatever load and faults do to its traffic', () => {
    const { pass, act, cut } = watching()
    const guesses = [pass({}), pass({ ...STAR, bc: 8 }), pass(STAR, { a: 'ok' })]
    cut({ b: ['c'] })
    guesses.push(pass(STAR))
    act('kill', 'c')
    expect([...guesses, pass({ ab: 10 })]).toEqual(Array(5).fill(undefined))
  })

  it.each([
    ['kill', 'start'],
    ['pause', 'resume'],
  ])('ends with its %s, and the bytes between the peers show its successor', (action, undo) => {
    const { guess, pass, act } = watching()
    pass(STAR)
    act(action, 'a')
    expect([guess.leader, pass({ bc: 1 }), pass({ cb: 10, 'bc forwarded': 10 })]).toEqual([undefined, undefined, 'c'])
    act(undo, 'a')
    expect(pass(STAR)).toBe('a')
  })

  it('is the one of two nodes that serves, and no candidate that serves nobody', () => {
    const { pass, act } = watching()
    pass(STAR)
    act('kill', 'a')
    expect(pass({ bc: 10 }, { b: 'fail', c: 'fail' })).toBeUndefined()
    expect(pass({ bc: 10 }, { b: 'fail', c: 'ok' })).toBe('c')
  })

  it('is not a follower that serves while the client of the new leader still waits for the old one', () => {
    const { pass, act } = watching()
    pass(STAR, { a: 'ok', b: 'ok', c: 'ok' })
    act('pause', 'a')
    expect(pass({ bc: 10 }, { b: 'info', c: 'ok' })).toBe('b')
  })

  it('is not an old leader that goes on sending in a minority', () => {
    const { pass, cut } = watching('abcde')
    const old = { ...STAR, ad: 10, ae: 10 }
    expect(pass(old)).toBe('a')
    cut({ a: [...'cde'], b: [...'cde'] })
    expect([pass(old), pass({ ...old, dc: 10, de: 10 })]).toEqual([undefined, 'd'])
  })
})
