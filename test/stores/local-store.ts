// Defines local processes that share their data in the folder $STORE.
import { join } from 'node:path'
import { commandClient, defineSystem } from 'ordeal'

const here = (file) => join(import.meta.dirname, file)

export default defineSystem({
  name: 'local-store',
  local: true,
  functions: ['read', 'write'],
  start: (_, { port }) => ({
    command: [process.execPath, here('../support/fault-cells/shared-store.mjs'), String(port), process.env.STORE],
  }),
  client: commandClient([process.execPath, here('../harness/runtime/servers/client.mjs')]),
})
