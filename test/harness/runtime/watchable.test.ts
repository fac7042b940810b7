import { describe, expect, it } from 'vitest'
import { whyNotWatched } from '../../../harness/runtime/watchable.ts'
import { SYSTEMS } from '../../../systems/index.ts'

const why = (name, kind, scenario = {}) =>
  whyNotWatched(
    SYSTEMS.find((system) => system.name === name),
    { settings: {}, ...scenario },
    kind,
  )
const DIRECT = { settings: { peers: 'direct' } }
const SERVERS = { attached: { servers: ['127.0.0.1:7100'] } }

describe('whyNotWatched', () => {
  it.each([
    ['etcd', 'log', DIRECT],
    ['etcd', 'log', { attached: { containers: ['a'] } }],
    ['etcd', 'message', { settings: { peers: 'proxied' } }],
    ['etcd', 'exit', SERVERS],
    ['raft-kv', 'message', {}],
    ['txn-kv', 'start', {}],
  ])('has no objection on %s to %s with %j', (name, kind, scenario) => {
    expect(why(name, kind, scenario)).toBeUndefined()
  })

  it.each([
    ['etcd', 'message', DIRECT, 'Turn it on with --set peers=proxied.'],
    [
      'etcd',
      'message',
      { settings: { peers: 'proxied' }, attached: { containers: ['a'] } },
      'nodes that it starts itself',
    ],
    ['kafka', 'message', {}, 'Wait for a line of the log instead'],
    ['etcd', 'log', SERVERS, 'use --attach'],
    ['raft-kv', 'log', {}, 'Wait for a message instead'],
    ['txn-kv', 'log', {}, 'Wait for an operation'],
    ['txn-kv', 'message', {}, 'cannot decode the messages of txn-kv'],
  ])('says what to do on %s about %s with %j', (name, kind, scenario, advice) => {
    expect(why(name, kind, scenario)).toContain(advice)
  })
})
