import { expect, it } from 'vitest'
import type { ClusterObserver } from '../../../../checkers/raft/monitor/watch.ts'
import { BufferedObserver } from '../../../../harness/simulator/campaign/buffered-observer.ts'

it('BufferedObserver passes on buffered events once and in order, and later events immediately', () => {
  const received: unknown[][] = []
  const observer: ClusterObserver = {
    step: (...args) => received.push(['step', ...args]),
    sent: (...args) => received.push(['sent', ...args]),
    started: (...args) => received.push(['started', ...args]),
    ended: (...args) => received.push(['ended', ...args]),
    delivered: (...args) => received.push(['delivered', ...args]),
    synced: (...args) => received.push(['synced', ...args]),
  }
  const buffered = new BufferedObserver()
  const happens = (timeUs: number): readonly unknown[][] => {
    buffered.started('n1', timeUs)
    buffered.step('n1', 'state', timeUs + 1)
    buffered.sent('n1', 'n2', 'message', timeUs + 2)
    buffered.ended('n1', timeUs + 3, 'kill')
    buffered.delivered('n1', 'n2', 'message', timeUs + 4, timeUs + 2)
    buffered.synced('n2', ['record'])
    return [
      ['started', 'n1', timeUs],
      ['step', 'n1', 'state', timeUs + 1],
      ['sent', 'n1', 'n2', 'message', timeUs + 2],
      ['ended', 'n1', timeUs + 3, 'kill'],
      ['delivered', 'n1', 'n2', 'message', timeUs + 4, timeUs + 2],
      ['synced', 'n2', ['record']],
    ]
  }
  const before = happens(0)
  expect(received).toEqual([])
  buffered.attach(observer)
  expect(received).toEqual(before)
  const after = happens(10)
  expect(received).toEqual([...before, ...after])
})
