/** Reads the settings of the nodes and of the run's first queue with rabbitmqctl, because the management API lacks most of them. */

import type { ServerProbe } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { hasVendorSettings, inPart, only, type ReadBack, settingsOf } from '../../harness/core/configuration.ts'
import { isBefore } from '../version-order.ts'
import { ACCESS } from './access.ts'
import { evalCommand } from './container.ts'
import { underPolicy } from './queue-settings.ts'

const HANDLING = 'cluster_partition_handling'

/** Maps the settings that reports always show to their Erlang application and key (rabbit.schema). Most undotted keys are in `rabbit`. */
const PLACES: Settings = {
  [HANDLING]: `rabbit, ${HANDLING}`,
  consumer_timeout: 'rabbit, consumer_timeout',
  net_ticktime: 'kernel, net_ticktime',
  'quorum_queue.initial_cluster_size': 'rabbit, quorum_cluster_size',
  'raft.adaptive_failure_detector.poll_interval': 'aten, poll_interval',
}

type Answer = {
  readonly version: string
  readonly nodes: { readonly [node: string]: { readonly [key: string]: unknown } }
  /** The keys of Ra whose values the quorum queues do not use. */
  readonly overridden?: readonly string[]
  readonly queues: readonly (readonly [args: Settings, policy: Settings])[]
}

export async function readBack({
  run,
  nodes: [first],
  settings,
  isAttached,
  exec,
}: ServerProbe): Promise<ReadBack | undefined> {
  // rabbitmqctl takes seconds, so it is skipped if only ordeal configured the node, whose settings are then known.
  if (first === undefined || !(isAttached || hasVendorSettings(settings))) return undefined
  const plain = Object.keys(settingsOf('server', settings)).filter((key) => /^\w+$/.test(key))
  const places = { ...Object.fromEntries(plain.map((key) => [key, `rabbit, '${key}'`])), ...PLACES }
  const [ownQueue = run] = ACCESS.at(first.address)?.keys ?? []
  const { stdout, stderr } = await exec(first.name, evalCommand(question(places, isAttached ? ownQueue : '')))
  const json = /^\{".*/m.exec(stdout)?.[0]
  if (json === undefined) throw new Error(`rabbitmqctl eval failed: ${(stderr || stdout).trim().split('\n')[0]}`)
  const { version, nodes, queues, overridden = [] }: Answer = JSON.parse(json)
  const queue = queues[0] ? underPolicy(...queues[0]) : {}
  const hasLimit = queue['x-queue-type'] === 'quorum' && !isBefore(version, '4.0')
  const ofQueue = inPart('queue', { ...(hasLimit && { 'x-delivery-limit': '20' }), ...queue })
  const hasKhepri = Object.values(nodes).some((values) => values['metadata_store'] === 'khepri')
  const unused = [...(hasKhepri ? [`server.${HANDLING}`] : []), ...overridden.map((key) => `server.raft.${key}`)]
  const reports = Object.entries(nodes).map(([node, values]) => {
    const texts = Object.fromEntries(Object.entries(values).map(([key, value]) => [`server.${key}`, String(value)]))
    return [node, { ...only(texts, (name) => !unused.includes(name)), ...ofQueue }]
  })
  return { nodes: Object.fromEntries(reports), ignored: unused.filter((name) => name in settings) }
}

function question(places: Settings, prefix: string): string {
  const keys = Object.entries(places).map(([key, place]) => `{'${key}', [${place}]}`)
  return `Store = case rabbit_feature_flags:is_enabled(khepri_db) of true -> khepri; _ -> mnesia end,
    Env = fun(N) -> maps:from_list([{metadata_store, Store} | [{K, V} || {K, Place} <- [${keys}],
      {ok, V} <- [rpc:call(N, application, get_env, Place, 5000)], is_atom(V) orelse is_number(V)]]) end,
    Map = fun(undefined) -> #{}; (L) when is_list(L) -> maps:from_list(L); (M) -> M end,
    Own = lists:sort([{Name, Q} || Q <- rabbit_amqqueue:list(), amqqueue:is_durable(Q), {resource, _, _, Name} <- [amqqueue:get_name(Q)],
      string:prefix(Name, "${prefix}") =/= nomatch]),
    Ra = Map(ra_system:fetch(quorum_queues)),
    io:format("~s~n", [rabbit_json:encode(#{
      version => list_to_binary(rabbit_misc:version()),
      overridden => [K || {K, V} <- application:get_all_env(ra), is_integer(V), maps:get(K, Ra, V) =/= V],
      nodes => Map([{N, Env(N)} || N <- rabbit_nodes:list_running()]),
      queues => [[Map([{K, V} || {K, _, V} <- amqqueue:get_arguments(Q)]), Map(rabbit_policy:effective_definition(Q))] || {_, Q} <- Own]})]).`
}
