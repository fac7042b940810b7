/** The store on hashicorp/raft, whose nodes are asked who leads. */
import { defineSystem } from 'ordeal'
import { DEFINITION } from './hashicorp-definition.ts'
import { leaderSeenBy } from './store.ts'

export default defineSystem({ ...DEFINITION, leaderSeenBy })
