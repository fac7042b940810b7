/**
 * Defines the script that starts a Kafka node, in ordeal's own image and in the vendor's (apache/kafka, docker/jvm). Both
 * have the release's jars in /opt/kafka/libs and `java` on the PATH. The vendor's own scripts are not used, because they
 * write to /opt/kafka, which is read-only in a node.
 */

const LIBS = '/opt/kafka/libs'

/** Each logger is paired with the lowest level that it prints. */
type LogLevels = readonly (readonly [logger: string, level: 'WARN' | 'ERROR'])[]

/** Kafka would log 300 lines of configuration five times at each start. The run's record already holds the settings. */
const CONFIG_LOGGERS: LogLevels = [
  ['org.apache.kafka.common.config.AbstractConfig', 'WARN'],
  ['kafka.server.KafkaConfig', 'WARN'],
]
/**
 * These print lines for every topic at each failover, and the controller prints all earlier changes again at each start. Under the
 * default faults they write nine tenths of a log that grows by 200 MB an hour with 36 topics, and a night has 288 topics.
 */
const PARTITION_LOGGERS: LogLevels = [
  ['org.apache.kafka.controller', 'WARN'],
  ['org.apache.kafka.storage', 'WARN'],
  ['state.change.logger', 'WARN'],
  ['kafka.cluster', 'WARN'],
  ['kafka.log', 'WARN'],
  ['kafka.server.ReplicaFetcherManager', 'WARN'],
  // A follower's warning about a failed fetch quotes the whole request, which names every topic.
  ['kafka.server.ReplicaFetcherThread', 'ERROR'],
]
const PATTERN = '[%d] %p %m (%c)%n'

/** Returns the loggers that print less than usual. */
export function quietLoggers(wantsBriefLogs = false): LogLevels {
  return wantsBriefLogs ? [...CONFIG_LOGGERS, ...PARTITION_LOGGERS] : CONFIG_LOGGERS
}

/** Ordeal's own image logs through slf4j-simple, which system properties configure. */
export const simpleLogger = (quiet: LogLevels): readonly string[] =>
  [
    'defaultLogLevel=info',
    'showDateTime=true',
    // By default, log lines show only the time since the JVM started, which makes clock skew hard to see.
    'dateTimeFormat=yyyy-MM-dd_HH:mm:ss.SSS',
    'logFile=System.out',
    ...quiet.map(([logger, level]) => `log.${logger}=${level.toLowerCase()}`),
  ].map((property) => `-Dorg.slf4j.simpleLogger.${property}`)

/** The releases of Kafka 3 log through reload4j. */
const log4j = (quiet: LogLevels): readonly string[] => [
  'log4j.rootLogger=INFO,out',
  'log4j.appender.out=org.apache.log4j.ConsoleAppender',
  'log4j.appender.out.layout=org.apache.log4j.PatternLayout',
  `log4j.appender.out.layout.ConversionPattern=${PATTERN}`,
  ...quiet.map(([logger, level]) => `log4j.logger.${logger}=${level}`),
]

/** The releases from Kafka 4 on log through Log4j 2. */
const log4j2 = (quiet: LogLevels): readonly string[] => [
  'rootLogger.level=INFO',
  'rootLogger.appenderRef.out.ref=out',
  'appender.out.type=Console',
  'appender.out.name=out',
  'appender.out.layout.type=PatternLayout',
  `appender.out.layout.pattern=${PATTERN}`,
  ...quiet.flatMap(([logger, level], i) => [`logger.quiet${i}.name=${logger}`, `logger.quiet${i}.level=${level}`]),
]

/**
 * The script takes the cluster's id, the node's id and the data directory as arguments, the text of server.properties in
 * PROPERTIES, and the options of the JVM in JVM. FEATURES may hold options for the storage tool. The server takes the
 * script's place, so that it gets the signals.
 *
 * Ordeal's own image has a faster start.sh, which needs no JVM to format the storage. The vendor's class archives fit
 * only if the jars are listed in this order. A JVM ignores an archive that does not fit.
 */
export const startScript = (quiet: LogLevels): string => `
set -eu
printf '%s' "$PROPERTIES" >/tmp/server.properties
[ -f "$3/meta.properties" ] || [ -z "\${FEATURES-}" ] ||
  java $JVM -cp '${LIBS}/*' kafka.tools.StorageTool format -t "$1" -c /tmp/server.properties $FEATURES
[ ! -f /opt/kafka/start.sh ] || exec sh /opt/kafka/start.sh "$@"
[ -d ${LIBS} ] || { echo 'This image has no ${LIBS}. Ordeal starts images with the layout of apache/kafka.'; exit 1; }
echo '${log4j(quiet).join('\n')}' >/tmp/log4j.properties
echo '${log4j2(quiet).join('\n')}' >/tmp/log4j2.properties
JVM="$JVM -Dlog4j.configuration=file:/tmp/log4j.properties -Dlog4j2.configurationFile=/tmp/log4j2.properties"
export CLASSPATH="$(printf '%s:' ${LIBS}/*.jar)"
[ -f "$3/meta.properties" ] ||
  java $JVM -XX:SharedArchiveFile=/opt/kafka/storage.jsa kafka.tools.StorageTool format -t "$1" -c /tmp/server.properties
exec java $JVM -XX:SharedArchiveFile=/opt/kafka/kafka.jsa kafka.Kafka /tmp/server.properties`

/** The name of a jar holds the version, so no JVM has to start. */
export const VERSION_COMMAND: readonly string[] = ['sh', '-c', `cd ${LIBS} && ls kafka-clients-*.jar`]
