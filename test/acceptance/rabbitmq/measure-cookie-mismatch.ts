/**
 * Starts two RabbitMQ nodes with different Erlang cookies, which must fail. Prints one line of JSON with the error's
 * code, the node's log line about the cookie that the error quotes, and the containers that were left behind.
 * Usage: node --conditions=ordeal-source measure-cookie-mismatch.ts
 */

import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'
import { startNodes } from '../support/cluster.ts'

const run = `cookies-${process.pid}`
const system = {
  ...rabbitmq,
  container(plan, node) {
    const spec = rabbitmq.container(plan, node)
    return { ...spec, environment: { ...spec.environment, ORDEAL_COOKIE: node.name } }
  },
}
const error = await startNodes(system, run, { nodes: 2, readyDeadlineMs: 25_000 }).then(
  async (cluster) => {
    await cluster.stop()
    return { code: 'STARTED', message: '' }
  },
  (cause) => cause,
)
const { docker } = await connectEngine()
const containers = await docker.listContainers({ all: true })
const left = containers.flatMap(({ Names }) => Names).filter((name) => name.includes(run))
const logLine = error.message.split('\n').find((line) => /Invalid challenge reply|cookie/i.test(line)) ?? null
process.stdout.write(`${JSON.stringify({ code: error.code, logLine, left })}\n`)
