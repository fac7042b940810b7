/** Lists all simulated election algorithms. */
import type { Algorithm } from './algorithm.ts'
import { bully } from './bully.ts'
import { multiPaxos } from './multi-paxos.ts'
import { raft } from './raft.ts'
import { ring } from './ring.ts'
import { storeLease } from './store-lease.ts'
import { zab } from './zab.ts'

export const ALGORITHMS: readonly Algorithm[] = [bully, ring, raft, multiPaxos, zab, storeLease]
