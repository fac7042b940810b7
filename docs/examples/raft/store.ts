import { defineSystem, httpClient } from 'ordeal'

export default defineSystem({
  name: 'my-store',
  image: { dockerfile: './Dockerfile' },
  port: 8080,
  start: ({ nodes }, node) => ({
    environment: { NAME: node.address, PEERS: nodes.map(({ address }) => address).join(), SNAPSHOTS: 'often' },
    data: ['/data'],
  }),
  client: httpClient({ read: 'GET /kv/{key}', write: 'PUT /kv/{key} {value}', status: 'GET /status', refused: [421] }),
})
