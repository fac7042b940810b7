/**
 * Describes how a PostgreSQL node starts, in a container or as a local process. The first node is the primary, and the
 * others are streaming replicas.
 */
import type {
  ClusterPlan,
  ContainerSpec,
  LocalNode,
  NodeAddress,
  ProcessSpec,
} from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'
import { versions } from './images.ts'

export const CLIENT_PORT = 5432
export const PRIMARY = 'n1'

/**
 * The start script's arguments are the node's folder, the folder of an initial database (the seed), `primary` or
 * `replica`, and the server's options. All nodes begin as copies of the seed, since the builds from npm have no
 * pg_basebackup. Only the role `ordeal` can log in, and it is not a superuser.
 */
const START = `
set -eu
folder=$1 seed=$2 role=$3
shift 3
if [ ! -d "$folder/data" ]; then
  if [ "$role" = primary ] && [ ! -d "$seed" ]; then
    initdb --pgdata="$seed.new" --username=postgres --locale=C --auth=reject --no-sync
    mv "$seed.new" "$seed"
  fi
  until [ -d "$seed" ]; do sleep 0.1; done
  cp -a "$seed" "$folder/data"
  printf 'host %s ordeal all trust\\n' postgres replication > "$folder/data/pg_hba.conf"
  if [ "$role" = primary ]; then
    echo 'CREATE ROLE ordeal LOGIN REPLICATION; GRANT ALL ON SCHEMA public TO ordeal' | postgres --single -D "$folder/data" "$@" -F postgres
  else
    touch "$folder/data/standby.signal"
  fi
fi
rm -f "$folder/data/postmaster.pid"
exec postgres -D "$folder/data" "$@"`

/** This script drops root, because PostgreSQL refuses to run as root and a user's own image may start as root. */
const LEAVE_ROOT = `
if [ "$(id -u)" != 0 ]; then exec "$@"; fi
chown nobody /data
exec setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups "$@"`

const TO_LEAVE_ROOT = {
  CHOWN: 'gives the data folder to the user nobody',
  SETUID: 'becomes that user',
  SETGID: 'joins its group',
}

const FEW_BACKENDS = {
  max_connections: 20,
  max_wal_senders: 4,
  max_worker_processes: 0,
  autovacuum_worker_slots: 1,
  autovacuum_max_workers: 1,
}

export function container(plan: ClusterPlan, node: NodeAddress): ContainerSpec {
  const isOurs = plan.version === undefined || versions.includes(plan.version)
  const start = command(plan, node, '/data', isOurs ? '/seed' : '/data/seed')
  return {
    command: isOurs ? start : ['sh', '-ec', LEAVE_ROOT, 'sh', ...start],
    environment: {},
    dataPaths: ['/data'],
    rights: { capabilities: isOurs ? {} : TO_LEAVE_ROOT, writableFolders: [] },
  }
}

export function localProcess(plan: ClusterPlan<LocalNode>, node: LocalNode): ProcessSpec {
  const [primary = node] = plan.nodes
  return {
    command: command(plan, node, node.folder, `${primary.folder}/seed`),
    user: 'nobody',
    workingFolder: node.folder,
  }
}

function command({ nodes, settings }: ClusterPlan, node: NodeAddress, folder: string, seed: string): string[] {
  const [primary = node] = nodes
  const parameters = {
    listen_addresses: node.address,
    port: node.port ?? CLIENT_PORT,
    unix_socket_directories: '',
    dynamic_shared_memory_type: 'mmap', // Shared memory is kept in the data folder, so that a killed server leaks none.
    ...(setting(settings, 'backends') === 'few' && FEW_BACKENDS),
    fsync: setting(settings, 'fsync'),
    deadlock_timeout: '10ms', // Deadlocks are detected quickly, because random transactions deadlock often.
    idle_in_transaction_session_timeout: '10s', // The timeout frees the locks of a client that is cut off.
    log_min_messages: 'log', // Errors of statements are not logged, because the history already has them.
    primary_conninfo: `host=${primary.address} port=${primary.port ?? CLIENT_PORT} user=ordeal connect_timeout=2`,
    wal_keep_size: '1GB',
    wal_retrieve_retry_interval: '200ms',
    wal_receiver_timeout: '5s',
    wal_sender_timeout: '5s',
  }
  const options = Object.entries(parameters).flatMap(([name, value]) => ['-c', `${name}=${value}`])
  return ['sh', '-c', START, 'sh', folder, seed, node.name === PRIMARY ? 'primary' : 'replica', ...options]
}
