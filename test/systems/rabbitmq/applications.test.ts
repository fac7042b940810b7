import { expect, it } from 'vitest'
import { applicationSupport } from '../../../systems/rabbitmq/applications.ts'

it("finds the leader of a user's queue that was deleted and declared again", async () => {
  const watchers = []
  const watch = ({ pattern }, notify) => watchers.push((event) => pattern?.test(event.text) && notify(event)) > 0
  const { leaderOf } = applicationSupport(() => [{ name: 'n1', address: '127.0.0.1' }], { watch }, 0)
  const elect = (node, term) => {
    const text = `queue 'jobs' in vhost '/': candidate -> leader in term: ${term} machine version: 5`
    for (const watcher of watchers) watcher({ node, text })
    return leaderOf('jobs', 0)
  }
  expect([await elect('n1', 13), await elect('n2', 12), await elect('n3', 1)]).toEqual(['n1', 'n1', 'n3'])
})

it("notes an application's publish without confirms, and does not delay it", () => {
  const app = applicationSupport(() => [{ name: 'n1', address: '127.0.0.1' }], {}, 0).followApp()
  const reader = app.follow().reader()
  reader.read(Buffer.from('AMQP\x00\x00\x09\x01'))
  const publish = Buffer.from('0100010000000a003c0028000000017100ce', 'hex')
  expect([reader.read(publish), app.habits()]).toEqual([
    { kind: 'outputs', destinations: ['q'], isUnfinished: true },
    ['no-confirms'],
  ])
})
