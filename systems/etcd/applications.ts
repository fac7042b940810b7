import type { ApplicationSupport } from '../../harness/contracts/application-support.ts'
import { openClient } from './client.ts'
import { ACCESS } from './connection.ts'
import { CLIENT_PORT } from './container.ts'

/**
 * The key does not exist, so this changes nothing, not even the revision. It still goes through Raft, and a full store
 * refuses it, because the quota counts the put of either branch (`costTxn` and `applierV3Capped.Txn` in etcd's server).
 */
const IDLE_WRITE = { f: 'cas', key: 'ordeal-never-written', value: [0, 0] }
/** A test may switch authentication on. etcd then calls a request without a user an invalid argument. */
const NOT_ALLOWED = ['PERMISSION_DENIED', 'UNAUTHENTICATED', 'INVALID_ARGUMENT', 'NO_LOGIN']

export const applicationSupport: ApplicationSupport = {
  connectionString: (address) => `${ACCESS.at(address)?.tls ? 'https' : 'http'}://${ACCESS.addressOf(address)}`,
  async tryWrite(host, deadlineMs) {
    const client = openClient(`${host}:${CLIENT_PORT}`, 'linearizable')
    const { error } = await client.invoke(IDLE_WRITE, deadlineMs).finally(() => client.close())
    if (error !== undefined && !NOT_ALLOWED.includes(error.code)) throw new Error(error.message)
    return error === undefined
  },
}
