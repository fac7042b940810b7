/** Asks each broker for its settings, and the controller for the settings that a new topic would get. */
import { type Connection, describeConfigsV4, metadataV12 } from '@platformatic/kafka'
import type { ServerProbe } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { inPart, only, partOf, type ReadBack } from '../../harness/core/configuration.ts'
import { isCompacted, RETENTION } from './compaction.ts'
import { withConnection } from './status.ts'
import { createTopic } from './topics.ts'

const DEADLINE_MS = 5_000
const BROKER = 4
const FROM_DEFAULT = 5
/** These settings affect losses and failovers, so they are shown even at their defaults. */
const ALWAYS = /^(min\.insync|unclean.*enable|flush\.m|retention\.|broker\.session|replica\.lag)/

export async function readBack({ run, nodes, settings }: ServerProbe): Promise<ReadBack> {
  const reports = await Promise.all(
    nodes.map(({ name, address }) =>
      withConnection(address, DEADLINE_MS, async (connection) => {
        const values = { ...(await ofBroker(connection, settings)), ...(await ofNewTopic(connection, run, settings)) }
        return [name, values] as const
      }),
    ),
  )
  // A broker reports no value for an unknown key, just as it reports none for a password.
  const ignored = Object.keys(settings).filter(
    (name) => partOf(name) === 'server' && reports.some(([, values]) => !(name in values)),
  )
  return { nodes: Object.fromEntries(reports), ignored, ...peerPortOf(reports[0]?.[1]) }
}

function peerPortOf(broker: Settings = {}): Pick<ReadBack, 'peerPort'> {
  const name =
    broker['server.inter.broker.listener.name'] ?? broker['server.security.inter.broker.protocol'] ?? 'PLAINTEXT'
  const listener = broker['server.listeners']?.split(',').find((each) => each.trim().startsWith(`${name}://`))
  return listener === undefined ? {} : { peerPort: Number(listener.split(':').at(-1)) }
}

/** A broker describes only itself, and refuses the ids of the others. */
async function ofBroker(connection: Connection, settings: Settings): Promise<Settings> {
  const { brokers } = await metadataV12.api.async(connection, [], false, false)
  const own = brokers.filter(({ host }) => host === connection.host)
  const answers = (own.length === 1 ? own : brokers).map(({ nodeId }) =>
    describeConfigsV4.api.async(connection, [
      { resourceType: BROKER, resourceName: String(nodeId), configurationKeys: null },
    ]),
  )
  const { results } = await Promise.any(answers).catch(({ errors }: AggregateError) => Promise.reject(errors[0]))
  const shown = results[0]?.configs.filter(
    ({ name, configSource }) => configSource !== FROM_DEFAULT || ALWAYS.test(name) || `server.${name}` in settings,
  )
  return inPart('server', valuesOf(shown ?? []))
}

/** The request only validates, so it leaves no topic behind. */
async function ofNewTopic(connection: Connection, run: string, settings: Settings): Promise<Settings> {
  const { topics } = await createTopic(connection, `${run}-unused`, settings, {
    deadlineMs: DEADLINE_MS,
    onlyValidates: true,
  })
  const matters = (key: string) => ALWAYS.test(key) || (key === RETENTION && isCompacted(settings))
  const shown = only(valuesOf(topics[0]?.configs ?? []), (key) => matters(key) || `topic.${key}` in settings)
  if (Object.keys(shown).length === 0) throw new Error('this user may not describe the settings of topics')
  return inPart('topic', { ...shown, 'replication.factor': String(topics[0]?.replicationFactor) })
}

function valuesOf(configs: readonly { readonly name: string; readonly value: string | null | undefined }[]): Settings {
  return Object.fromEntries(configs.flatMap(({ name, value }) => (typeof value === 'string' ? [[name, value]] : [])))
}
