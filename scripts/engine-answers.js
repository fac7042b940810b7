/**
 * Exits with 0 if a container engine answers in one of the places where ordeal looks, and otherwise with 3. It is a part of
 * scripts/engine, and calls the engine's API directly, because the docker command may be missing.
 * Usage: node scripts/engine-answers.js all|others [ROOT]. `others` leaves out the socket of the machine's own Docker.
 */
import { endpointOf, localHost, usualHosts } from '../harness/runtime/docker/engine/engine-addresses.ts'
import { contextVariables } from '../harness/runtime/docker/engine/engine-context.ts'

/** An idle Docker Desktop needs up to 10 s to wake. */
const TIMEOUT_MS = 15_000
const [which, root = ''] = process.argv.slice(2)
const { env } = process

function places() {
  const context = () => contextVariables(env)
  if (env.DOCKER_HOST) return [() => ({ DOCKER_HOST: env.DOCKER_HOST })]
  const local = () => ({ DOCKER_HOST: localHost(root) })
  if (env.DOCKER_CONTEXT) return [env.DOCKER_CONTEXT === 'default' ? local : context]
  return [local, context, ...usualHosts(env, root).map((host) => () => ({ DOCKER_HOST: host }))]
}

function answers(place) {
  return new Promise((resolve) => {
    const variables = { ...env, ...place() }
    const host = variables.DOCKER_HOST
    if (!host || (which === 'others' && host === `unix://${root}/var/run/docker.sock`)) return resolve(false)
    const { protocol, ...endpoint } = endpointOf(host, variables)
    process
      .getBuiltinModule(`node:${protocol}`)
      .get({ ...endpoint, path: '/_ping', signal: AbortSignal.timeout(TIMEOUT_MS) }, ({ statusCode }) =>
        resolve(statusCode < 500),
      )
      .on('error', () => resolve(false))
  }).catch(() => false) // A broken context or a missing certificate means that this place does not answer.
}

for (const place of places()) if (await answers(place)) process.exit(0)
process.exit(3)
