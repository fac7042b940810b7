/** Runs a user's client as a command in any language (docs/guide/test-your-own-system.md). */
import { isIP } from 'node:net'
import { ClientPool } from '../command-client/client-pool.ts'
import { CommandClient, SEEDS_VARIABLE } from '../command-client/command-client.ts'
import type { AsyncClient } from '../contracts/client.ts'
import type { RunChoices } from '../contracts/container-system.ts'
import { loadedClient } from '../contracts/loaded-client.ts'
import { pointedAtStandIn } from '../core/eventbridge.ts'
import type { AttachedCluster } from '../core/scenario.ts'
import type { ServerAddress } from '../core/server-address.ts'
import { bypassProxy } from '../runtime/proxy-bypass.ts'
import { routeTo } from '../runtime/route-table.ts'
import type { ClientOpener } from './system-definition.ts'

/**
 * Returns a factory of clients that run this command. The server's host:port replaces `{target}` in the arguments, and
 * is also in the environment variable ORDEAL_TARGET. Behind a tunnel, it is a loopback port forwarded to the server. A
 * client that finds the leader itself gets its bootstrap addresses in ORDEAL_TARGETS.
 */
export function commandClient(command: readonly string[]): ClientOpener {
  const open = servicesClient(command)
  const opener: ClientOpener = (server, folder, settings, seeds, workload) =>
    open(server, folder, {}, { settings, workload }, seeds)
  return Object.assign(opener, { isProgram: true })
}

/** A definition may call `commandClient` anew for each client, so the pools must outlive that call. */
const pools = new Map<string, ClientPool>()

type Targets = { readonly [service: string]: ServerAddress }

/** Returns the name of the variable that gives a client the address of this service. */
export function targetVariable(service: string): string {
  return `ORDEAL_TARGET_${service.toUpperCase().replace(/[^A-Z0-9]/g, '_')}`
}

/**
 * Like `commandClient`, but each client also gets an environment variable with the address of each service. If one
 * service is an EventBridge emulator, the user's AWS variables are replaced by ones that point to the emulator.
 */
export function servicesClient(
  command: readonly string[],
  standIn?: AttachedCluster['standIn'],
): (
  server: ServerAddress,
  folder: string,
  services: Targets,
  run: RunChoices,
  seeds?: readonly ServerAddress[],
) => AsyncClient {
  const open = (
    addresses: readonly ServerAddress[],
    services: readonly string[],
    folder: string,
    run: RunChoices,
  ): AsyncClient => {
    const [target = '', ...others] = addresses.map(({ host, port }) => `${host}:${port}`)
    const variables = Object.fromEntries(services.map((service, i) => [targetVariable(service), others[i]]))
    const ofRun = { ORDEAL_WORKLOAD: run.workload, ORDEAL_SETTINGS: JSON.stringify(run.settings) }
    const inherited = () =>
      standIn === undefined
        ? process.env
        : pointedAtStandIn(process.env, others[services.indexOf(standIn.service)] ?? target, standIn.region)
    // A server that the user gave by its name may well lie behind the proxy.
    const hosts = addresses.map(({ host }) => host).filter(isIP)
    const start = () => {
      const environment = { ...inherited(), ...variables, ...ofRun }
      bypassProxy(hosts, environment)
      return new CommandClient(command, environment, target, undefined, folder)
    }
    // A process of an earlier run with the same address would have another environment.
    const place = JSON.stringify([command, folder, standIn, services, target, others, ofRun])
    const pool = pools.get(place) ?? new ClientPool()
    pools.set(place, pool)
    const seeds = others.slice(services.length)
    if (seeds.length > 0) variables[SEEDS_VARIABLE] = seeds.join()
    return pool.open(start)
  }
  return (server, folder, services, run, seeds = []) => {
    const [addresses, names] = [[server, ...Object.values(services), ...seeds], Object.keys(services)]
    if (addresses.every(({ host }) => routeTo(host) === undefined)) return open(addresses, names, folder, run)
    const proxies = Promise.all(addresses.map((address) => routeTo(address.host)?.entrance(address) ?? address))
    return loadedClient(() => proxies.then((near) => open(near, names, folder, run)))
  }
}
