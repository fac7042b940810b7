/** A store on lni/dragonboat, whose library logs from the threads that do its work. */
import { defineSystem, httpClient } from 'ordeal'

export default defineSystem({
  name: 'dragonboat',
  image: 'localhost/raft-store-dragonboat:1',
  port: 8080,
  start: ({ nodes }, node) => ({
    environment: { NAME: node.address, PEERS: nodes.map(({ address }) => address).join() },
    data: ['/data'],
  }),
  client: httpClient({
    read: 'GET /kv/{key}',
    write: 'PUT /kv/{key} {value}',
    append: 'POST /append/{key} {value}',
    status: 'GET /status',
  }),
})
