/** Finds etcd's flags and variables in a systemd unit, a defaults file, a pod, kubeadm's configuration or Helm values. */
import type { Unwrap } from '../../harness/contracts/configurable.ts'
import type { UsersCluster } from '../../harness/contracts/users-cluster.ts'
import { type ConfigEntry, dotted } from '../../harness/core/config-entry.ts'
import { keyPattern } from '../config-rules.ts'
import { asFile, asForeign, asSetting, serverFiles, valueAt, wordsOf } from '../config-wrappers.ts'
import { flagName } from './flags.ts'

/** The families of etcd's flags. A wrapper may also hold the flags of other programs, such as `docker run`. */
export const FLAGS = `name *-dir *-urls initial-* discovery* *-file *cert-auth *auto-tls *-transport-security.* snapshot-* heartbeat-interval
  election-timeout quota-* backend-* max-* grpc-* auto-compaction-* compact* corrupt-* watch-* warning-* experimental-* enable-* feature-gates
  pre-vote strict-reconfig-check unsafe-no-fsync log-* logger metrics auth-token* socket-* raft-*
  force-new-cluster v2-deprecation downgrade-* bootstrap-* lease-*`
const IS_FLAG = keyPattern(FLAGS)

/** A boolean flag takes its value only after an equals sign. */
const FLAG_OR_VARIABLE =
  /(?<!\S)(?<key>--?[a-z][\w-]+|ETCD_\w+(?==))(?:(?:=|(?<!fsync)\s+(?![-\s&|;>]|ETCD_))(?<value>\S*))?/g

const COMMANDS = /^(ExecStart|Environment)$|(ARGS|OPTS|OPTIONS|FLAGS)$|(^|(?<!exec)\.)(command|args|environment)$/

export const isServer: UsersCluster['isServer'] = ({ image, commandLine }) =>
  /listen.client.urls/i.test(commandLine) || (image === 'etcd' && !/etcdctl|grpc-proxy|gateway start/.test(commandLine))

const wrappers = serverFiles('etcd', isServer, [
  [/^(etcd\.)?(?<key>autoCompaction\w+)$/, (entry) => ({ ...entry, key: dotted(entry.key).replaceAll('.', '-') })],
  [/(\.(?=ETCD_)|etcd\.(local\.)?extra_?[aA]rgs\.)(?<key>[\w-]+)$/, asSetting],
  [COMMANDS, (entry) => wordsOf(entry, FLAG_OR_VARIABLE)],
  [/^(etcd\.)?configuration$|^data\.etcd.*\.(conf|ya?ml|env)$/, asFile],
])

export const unwrapServer: Unwrap = (written, tools) => {
  const entries = wrappers(written, tools)
  const expand = (whole: string, name: string, fallback?: string) => {
    const value = valueAt(entries, name)
    return value === undefined || value === whole ? (fallback ?? whole) : value
  }
  // A member that listens for clients, and is given no way to find peers, forms a cluster by itself.
  const mayHavePeers = entries.some(
    ({ key, value, note, servers }) =>
      note ||
      servers ||
      /^(initial-cluster|discovery(-srv|-token)?)$/.test(flagName(key)) ||
      (COMMANDS.test(key) && /\$|initial.cluster/i.test(value)),
  )
  const listener = entries.find(({ key }) => !mayHavePeers && flagName(key) === 'listen-client-urls')
  const alone = listener ? [{ ...asForeign(listener), servers: 1, note: 'no initial-cluster' }] : []
  return [...alone, ...entries].map((entry): ConfigEntry => {
    const flag = flagName(entry.key)
    if (entry.isForeign || !IS_FLAG.test(flag)) return asForeign(entry)
    const value = entry.value.replace(/^\$[{(]?(\w+)(?::-(.*))?(?:[})]|\b)$/, expand)
    // A placeholder in an address leaves the number of members clear.
    const members =
      flag === 'initial-cluster' && !/[$%{]/.test(value.replace(/=[^,]*/g, '')) ? value.match(/[^,=]+(?==)/g) : null
    // etcd refuses to start with both a flag and its variable, so neither takes precedence.
    return { ...entry, value, rank: 0, ...(members && { servers: new Set(members).size }) }
  })
}
