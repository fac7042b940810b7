import { describe, expect, it } from 'vitest'
import { Elections } from '../../../systems/rabbitmq/elections.ts'

function start() {
  const notify = {}
  const elections = new Elections(({ on }, listener) => Boolean(Object.assign(notify, { [on]: listener })))
  const log = (node, change, term, queue = 'k0') =>
    notify.log({
      node,
      text: `[notice] <0.1283.0> queue '${queue}' in vhost '/': ${change} in term: ${term} machine version: 5`,
    })
  return { elections, log, exit: (node) => notify.exit({ node }), leader: () => elections.ofFirstQueue?.node }
}

describe("the elections in RabbitMQ's logs", () => {
  it('give the leader of the highest term, in whatever order the lines of different nodes arrive', () => {
    const { elections, log, leader } = start()
    elections.noteQueues([])
    log('n2', 'candidate -> leader', 2)
    log('n1', 'candidate -> leader', 1)
    log('n1', 'leader -> follower', 2)
    expect(leader()).toBe('n2')
  })

  it('give no leader once it has stepped down or exited', () => {
    const { elections, log, exit, leader } = start()
    elections.noteQueues(['k0'])
    log('n1', 'candidate -> leader', 1)
    log('n1', 'leader -> follower', 3)
    expect(elections.ofFirstQueue).toEqual({ queue: 'k0', term: 1 })
    log('n2', 'candidate -> leader', 2)
    exit('n3')
    expect(leader()).toBe('n2')
    exit('n2')
    expect(leader()).toBeUndefined()
  })

  it('say nothing while the first queue by name may be another', () => {
    const { elections, log, leader } = start()
    log('n1', 'candidate -> leader', 1, 'k1')
    expect(elections.ofFirstQueue).toBeUndefined()
    elections.noteQueues(['k1', 'k0'])
    expect(elections.ofFirstQueue).toBeUndefined()
    log('n3', 'candidate -> leader', 4)
    expect(leader()).toBe('n3')
  })
})
