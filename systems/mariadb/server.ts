/** Defines the MariaDB image and how its single node starts. */
import type { ClusterPlan, ContainerSpec, ImageRecipe, NodeAddress } from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { DEBIAN_BASE } from '../debian-base.ts'

export const CLIENT_PORT = 3306

/**
 * The version has no patch level, because Debian offers only one patch release at a time. The run's record names it.
 */
export const versions: readonly string[] = ['10.11']

export function image(version: string): ImageRecipe {
  if (!versions.includes(version)) throw unknownName('UNKNOWN_VERSION', 'version of MariaDB', version, versions)
  return { name: 'mariadb', version, directory: 'systems/mariadb/image', base: DEBIAN_BASE }
}

/**
 * The start script creates the system tables if /data has none, as with a user's own image. The database user `ordeal`
 * has rights on its own database only.
 */
const START = `
set -eu
[ -d /data/mysql ] || mariadb-install-db --no-defaults --datadir=/data --skip-test-db --force
printf '%s;\\n' 'CREATE DATABASE IF NOT EXISTS ordeal' 'CREATE USER IF NOT EXISTS ordeal' 'GRANT ALL ON ordeal.* TO ordeal' > /tmp/init.sql
exec mariadbd --no-defaults --user="$(id -un)" --datadir=/data --init-file=/tmp/init.sql "$@"`

export function container({ settings }: ClusterPlan, { address }: NodeAddress): ContainerSpec {
  const options = [
    `--bind-address=${address}`,
    '--socket=/tmp/socket',
    '--pid-file=/tmp/pid',
    '--skip-name-resolve',
    '--log-warnings=1',
    '--max-connect-errors=4294967295', // Faults interrupt many handshakes, which must not get a client's host blocked.
    '--innodb-log-file-size=16M',
    '--idle-transaction-timeout=10', // The timeout frees the locks of a client that is cut off.
    `--transaction-isolation=${setting(settings, 'isolation').toUpperCase()}`,
    `--innodb-snapshot-isolation=${setting(settings, 'snapshot-isolation').toUpperCase()}`,
  ]
  return {
    command: ['sh', '-c', START, 'sh', ...options],
    environment: {},
    dataPaths: ['/data'],
    rights: { capabilities: {}, writableFolders: ['/tmp'] },
  }
}
