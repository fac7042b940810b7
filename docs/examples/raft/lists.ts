// The store with lists, in which no write hides the loss of another. See docs/findings/hashicorp-heartbeats.md.
import { defineSystem, httpClient } from 'ordeal'

export default defineSystem({
  name: 'my-lists',
  image: { dockerfile: './Dockerfile' },
  port: 8080,
  options: {
    heartbeats: {
      summary: "fast-path is the library's default",
      values: ['main-loop', 'fast-path'],
      default: 'main-loop',
    },
  },
  start: ({ nodes, settings }, node) => ({
    environment: {
      NAME: node.address,
      PEERS: nodes.map(({ address }) => address).join(),
      HEARTBEATS: String(settings['heartbeats']),
    },
    data: ['/data'],
  }),
  client: httpClient({
    read: 'GET /kv/{key}',
    write: 'PUT /kv/{key} {value}',
    append: 'POST /append/{key} {value}',
    status: 'GET /status',
    refused: [421],
  }),
})
