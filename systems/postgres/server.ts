/**
 * Describes how a PostgreSQL node starts, in a container or as a local process. The first node is the primary, and the
 * others are streaming replicas.
 */
import type {
  ClusterLayout,
  ContainerSpec,
  LocalNode,
  NodeAddress,
  ProcessSpec,
} from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'

export const CLIENT_PORT = 5432
export const PRIMARY = 'n1'

/**
 * The data volume is mounted here because it inherits the folder's permissions. Every image lets the user nobody write
 * there, so no node needs root to get a folder of its own.
 */
const VOLUME = '/var/tmp'
/** PostgreSQL refuses to run as root, which is the user of the official images. */
const USER = 'nobody'

const INITDB = 'initdb --username=postgres --locale=C --auth=reject --no-sync'

/**
 * The start script's arguments are the node's folder, the folder of an initial database (the seed), the connection
 * string of the primary or nothing on the primary itself, and the server's options. Nodes begin as copies of the seed,
 * since the builds from npm have no pg_basebackup. Only ordeal's own images have a seed. Only the role `ordeal` can log
 * in. It is not a superuser, but owns the database, so that an application can create its schemas and trusted extensions.
 *
 * From PostgreSQL 18 on, autovacuum_worker_slots and not autovacuum_max_workers counts towards the number of backends.
 * Older servers exit if it is set, so the script asks the server, whose version the layout may not know.
 */
const START = `
set -eu
data=$1/data seed=$2 primary=$3
shift 3
case "$*" in *autovacuum_max_workers=1*)
  if postgres --describe-config | grep -q ^autovacuum_worker_slots; then set -- "$@" -c autovacuum_worker_slots=1; fi
esac
if [ ! -d "$data" ]; then
  if [ -d "$seed" ]; then
    cp -a "$seed" "$data"
  elif [ -z "$primary" ]; then
    ${INITDB} "$data"
  else
    pg_basebackup --version # An image without this program ends here, and not after the wait for its readiness.
    until pg_basebackup --dbname="$primary" --pgdata="$data" --wal-method=fetch --checkpoint=fast --no-sync; do sleep 0.2; done
  fi
  printf 'host %s ordeal all trust\\n' postgres replication > "$data/pg_hba.conf"
  if [ -z "$primary" ]; then
    echo 'CREATE ROLE ordeal LOGIN REPLICATION; GRANT ALL ON SCHEMA public TO ordeal; ALTER DATABASE postgres OWNER TO ordeal' |
      postgres --single -D "$data" "$@" -F postgres
  else
    touch "$data/standby.signal"
  fi
fi
rm -f "$data/postmaster.pid"
exec postgres -D "$data" "$@"`

/**
 * Nodes outside containers run this before the start script, with the same arguments. It unsets the user's PGHOSTADDR,
 * PGSSLMODE and the like, which a replica would apply to its connection to the primary. Then the primary creates the
 * initial database that all nodes copy, as image/Dockerfile does.
 */
const PREPARE_LOCALLY = `
set -eu
unset $(env | sed -n 's/^\\(PG[A-Z_]*\\)=.*/\\1/p') PGDATA
if [ -z "$3" ] && [ ! -d "$2" ]; then
  ${INITDB} "$2.new"
  postgres --single -D "$2.new" -c max_connections=10 -c max_wal_senders=0 -c max_worker_processes=0 postgres </dev/null
  mv "$2.new" "$2"
fi
until [ -d "$2" ]; do sleep 0.1; done`

const FEW_BACKENDS = { max_connections: 20, max_wal_senders: 4, max_worker_processes: 0, autovacuum_max_workers: 1 }

export function container(layout: ClusterLayout, node: NodeAddress): ContainerSpec {
  return {
    command: ['sh', '-c', START, 'sh', VOLUME, '/seed', ...argumentsOf(layout, node)],
    environment: {},
    dataPaths: [VOLUME],
    user: USER,
    rights: { capabilities: {}, writableFolders: [] },
  }
}

export function localProcess(layout: ClusterLayout<LocalNode>, node: LocalNode): ProcessSpec {
  const [primary = node] = layout.nodes
  return {
    command: [
      'sh',
      '-c',
      PREPARE_LOCALLY + START,
      'sh',
      node.folder,
      `${primary.folder}/seed`,
      ...argumentsOf(layout, node),
    ],
    user: USER,
    workingFolder: node.folder,
  }
}

/** Returns the start script's last arguments: the connection string for the primary, and the server's options. */
function argumentsOf({ nodes, settings }: ClusterLayout, node: NodeAddress): readonly string[] {
  const [primary = node] = nodes
  const toPrimary = `host=${primary.address} port=${primary.port ?? CLIENT_PORT} user=ordeal connect_timeout=2`
  const parameters = {
    listen_addresses: node.address,
    port: node.port ?? CLIENT_PORT,
    unix_socket_directories: '',
    dynamic_shared_memory_type: 'mmap', // Shared memory is kept in the data folder, so that a killed server leaks none.
    ...(setting(settings, 'backends') === 'few' && FEW_BACKENDS),
    fsync: setting(settings, 'fsync'),
    synchronous_commit: setting(settings, 'synchronous-commit'),
    deadlock_timeout: '10ms', // Deadlocks are detected quickly, because random transactions deadlock often.
    idle_in_transaction_session_timeout: '10s', // The timeout frees the locks of a client that is cut off.
    log_min_messages: 'log', // Errors of statements are not logged, because the history already has them.
    primary_conninfo: toPrimary,
    wal_keep_size: '1GB',
    wal_retrieve_retry_interval: '200ms',
    wal_receiver_timeout: '5s',
    wal_sender_timeout: '5s',
  }
  const options = Object.entries(parameters).flatMap(([name, value]) => ['-c', `${name}=${value}`])
  return [node.name === PRIMARY ? '' : toPrimary, ...options]
}
