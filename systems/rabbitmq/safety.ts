/** Lists the settings that decide whether RabbitMQ keeps a message, with the value that each has if the user's files omit it. */
import type { SafetyContext, SafetySetting } from '../../harness/contracts/configurable.ts'
import { assumed, byDefault, inProject, mention } from '../config-rules.ts'
import { isOfSpring } from '../spring.ts'
import { isBefore } from '../version-order.ts'
import { hasKhepriAlone, prefersKhepri } from './metadata.ts'
import { queueType, typeInProject } from './queue-settings.ts'

const HANDLING = 'server.cluster_partition_handling'
const OF_QUEUES =
  'x-max-length x-max-length-bytes x-overflow x-message-ttl x-expires x-dead-letter-strategy x-quorum-initial-group-size x-ha-mode'

/** The operator (internal/resource/configmap.go) and Bitnami's chart write their own default into rabbitmq.conf. */
function partitionHandling({ entries }: SafetyContext) {
  const has = (pattern: RegExp) => entries.some(({ written, value }) => pattern.test(`${written}=${value}`))
  if (has(/kind=RabbitmqCluster$/)) return byDefault(HANDLING, 'pause_minority', 'the operator')
  if (has(/^(rabbitmq\.)?(clustering\.|extraConfiguration|auth\.(username|password|erlangCookie))/))
    return byDefault(HANDLING, 'autoheal', 'Bitnami')
  return byDefault(HANDLING, 'ignore', 'RabbitMQ')
}

/** Only Mnesia has partition handling, so that key shows a cluster on Mnesia, unless the files state a version that prefers Khepri. */
export function impliesMnesia({ given, entries, version, upgradeTo }: SafetyContext): boolean {
  const hasChoice = prefersKhepri(version) && !hasKhepriAlone(upgradeTo ?? version) && !('metadata' in given)
  return hasChoice && HANDLING in given && !entries.some((entry) => prefersKhepri(entry.version))
}

export function safety(context: SafetyContext): readonly SafetySetting[] {
  const { files, version, entries, given, project } = context
  const isSpring = entries.some(isOfSpring)
  const store = impliesMnesia(context) ? 'mnesia' : given['metadata']
  const hasMnesia = store === 'mnesia' || (store !== 'khepri' && !prefersKhepri(version))
  const hasLimit = queueType(context) === 'quorum' && version && !isBefore(version, '4.0')
  const isDescribed =
    files.queue || entries.some(({ key }) => /^(server\.default_queue_type|queue\.x-queue-type)$/.test(key))
  const limit = isDescribed
    ? byDefault('queue.x-delivery-limit', '20', 'RabbitMQ')
    : assumed('queue.x-delivery-limit', '-1', "RabbitMQ's default is 20")
  const ofClient = (keys: readonly string[], names: string, springs: string, ours: string): SafetySetting => ({
    keys: keys.map((key) => `client.${key}`),
    mention: mention('client', names, 'kafka jms'),
    omitted: isSpring ? byDefault(`client.${keys[0]}`, springs, 'Spring') : assumed(`client.${keys.at(-1)}`, ours),
  })
  return [
    {
      keys: ['queue.x-queue-type', 'server.default_queue_type'],
      mention: mention('server|queue|client', 'queue.type quorum.enabled'),
      omitted: files.queue
        ? byDefault('queue.x-queue-type', 'classic', 'RabbitMQ')
        : (typeInProject(context) ?? assumed('queue.x-queue-type', 'quorum', "RabbitMQ's default is classic")),
    },
    {
      keys: ['queue.x-delivery-limit'],
      mention: mention('server|queue|client', 'delivery.limit'),
      omitted: hasLimit && (isDescribed || files.server) ? limit : undefined,
    },
    ...OF_QUEUES.split(' ').map((key) => ({
      keys: [`queue.${key}`],
      mention: mention(String.raw`server|queue|client(?=.*\.(rabbit|rabbitmq|x)\.)`, key.slice(2).replaceAll('-', '.')),
    })),
    {
      keys: [HANDLING],
      mention: mention('server', 'partition.handling'),
      omitted:
        files.server && hasMnesia ? partitionHandling(context) : inProject(project, HANDLING.replace('server.', '')),
      isIdle: !hasMnesia,
      remark: 'Khepri ignores it; before 4.3, --set metadata=mnesia tests it',
    },
    ofClient(
      ['publisher-confirm-type', 'publisher-confirms'],
      'confirm.type confirms publisher.confirm confirm.publish',
      'none',
      'true',
    ),
    ofClient(['acknowledge-mode', 'auto-ack'], 'acknowledge.mode ack.mode auto.ack no.ack', 'auto', 'false'),
    ofClient(['delivery-mode'], 'delivery.mode', '2', '2'),
  ]
}
